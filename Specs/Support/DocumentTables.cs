namespace ActorUdp.Specs;

/// <summary>The tables of a document in docs. A comment before each table contains its name.</summary>
public sealed class DocumentTables
{
    private const string Marker = "<!-- spec: ";
    private const string MarkerEnd = " -->";

    private readonly Dictionary<string, List<string[]>> _tables = [];

    private readonly string _document;

    private DocumentTables(string document) => _document = document;

    public IEnumerable<string> Names => _tables.Keys;

    /// <summary>The rows of a table without its header. Cells are trimmed.</summary>
    public List<string[]> this[string name] => _tables[name];

    /// <summary>Fails if a table doesn't match the code, and says which rows to change.</summary>
    /// <param name="name">The name of the table.</param>
    /// <param name="expected">The rows that follow from the code, with spaces between cells.</param>
    /// <param name="columns">The columns to compare.</param>
    public void AssertRows(string name, IEnumerable<string> expected, params int[] columns)
    {
        List<string> required = [.. expected];
        List<string> written = [.. this[name].Select(row => string.Join(' ', columns.Select(column => row[column])))];
        if (written.SequenceEqual(required))
            return;
        string[] changes =
            [.. written.Except(required).Select(row => $"- {row}"), .. required.Except(written).Select(row => $"+ {row}")];
        Assert.Fail(changes.Length > 0
            ? $"The table \"{name}\" in {_document} doesn't match the code. Remove (-) and add (+):\n{string.Join('\n', changes)}"
            : $"The table \"{name}\" in {_document} needs these rows in this order:\n{string.Join('\n', required)}");
    }

    public static DocumentTables Load(string name = "wire.md")
    {
        using var stream = typeof(DocumentTables).Assembly.GetManifestResourceStream(name)
            ?? throw new InvalidOperationException($"{name} is not embedded.");
        using var reader = new StreamReader(stream);
        var document = new DocumentTables(name);
        List<string[]>? table = null;
        while (reader.ReadLine() is { } line)
        {
            if (line.StartsWith(Marker, StringComparison.Ordinal))
                document._tables.Add(line[Marker.Length..^MarkerEnd.Length], table = []);
            else if (line.StartsWith('|'))
                table?.Add(line.Split('|')[1..^1].Select(cell => cell.Trim()).ToArray());
            else
                table = null;
        }
        foreach (var rows in document._tables.Values)
            rows.RemoveRange(0, 2);
        return document;
    }
}
