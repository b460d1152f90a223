using System.Text.RegularExpressions;

namespace ActorUdp.Specs.Remote;

/// <summary>Which files of a folder use each other. A file uses another one if its code names a type of it.</summary>
internal sealed partial class FileGraph
{
    private readonly Dictionary<string, HashSet<string>> _used;

    /// <param name="place">The folder, below <c>Actors</c>.</param>
    public FileGraph(string place)
    {
        var folder = Path.Combine(Readme.Repository, "Actors", place);
        var files = Directory.GetFiles(folder, "*.cs", SearchOption.AllDirectories)
            .ToDictionary(file => Path.GetRelativePath(folder, file).Replace('\\', '/'), CodeOf);
        var fileOfType = (
            from file in files
            from line in file.Value
            from match in Declaration().Matches(line)
            select (match.Groups[1].Value, file.Key)).ToDictionary();
        _used = files.ToDictionary(file => file.Key, file => TypesIn(file.Value)
            .Select(name => fileOfType.GetValueOrDefault(name))
            .OfType<string>()
            .Where(used => used != file.Key)
            .ToHashSet());
    }

    public IEnumerable<(string File, string Used)> Uses => _used.SelectMany(file => file.Value.Select(used => (file.Key, used)));

    public HashSet<string> this[string file] => _used[file];

    public string[] FindLargestCycle()
    {
        var reached = _used.Keys.ToDictionary(file => file, ReachedFrom);
        return reached.Keys
            .Select(file => reached[file].Where(other => reached[other].Contains(file)).Order(StringComparer.Ordinal).ToArray())
            .MaxBy(cycle => cycle.Length)!;
    }

    [GeneratedRegex(@"^(?:internal|public) [a-z ]*(?:class|record|enum|interface|struct|delegate \S+) (\w+)")]
    public static partial Regex Declaration();

    private static string[] CodeOf(string file) =>
    [
        .. File.ReadLines(file)
            .Where(line => !line.TrimStart().StartsWith("//", StringComparison.Ordinal))
            .Select(line => UnescapedText().Replace(line, "")),
    ];

    // A file's own member may have the name of an unrelated type, as "string Recipient" has.
    private static IEnumerable<string> TypesIn(string[] code) => code
        .SelectMany(line => Name().Matches(line))
        .Select(name => name.Value)
        .Except(code.SelectMany(line => Member().Matches(line)).Select(member => member.Groups["name"].Value));

    // Behind a dot, or before an equals sign or a colon, it is a member.
    [GeneratedRegex(@"(?<![\w.])[A-Z]\w+\b(?! = |:)")]
    private static partial Regex Name();

    // One of another type than its name, one of an enum, or a nested class.
    [GeneratedRegex(
        @"\b(?<type>[A-Z]\w*|string|long|void)>?\?? (?!\k<type>\b)(?<name>[A-Z]\w+)\b"
        + @"|^    (?<name>[A-Z]\w+),$"
        + @"|^    private sealed class (?<name>\w+)")]
    private static partial Regex Member();

    [GeneratedRegex("\"[^\"{]*\"")]
    private static partial Regex UnescapedText();

    private HashSet<string> ReachedFrom(string file)
    {
        HashSet<string> reached = [];
        Stack<string> open = new([file]);
        while (open.TryPop(out var next))
        {
            foreach (var used in _used[next].Where(reached.Add))
                open.Push(used);
        }
        return reached;
    }
}
