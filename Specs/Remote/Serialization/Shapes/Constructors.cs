using System.Runtime.Serialization;
using Newtonsoft.Json;

namespace ActorUdp.Specs.Remote.Json;

// Constructors.
public sealed class Several
{
    public Several()
    {
        Text = "none";
    }

    public Several(string text) => Text = text + "!";

    public string Text { get; set; }

    public int Number { get; private set; } = 2;
}

public sealed class SeveralPrivate
{
    private SeveralPrivate() => Text = "private";

    public SeveralPrivate(string text) => Text = text + "!";

    public string? Text { get; }

    public string? More { get; set; }
}

public sealed class PrivateParameters
{
    private PrivateParameters(string text) => Text = text;

    public string? Text { get; }

    public static PrivateParameters Create() => new("x");
}

public sealed class OtherNames(string? first, int number)
{
    public string? Second { get; } = first;

    public int Amount { get; } = number;

    public int Number { get; set; } = 4;
}

public sealed class OtherTypes(long number, string? text, IEnumerable<string?>? items, object? any, int? maybe)
{
    public int Number { get; } = (int)number;

    public object? Text { get; } = text;

    public List<string?> Items { get; } = [.. items ?? ["none"]];

    public string? Any { get; } = any?.ToString();

    public int Maybe { get; } = maybe ?? -1;
}

public sealed class WiderTypes(IReadOnlyList<Line?>? lines, double ratio, IShape? shape)
{
    public IReadOnlyList<Line?>? Lines { get; } = lines;

    public float Ratio { get; } = (float)ratio;

    public IShape? Shape { get; set; } = shape;
}

public sealed class OtherCase(string? NAME, int iD, int Id)
{
    public string? Name { get; } = NAME;

    public int ID { get; } = iD;

    public int Id { get; } = Id;
}

public sealed class SameNames
{
    public int Value;

    public int value;

    public string? VALUE { get; set; }
}

public sealed class Changing(string? name, List<int>? list)
{
    public string? Name { get; set; } = name?.Trim() ?? "unknown";

    public IReadOnlyList<int> List { get; } = list?.AsReadOnly() ?? (IReadOnlyList<int>)[];

    public int Total { get; set; } = list?.Count ?? -1;
}

public sealed class ChosenWithParameter
{
    [JsonConstructor]
    private ChosenWithParameter(string? name) => Name = name + "?";

    public ChosenWithParameter()
    {
    }

    public string? Name { get; }

    public string? Other { get; set; } = "other";
}

public sealed class ChosenWithoutParameter
{
    [JsonConstructor]
    private ChosenWithoutParameter() => Name = "constructor";

    public ChosenWithoutParameter(string? name) => Name = name + "?";

    public string? Name { get; set; }
}

// Inheritance.
public abstract class Shapeless
{
    protected Shapeless(int id) => Id = id;

    public int Id { get; }

    public virtual string? Name { get; set; } = "base";

    public abstract double Size { get; set; }

    public object? Hidden { get; set; } = "base";

    public virtual int ReadOnly => 1;

    public string? Private { get; private set; } = "base";

    public string this[int index] => $"{index}";
}

public class Shaped(int id) : Shapeless(id)
{
    public override string? Name { get; set; } = "derived";

    public override double Size { get; set; } = 2;

    public new string? Hidden { get; set; } = "derived";

    public override int ReadOnly => 2;
}

public sealed class Reshaped(int id, string? extra) : Shaped(id)
{
    public string? Extra { get; } = extra;

    public override string? Name
    {
        get => base.Name + "+";
        set => base.Name = value + "-";
    }

    public new int Hidden { get; private set; } = 3;
}

public class BaseWithDefault
{
    public int Number { get; private set; } = 2;

    public virtual string? Text { get; init; } = "base";

    public virtual List<int>? List { get; set; } = [1];

    public int Field = 1;
}

public sealed class DerivedWithDefault : BaseWithDefault
{
    public override string? Text
    {
        get => base.Text;
        init => base.Text = value + "!";
    }

    public new long Field = 2;

    public new string? Number { get; set; } = "2";
}

public record Person(string? Name, int Age)
{
    public virtual string? Title { get; init; } = "none";
}

public sealed record Pupil(string? Name, int Age, string? School) : Person(Name + "x", Age)
{
    public override string? Title { get; init; } = "child";

    public new int Age { get; init; } = 1;
}

public sealed class Explicit : IShape, IComparable<Explicit>
{
    string? IShape.Name => "explicit";

    public string? Own { get; set; }

    public int CompareTo(Explicit? other) => 0;
}

public class Source
{
    public virtual object? Item { get; } = "base";

    [JsonIgnore]
    public string? Ignored { get; set; } = "base";

    public string? Seen { get; set; } = "base";
}

public sealed class Covariant(string? item, string? ignored) : Source
{
    public override string? Item { get; } = item;

    public new string? Ignored { get; } = ignored;

    [JsonIgnore]
    public new string? Seen { get; set; } = "derived";
}

public record Ignoring([property: JsonIgnore] string? A, int B, [property: IgnoreDataMember] string? C = "c");

public sealed record IgnoringMore(string? A, int B, string? D) : Ignoring(A, B + 1);
