using System.Text.RegularExpressions;

namespace ActorUdp.Specs.Remote;

// The rules within the folder Messages. A file uses another one if its code names a type of it.
public sealed partial class LayersSpec
{
    private const int LargestCycle = 8;

    // From the bottom. Hooks are interfaces between these, and the files beside the folders are on top.
    private static readonly string[][] _messageLayers = [["References"], ["Records", "Peers"], ["Sending"], ["Receiving"], ["Links"]];

    private static readonly Lazy<Dictionary<string, HashSet<string>>> _usedFiles = new(FindUsedFiles);

    [Fact]
    public void No_cycle_in_the_path_of_messages_has_more_than_eight_files()
    {
        var reached = _usedFiles.Value.Keys.ToDictionary(file => file, ReachedFrom);
        var cycles = reached.Keys.Select(file => reached[file].Where(other => reached[other].Contains(file)).Order().ToArray());

        var largest = cycles.MaxBy(cycle => cycle.Length)!;

        // The lanes of a connection wake each other, so the search must find a cycle.
        Assert.True(largest.Length is > 1 and <= LargestCycle, string.Join(", ", largest));
    }

    [Fact]
    public void A_folder_of_the_path_only_uses_those_below_it() => Assert.Empty(
        from file in _usedFiles.Value
        from used in file.Value
        where LayerOf(file.Key) is >= 0 and var own && LayerOf(used) > own
        select $"{file.Key} uses {used}");

    [Theory]
    [InlineData("Sending", "MessageSender", "WayChooser ShardOrder MessageEncoder LaneOrder PeerQueues")]
    [InlineData("Receiving", "MessageReceiver", "LaneQueue InboundLane HeaderReader Delivery")]
    public void One_file_shows_the_stages_of_a_direction(string folder, string first, string stages) =>
        Assert.Subset(_usedFiles.Value[$"{folder}/{first}.cs"], stages.Split(' ').Select(name => $"{folder}/{name}.cs").ToHashSet());

    [Theory]
    [InlineData("LaneQueue", "InboundLane HeaderReader ReadAhead Delivery")]
    [InlineData("HeaderReader", "LaneQueue InboundLane ReadAhead Delivery")]
    [InlineData("Delivery", "LaneQueue InboundLane HeaderReader")]
    public void Only_the_lane_knows_the_other_stages_of_receiving(string stage, string others) =>
        Assert.Empty(_usedFiles.Value[$"Receiving/{stage}.cs"].Intersect(others.Split(' ').Select(name => $"Receiving/{name}.cs")));

    [Theory]
    [InlineData("ShardOrder", "MessageEncoder LaneOrder PeerQueues WayChooser")]
    [InlineData("MessageEncoder", "MessageSender ShardOrder LaneOrder PeerQueues")]
    [InlineData("LaneOrder", "MessageSender ShardOrder MessageEncoder WayChooser")]
    [InlineData("PeerQueues", "MessageSender ShardOrder MessageEncoder LaneOrder")]
    [InlineData("WayChooser", "MessageSender ShardOrder MessageEncoder LaneOrder PeerQueues")]
    public void A_stage_of_sending_only_knows_the_next_one(string stage, string others) =>
        Assert.Empty(_usedFiles.Value[$"Sending/{stage}.cs"].Intersect(others.Split(' ').Select(name => $"Sending/{name}.cs")));

    [Fact]
    public void Only_one_stage_of_sending_knows_about_claims() => Assert.Equal(
        ["WayChooser.cs"],
        Code("Remote/Messages/Sending").Where(line => line.Text.Contains("Claim", StringComparison.Ordinal))
            .Select(line => Path.GetFileName(line.File)).Distinct());

    [Fact]
    public void Only_features_that_work_on_the_transport_get_its_core() => Assert.Equal(
        [
            "FailoverPort.cs", "FastFailover.cs", "LivenessLog.cs", "LivenessWatch.cs", "MemberWatch.cs", "NameQuestion.cs",
            "ObservedNode.cs", "TcpGreeting.cs", "TcpTransport.cs", "TestLink.cs", "WatchedSeed.cs",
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

    private static HashSet<string> ReachedFrom(string file)
    {
        HashSet<string> reached = [];
        Stack<string> open = new([file]);
        while (open.TryPop(out var next))
        {
            foreach (var used in _usedFiles.Value[next].Where(reached.Add))
                open.Push(used);
        }
        return reached;
    }

    private static Dictionary<string, HashSet<string>> FindUsedFiles()
    {
        var folder = Path.Combine(Readme.Repository, "Actors", "Remote", "Messages");
        var files = Code("Remote/Messages").ToLookup(line => Path.GetRelativePath(folder, line.File).Replace('\\', '/'), line => line.Text);
        var fileOfType = (
            from file in files
            from line in file
            from match in Declaration().Matches(line)
            select (match.Groups[1].Value, file.Key)).ToDictionary();
        return files.ToDictionary(file => file.Key, file => (
            from line in file
            from name in TypeName().Matches(line)
            let used = fileOfType.GetValueOrDefault(name.Value)
            where used is not null && used != file.Key
            select used).ToHashSet());
    }

    // Behind a dot, it is a member.
    [GeneratedRegex(@"(?<![\w.])[A-Z]\w+")]
    private static partial Regex TypeName();
}
