namespace ActorUdp;

/// <summary>Lists some nodes in a sentence, and knows whether that sentence needs the singular.</summary>
internal sealed class NodeNames
{
    private const int Most = 5;

    private readonly string[] _names;

    private NodeNames(string[] names) => _names = names;

    public bool IsOne => _names.Length == 1;

    /// <returns>Null if there are no nodes.</returns>
    public static NodeNames? Of<T>(IEnumerable<T> nodes)
    {
        string[] names = [.. nodes.Select(node => $"{node}").Distinct().Order(StringComparer.Ordinal)];
        return names is [] ? null : new(names);
    }

    public override string ToString()
    {
        var first = string.Join(", ", _names.Take(Most));
        return _names.Length > Most ? $"{first} and {_names.Length - Most} more" : first;
    }
}
