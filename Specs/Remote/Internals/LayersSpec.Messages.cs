using System.Text.RegularExpressions;

namespace ActorUdp.Specs.Remote;

// The rules within the folder Messages.
public sealed partial class LayersSpec
{
    private const int LargestCycle = 8;

    // From the bottom. Hooks are interfaces between these, and the files beside the folders are on top.
    private static readonly string[][] _messageLayers =
        [["References"], ["Records", "Peers"], ["Flows"], ["Sending"], ["Receiving"], ["Links"]];

    private static readonly Lazy<FileGraph> _usedFiles = new(() => new("Remote/Messages"));

    [Fact]
    public void No_cycle_in_the_serializer_has_more_than_eight_files()
    {
        var largest = new FileGraph("Json").FindLargestCycle();

        // Compiled code follows the types inside each other, so the search must find a cycle.
        Assert.True(largest.Length is > 1 and <= LargestCycle, string.Join(", ", largest));
    }

    [Fact]
    public void The_serializer_only_knows_Akka_and_Newtonsoft() => Assert.Equal(
        ["Akka", "Newtonsoft.Json"],
        typeof(ActorUdp.Json.FastJsonSerializer).Assembly.GetReferencedAssemblies()
            .Select(assembly => assembly.Name!)
            .Where(name => !name.StartsWith("System", StringComparison.Ordinal))
            .Order());

    [Fact]
    public void No_cycle_in_the_path_of_messages_has_more_than_eight_files()
    {
        var largest = _usedFiles.Value.FindLargestCycle();

        // The lanes of a connection wake each other, so the search must find a cycle.
        Assert.True(largest.Length is > 1 and <= LargestCycle, string.Join(", ", largest));
    }

    [Fact]
    public void A_folder_of_the_path_only_uses_those_below_it() => Assert.Empty(
        from use in _usedFiles.Value.Uses
        where LayerOf(use.File) is >= 0 and var own && LayerOf(use.Used) > own
        select $"{use.File} uses {use.Used}");

    [Theory]
    [InlineData("Sending", "MessageSender", "WayChooser PeerWriter MessageEncoder LaneOrder PeerQueues")]
    [InlineData("Receiving", "MessageReceiver", "LaneQueue InboundLane HeaderReader Delivery")]
    public void One_file_shows_the_stages_of_a_direction(string folder, string first, string stages) =>
        Assert.Subset(
            _usedFiles.Value[$"{folder}/{first}.cs"], stages.Split(' ').Select(name => $"{folder}/{name}.cs").ToHashSet());

    [Theory]
    [InlineData("LaneQueue", "InboundLane HeaderReader ReadAhead Delivery")]
    [InlineData("HeaderReader", "LaneQueue InboundLane ReadAhead Delivery")]
    [InlineData("Delivery", "LaneQueue InboundLane HeaderReader")]
    public void Only_the_lane_knows_the_other_stages_of_receiving(string stage, string others) =>
        Assert.Empty(
            _usedFiles.Value[$"Receiving/{stage}.cs"].Intersect(others.Split(' ').Select(name => $"Receiving/{name}.cs")));

    [Theory]
    [InlineData("PeerWriter", "MessageEncoder LaneOrder PeerQueues WayChooser")]
    [InlineData("MessageEncoder", "MessageSender PeerWriter LaneOrder PeerQueues")]
    [InlineData("LaneOrder", "MessageSender PeerWriter MessageEncoder WayChooser")]
    [InlineData("PeerQueues", "MessageSender PeerWriter MessageEncoder LaneOrder")]
    [InlineData("WayChooser", "MessageSender PeerWriter MessageEncoder LaneOrder PeerQueues")]
    public void A_stage_of_sending_only_knows_the_next_one(string stage, string others) =>
        Assert.Empty(_usedFiles.Value[$"Sending/{stage}.cs"].Intersect(others.Split(' ').Select(name => $"Sending/{name}.cs")));

    [Fact]
    public void Only_the_folder_of_flows_knows_about_claims()
    {
        var files = Code("Remote").Where(line => ClaimType().IsMatch(line.Text)).Select(line => line.File).Distinct().ToArray();

        Assert.InRange(files.Length, 1, 8);
        Assert.All(files, file => Assert.Equal("Flows", Path.GetFileName(Path.GetDirectoryName(file))));
    }

    [Fact]
    public void Only_features_that_work_on_the_transport_get_its_core() => Assert.Equal(
        [
            "FailoverPort.cs", "FastFailover.cs", "LivenessWatch.cs", "MemberWatch.cs", "NameQuestion.cs", "SeedCheck.cs",
            "TcpGreeting.cs", "TcpTransport.cs",
        ],
        Code([.. _folderOfType.Values.Except([Wiring, .. _layers]).Select(feature => $"Remote/{feature}")])
            .Where(line => Core().IsMatch(line.Text))
            .Select(line => Path.GetFileName(line.File)).Distinct().Order(StringComparer.Ordinal));

    /// <returns>-1 for a hook.</returns>
    private static int LayerOf(string file) => file.Split('/') switch
    {
        ["Hooks", _] => -1,
        [var folder, _] => _messageLayers.Index().Single(layer => layer.Item.Contains(folder)).Index,
        _ => _messageLayers.Length,
    };

    [GeneratedRegex(@"\bClaim(ant|Rule|Router)?\b")]
    private static partial Regex ClaimType();
}
