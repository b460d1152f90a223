using System.Text;
using System.Text.RegularExpressions;
using System.Xml;
using System.Xml.Linq;

namespace ActorUdp.Install;

/// <summary>An XML file of the user. It keeps its comments, indentation, line ends and encoding.</summary>
internal sealed class XmlFile
{
    private readonly byte[]? _original;
    private readonly Encoding _encoding;
    private readonly XDocument _document;

    // MSBuild also reads files that declare a code page.
    static XmlFile() => Encoding.RegisterProvider(CodePagesEncodingProvider.Instance);

    /// <param name="path">The file.</param>
    /// <param name="empty">Its content if it doesn't exist.</param>
    public XmlFile(string path, string empty = "")
    {
        Path = path;
        _original = File.Exists(path) ? File.ReadAllBytes(path) : null;
        try
        {
            // Unlike other readers, this one keeps line ends, and tells the encoding.
            var content = new MemoryStream(_original ?? Encoding.UTF8.GetBytes(empty));
            using var reader = new XmlTextReader(content) { DtdProcessing = DtdProcessing.Prohibit };
            reader.Read();
            _encoding = reader.Encoding!;
            _document = XDocument.Load(reader);
        }
        catch (XmlException e)
        {
            throw new InstallException($"{path} is XML with a mistake, so nothing was changed. {e.Message}");
        }
        _document.Changed += (_, _) => HasChanged = true;
    }

    public string Path { get; }

    public bool HasChanged { get; private set; }

    public XElement Root => _document.Root!;

    /// <summary>The line end and indentation before the children of the root.</summary>
    private string FirstLevel => Root.Elements().Select(BreakBefore).FirstOrDefault(text => text.Length > 0) ?? "\n  ";

    /// <summary>All elements with a name, in any namespace.</summary>
    public IEnumerable<XElement> All(string name) => Root.Descendants().Where(element => element.Name.LocalName == name);

    /// <summary>Adds an element at the end of another one, on a line of its own.</summary>
    /// <returns>The new element.</returns>
    public XElement Add(XElement parent, string name, params XAttribute[] attributes)
    {
        var step = FirstLevel.TrimStart('\r', '\n');
        var outer = FirstLevel[..^step.Length] + string.Concat(parent.Ancestors().Select(_ => step));
        if (parent.LastNode is not XText)
            parent.Add(new XText(outer));
        var element = new XElement(parent.Name.Namespace + name, attributes);
        parent.LastNode!.AddBeforeSelf(new XText(outer + step), element);
        return element;
    }

    public void Save()
    {
        var text = new StringBuilder(_document.Declaration?.ToString());
        var settings = new XmlWriterSettings { OmitXmlDeclaration = true, NewLineHandling = NewLineHandling.None };
        using (var writer = XmlWriter.Create(text, settings))
            _document.Save(writer);
        var mark = _original.AsSpan().StartsWith(_encoding.Preamble) ? _encoding.Preamble : [];
        File.WriteAllBytes(Path, [.. mark, .. _encoding.GetBytes(text.ToString())]);
    }

    public void Restore()
    {
        if (_original is null)
            File.Delete(Path);
        else
            File.WriteAllBytes(Path, _original);
    }

    // Without empty lines. Empty if the element doesn't begin a line.
    private static string BreakBefore(XElement element) =>
        Regex.Match((element.PreviousNode as XText)?.Value ?? "", @"\r?\n[ \t]*\z").Value;
}
