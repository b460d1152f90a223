using System.Text;
using System.Text.RegularExpressions;

namespace ActorUdp.Install;

/// <summary>
/// An XML file of the user. Changes are made in its text, so that its layout, comments, line ends and encoding stay as they are.
/// </summary>
internal sealed partial class XmlFile
{
    private readonly byte[]? _original;
    private readonly Encoding _encoding;
    private readonly string _originalText = "";
    private string _text;

    /// <param name="path">The file.</param>
    /// <param name="empty">Its content if it doesn't exist.</param>
    public XmlFile(string path, string empty = "")
    {
        Path = path;
        _original = File.Exists(path) ? File.ReadAllBytes(path) : null;

        // Without a byte order mark, Latin-1 keeps each byte, whatever the encoding is.
        using var reader = new StreamReader(new MemoryStream(_original ?? []), Encoding.Latin1);
        _text = _original is null ? empty : _originalText = reader.ReadToEnd();
        _encoding = reader.CurrentEncoding;
    }

    public string Path { get; }

    public bool HasChanged => _text != _originalText;

    private string LineEnd => _text.Contains("\r\n", StringComparison.Ordinal) ? "\r\n" : "\n";

    // With spaces instead of comments, so that positions are the same.
    private string Code => Comment().Replace(_text, comment => new string(' ', comment.Length));

    private string Step => Indentation().Match(_text) is { Success: true } first ? first.Groups[1].Value : "  ";

    public bool Has(string pattern) => Find(pattern).Success;

    /// <summary>Replaces the group "value" of each match.</summary>
    public void Set(string pattern, string value)
    {
        foreach (var found in Regex.Matches(Code, pattern, RegexOptions.IgnoreCase).Select(match => match.Groups["value"]).Reverse())
            _text = _text.Remove(found.Index, found.Length).Insert(found.Index, value);
    }

    /// <summary>Adds lines at the end of an element. A tab at the beginning of a line stands for one level.</summary>
    /// <param name="name">The name of the element. If the file has none that fits, it is added to the root.</param>
    /// <param name="containing">What the element must contain. It must not have attributes, such as a condition.</param>
    /// <param name="lines">The lines.</param>
    public void AddTo(string name, string containing, params string[] lines)
    {
        if (Find($@"<{name}\s*(?<value>/>)") is { Success: true } empty && containing.Length == 0)
            Set($@"<{name}(?<value>\s*/>)", $">{LineEnd}{IndentationAt(empty.Index)}</{name}>");
        var element = Find($@"<{name}\s*>(?:(?!</{name}).)*?{containing}.*?(?<end></{name}\s*>)");
        if (element.Success)
            Insert(element.Groups["end"].Index, lines);
        else if (Find(@"</[\w.]+\s*>\s*\z") is { Success: true } root)
            Insert(root.Index, [$"<{name}>", .. lines.Select(line => $"\t{line}"), $"</{name}>"]);
        else
            throw new InstallException($"{Path} has no closing tag at its end.");
    }

    public void Save() => File.WriteAllText(Path, _text, _encoding);

    public void Restore()
    {
        if (_original is null)
            File.Delete(Path);
        else
            File.WriteAllBytes(Path, _original);
    }

    [GeneratedRegex("<!--.*?-->", RegexOptions.Singleline)]
    private static partial Regex Comment();

    [GeneratedRegex(@"\n([ \t]+)<")]
    private static partial Regex Indentation();

    private Match Find(string pattern) => Regex.Match(Code, pattern, RegexOptions.IgnoreCase | RegexOptions.Singleline);

    private string IndentationAt(int position) =>
        string.Concat(_text[(_text.LastIndexOf('\n', position) + 1)..position].TakeWhile(c => c is ' ' or '\t'));

    private void Insert(int closingTag, string[] lines)
    {
        var outer = IndentationAt(closingTag);
        var added = string.Concat(
            lines.Select(line => $"{outer}{Step}{line.Replace("\t", Step, StringComparison.Ordinal)}{LineEnd}"));
        var beginsLine = closingTag - outer.Length == _text.LastIndexOf('\n', closingTag) + 1;
        _text = beginsLine ? _text.Insert(closingTag - outer.Length, added) : _text.Insert(
            closingTag, $"{LineEnd}{added}{outer}");
    }
}
