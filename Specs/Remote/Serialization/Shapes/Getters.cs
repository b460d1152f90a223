using System.Collections.Immutable;
using System.Collections.ObjectModel;

namespace ActorUdp.Specs.Remote.Json;

// Members without a setter.
public sealed class Getters
{
    private string? _secret = "secret";

    public int Number { get; } = 5;

    public string? Text { get; } = "text";

    public List<string?> List { get; } = ["initial"];

    public string[] Array { get; } = ["initial"];

    public IReadOnlyList<int> ReadOnly { get; } = [1];

    public Dictionary<string, Line?> Table { get; } = new() { ["initial"] = null };

    public HashSet<int> Set { get; } = [1];

    public Line Line { get; } = new("initial", 1, 2);

    public Plain Plain { get; } = new() { Number = 2 };

    public object Any { get; } = new List<int> { 1 };

    public DateTime Time { get; } = DateTime.UnixEpoch;

    public string? Secret => _secret;

    public string? Write
    {
        set => _secret = value;
    }
}

public sealed class GettersOfConstructor(string? name)
{
    public string? Name { get; } = name;

    public List<string?> List { get; } = ["initial"];

    public string[] Array { get; } = ["initial"];

    public IReadOnlyList<int> ReadOnly { get; } = [1];

    public Dictionary<string, Line?> Table { get; } = new() { ["initial"] = null };

    public IDictionary<string, int> Interface { get; } = new SortedDictionary<string, int> { ["initial"] = 1 };

    public ICollection<int> Collection { get; } = new HashSet<int> { 1 };

    public Collection<int> Elements { get; } = [1];

    public ImmutableList<int> Immutable { get; } = [1];

    public Line Line { get; } = new("initial", 1, 2);

    public object Any { get; } = new List<int> { 1 };

    public char Char { get; } = 'x';

    public Initial Initial { get; } = new();
}

public sealed class MoreGetters(string? name)
{
    public string? Name { get; } = name;

    public Line Line { get; } = new("initial", 1, 2);

    public Plain Plain { get; } = new() { Number = 2 };

    public int Number { get; } = 3;

    public Initial Initial { get; } = new();

    public Uri Uri { get; } = new("http://localhost/");

    public char Letter { get; set; } = 'x';
}

public class Accessors
{
    public string? Private { get; private set; } = "a";

    public string? Protected { get; protected set; } = "b";

    public string? Internal { get; internal set; } = "c";

    public string? Init { get; init; } = "d";

    public string? PrivateGet { private get; set; } = "e";

    internal string? Hidden { get; set; } = "f";

    protected string? Inherited { get; set; } = "g";

    public static string Static { get; set; } = "h";
}
