using System.Text.RegularExpressions;

namespace ActorUdp.Specs.Remote;

/// <summary>Only Actors/Remote/Internals uses Akka by reflection, name or path. This spec searches the other files.</summary>
public sealed partial class OneDoorSpec
{
    // These lines look like such a use, but aren't about Akka's internals.
    private static readonly (string File, string Text)[] _others =
    [
        ("Continuations.cs", "Fields.Read(continuation"),
        ("Exclusions.cs", "\"Akka.TestKit\""),
        ("NodeStatus.cs", "Path = \"Akka.Remote\""),
        ("PackedMembers.cs", "<{member.Name}>k__BackingField"),
        ("PlainCode.cs", "k__BackingField"),
        ("Probes.cs", "Fields."),
        ("RealTimer.cs", "Fields."),
        ("RelayActivity.cs", "typeof(Activity).GetField"),
        ("SpecClock.cs", "Fields.Read(map"),
        ("StartupHook.cs", "UnsafeAccessor"),
        ("TaskInternals.cs", "typeof(CancellationTokenSource).GetField"),
        ("UdpSettingKey.cs", "property.DeclaringType!.GetField"),
    ];

    private static readonly HashSet<string> _typesOfAkka =
    [
        .. new[] { typeof(ActorSystem), typeof(RemoteSettings), typeof(Akka.Cluster.Cluster) }
            .SelectMany(type => type.Assembly.GetExportedTypes())
            .Select(type => type.Name.Split('`')[0])
            .Except(typeof(UdpTransport).Assembly.GetExportedTypes().Select(type => type.Name)),
    ];

    [Fact]
    public void No_other_file_uses_the_internals_of_Akka()
    {
        var root = Path.Combine(Readme.Repository, "Actors");
        var door = Path.Combine(root, "Remote", "Internals");
        string[] uses =
        [
            .. from file in Directory.EnumerateFiles(root, "*.cs", SearchOption.AllDirectories)
               where Path.GetDirectoryName(file) != door
               from line in File.ReadLines(file).Index()
               where UsesInternals(line.Item) && !_others.Any(other =>
                   other.File == Path.GetFileName(file) && line.Item.Contains(other.Text, StringComparison.Ordinal))
               select $"{Path.GetRelativePath(root, file)}:{line.Index + 1}: {line.Item.Trim()}",
        ];

        Assert.True(uses.Length == 0, $"Move these to Actors/Remote/Internals, and list them there:\n{string.Join('\n', uses)}");
    }

    [Theory]
    [InlineData("""typeof(Settings).GetField(name, Flags)""", true)]
    [InlineData("""typeof(Mailbox).Assembly.GetType(name)""", true)]
    [InlineData("""[UnsafeAccessor(UnsafeAccessorKind.Field)]""", true)]
    [InlineData("""AkkaEntry.FindType(name)""", true)]
    [InlineData("""const string Handlers = "_pendingInvocations";""", true)]
    [InlineData("""type.FullName == "Akka.Cluster.Tools.Singleton.HandOverToMe";""", true)]
    [InlineData("""{ Namespace: "Akka.Cluster" }""", true)]
    [InlineData("""message.GetType().Name == "Timer";""", true)]
    [InlineData("""Context.ActorSelection("/system/endpointManager")""", true)]
    [InlineData("""$"{address}/temp/";""", true)]
    [InlineData("""path is { Elements: ["system", _, _] }""", true)]
    [InlineData("""serialization.Deserialize([], 14, "C")""", true)]
    [InlineData("""typeof(JsonOutput).GetMethods()""", false)]
    [InlineData("""log.Info("Messages to it use Akka.Remote.", "Akka.NET doesn't read it");""", false)]
    [InlineData("""const string Announcer = "/system/actor-udp-fast-messages";""", false)]
    [InlineData("""/// <param name="system">The actor "/remote".</param>""", false)]
    public void The_search_finds_each_kind_of_use(string line, bool isUse) => Assert.Equal(isUse, UsesInternals(line));

    private static bool UsesInternals(string line) => !line.TrimStart().StartsWith("//", StringComparison.Ordinal)
        && (Code().IsMatch(line)
            || Reflection().Matches(line).Any(match => _typesOfAkka.Contains(match.Groups[1].Value))
            || Literal().Matches(line).Any(match => Text().IsMatch(match.Groups[1].Value)));

    [GeneratedRegex("""
        UnsafeAccessor | AkkaEntry\.(Any|Find)
        | GetType\(\)\.Name\s(==|!=|is)\s"     # a type by its short name
        | \.Deserialize\(.*,\s"\w+"\)          # a manifest
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Code();

    [GeneratedRegex(@"typeof\((?:\w+\.)*(\w+)[<,>]*\)\.(Assembly\.GetType|Get(Field|Propert|Method|Member|Constructor|Nested))")]
    private static partial Regex Reflection();

    [GeneratedRegex("""
        "((?:[^"\\]|\\.)*)"
        """)]
    private static partial Regex Literal();

    [GeneratedRegex("""
        ^_[a-z]\w+$ | k__BackingField                           # a private field
        | \bAkka(\.[A-Z]\w*){2} | ^Akka\.[A-Z]\w*(\.?$|,|\.\{)  # a type or a namespace
        | /system/(?!actor-udp)\w | (^|\})/(remote|temp)\b      # a path
        | ^(system|temp)$                                       # an element of a path
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Text();
}
