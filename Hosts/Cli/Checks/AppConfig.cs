using System.Xml;
using System.Xml.Linq;
using ActorUdp.Configuration;

namespace ActorUdp.Cli.Checks;

/// <summary>Checks App.config and Web.config, in which older applications have their HOCON.</summary>
internal static class AppConfig
{
    private const string SectionType = "Akka.Configuration.Hocon.AkkaConfigurationSection";
    private const string Section = $"<section name=\"akka\" type=\"{SectionType}, Akka\" />";

    // Files with HOCON may end with .config, too.
    public static bool Recognizes(string path, string text) => text.AsSpan().TrimStart() is ['<', ..]
        || (Path.GetExtension(path).Equals(".config", StringComparison.OrdinalIgnoreCase)
            && text.Contains("</", StringComparison.Ordinal));

    public static IReadOnlyList<ConfigurationProblem> Check(string path, string text)
    {
        XDocument document;
        try
        {
            document = XDocument.Parse(text, LoadOptions.SetLineInfo | LoadOptions.PreserveWhitespace);
        }
        catch (XmlException e)
        {
            return [FileCheck.Refuse(path, $"this is XML with a mistake: {e.Message}")];
        }
        var root = document.Root!;
        var names = root.Name.Namespace;
        if (root.Element(names + "akka")?.Element(names + "hocon") is not { } hocon)
        {
            return [new(
                ProblemSeverity.Warning, path, null,
                "this is XML without a section <akka><hocon>, so nothing was checked", ProblemKind.UnknownKey)];
        }
        var sections = root.Descendants(names + "section");
        if (sections.FirstOrDefault(section => (string?)section.Attribute("name") == "akka") is not { } declaration)
        {
            return [FileCheck.Refuse(
                path, $".NET refuses the section <akka>, because it isn't declared. Add to <configSections>: {Section}")];
        }
        if (((string?)declaration.Attribute("type"))?.Split(',', StringSplitOptions.TrimEntries) is not [SectionType, "Akka", ..])
            return [FileCheck.Refuse(path, $"the section <akka> is declared with another type than Akka's. Write {Section}")];
        if (root.Elements().First().Name != names + "configSections")
            return [FileCheck.Refuse(path, ".NET refuses this file. Move <configSections> to the beginning of <configuration>")];

        // The numbers of lines are then those of the file.
        var line = hocon.Nodes().OfType<XText>().FirstOrDefault() is IXmlLineInfo first ? first.LineNumber : 1;
        var content = new string('\n', line - 1) + hocon.Value;
        return new FileText(path, content).FirstInclude is { } include
            ? [FileCheck.Refuse(path, $"line {include}: Akka.NET can't read include in App.config. Copy the settings here")]
            : FileCheck.CheckHocon(path, content);
    }
}
