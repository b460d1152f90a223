using System.Text.RegularExpressions;
using ActorUdp.Remote;
using NetArchTest.Rules;

namespace ActorUdp.Specs.Remote;

/// <summary>The rules about folders in docs/internals/architecture.md.</summary>
public sealed partial class LayersSpec
{
    private const string Wiring = "";

    // From the bottom. All other folders are features, and the files beside the folders are their wiring.
    private static readonly string[] _layers = ["Internals", "Events", "Serializers", "Settings", "Messages"];

    // By their files, because public types have the namespace of the package in any folder.
    private static readonly Dictionary<string, string> _folderOfType = (
        from line in Code("Remote")
        from match in FileGraph.Declaration().Matches(line.Text)
        let parts = Path.GetRelativePath(Readme.Repository, line.File).Split(Path.DirectorySeparatorChar)
        select (match.Groups[1].Value, parts.Length > 3 ? parts[2] : Wiring)).Distinct().ToDictionary();

    private static readonly Type[] _types =
    [
        .. typeof(UdpClusterActorRefProvider).Assembly.GetTypes()
            .Where(type => !type.IsNested && type.Namespace?.StartsWith("ActorUdp.", StringComparison.Ordinal) == true),
    ];

    private static readonly Types _compiled = Types.InAssembly(typeof(UdpClusterActorRefProvider).Assembly);

    public static TheoryData<string> Folders => [.. _folderOfType.Values.Except([Wiring])];

    /// <summary>So there is no cycle either, and features don't know each other.</summary>
    [Theory]
    [MemberData(nameof(Folders))]
    public void A_folder_only_uses_the_layers_below_it(string folder)
    {
        string[] allowed = [folder, .. _layers.TakeWhile(layer => layer != folder)];

        Assert.Empty(Uses(folder, _types.Where(type => !allowed.Contains(FolderOf(type)))));
    }

    [Fact]
    public void No_folder_gets_the_object_that_has_all_parts() => Assert.All(
        _folderOfType.Values.Except([Wiring]),
        folder => Assert.Empty(Uses(folder, [typeof(NodeWiring), typeof(TransportEntrance)])));

    /// <summary>This also shows that the search finds uses.</summary>
    [Theory]
    [InlineData("Traces")]
    [InlineData("Failover")]
    [InlineData("HandOff")]
    public void The_wiring_uses_a_feature(string feature) =>
        Assert.NotEmpty(Uses(Wiring, _types.Where(type => FolderOf(type) == feature)));

    [Fact]
    public void The_path_of_messages_knows_no_type_of_the_cluster() =>
        Assert.DoesNotContain(Code("Remote/Messages"), line => line.Text.Contains("Akka.Cluster", StringComparison.Ordinal));

    private static string FolderOf(Type type) => _folderOfType[type.Name.Split('`')[0]];

    private static IEnumerable<string> Uses(string folder, IEnumerable<Type> others)
    {
        var own = _types.Where(type => FolderOf(type) == folder).Select(type => type.FullName).ToHashSet();
        return _compiled.That().MeetCustomRule(type => own.Contains(type.FullName.Split('/')[0]))
            .ShouldNot().HaveDependencyOnAny([.. others.Select(type => type.FullName)])
            .GetResult().FailingTypes.Select(type => $"{type.FullName}: {type.Explanation}");
    }

    private static IEnumerable<(string File, string Text)> Code(params string[] places) =>
        from place in places.Select(place => Path.Combine(Readme.Repository, "Actors", place))
        from file in File.Exists(place) ? [place] : Directory.GetFiles(place, "*.cs", SearchOption.AllDirectories)
        from line in File.ReadLines(file)
        where !line.TrimStart().StartsWith("//", StringComparison.Ordinal)
        select (file, line);

    [GeneratedRegex(@"\bTransportCore\b|\.Core\b")]
    private static partial Regex Core();
}
