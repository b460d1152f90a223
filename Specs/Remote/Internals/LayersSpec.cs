using System.Text.RegularExpressions;

namespace ActorUdp.Specs.Remote;

/// <summary>The rules about folders in docs/internals/architecture.md.</summary>
public sealed partial class LayersSpec
{
    [Fact]
    public void The_path_of_messages_knows_no_type_of_the_cluster_or_its_features()
    {
        string[] types = [.. Code("Remote/Cluster").SelectMany(line => Declaration().Matches(line.Text)).Select(
            match => match.Groups[1].Value)];
        var use = new Regex($@"Akka\.Cluster|\b({string.Join('|', types)})\b");

        Assert.Contains("FastFailover", types);
        Assert.DoesNotContain(
            Code("Remote/Messages", "Remote/Sending", "Remote/Receiving", "Remote/DirectRemoting.cs", "Remote/RemotingBinding.cs"),
            line => use.IsMatch(line.Text));
    }

    [Fact]
    public void Only_the_endpoints_and_the_public_API_get_the_core_of_the_transport()
    {
        var folders = Directory.GetDirectories(Path.Combine(Readme.Repository, "Actors", "Transport"))
            .Where(folder => Path.GetFileName(folder) != "Endpoints");

        Assert.DoesNotContain(Code([.. folders]), line => Core().IsMatch(line.Text));
    }

    private static IEnumerable<(string File, string Text)> Code(params string[] places) =>
        from place in places.Select(place => Path.Combine(Readme.Repository, "Actors", place))
        from file in File.Exists(place) ? [place] : Directory.GetFiles(place, "*.cs", SearchOption.AllDirectories)
        from line in File.ReadLines(file)
        where !line.TrimStart().StartsWith("//", StringComparison.Ordinal)
        select (file, line);

    [GeneratedRegex(@"^(?:internal|public) [a-z ]*(?:class|record|enum|interface|struct) (\w+)")]
    private static partial Regex Declaration();

    [GeneratedRegex(@"\bTransportCore\b|\.Core\b")]
    private static partial Regex Core();
}
