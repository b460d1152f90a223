using ActorUdp.Protocol;

namespace ActorUdp.Specs.Core.HandOff;

/// <summary>The orders of messages that real clusters rarely produce. <c>HandOffSpec</c> has the usual ones.</summary>
public sealed class RegionHandOffSpec
{
    private static readonly MonotonicNanos _now = new(MonotonicNanos.PerSecond);

    private readonly Region _region = new();
    private readonly RegionHandOff<string, string> _handOff;

    public RegionHandOffSpec() => _handOff = new(_region);

    [Fact]
    public void The_owner_forgets_its_shard_before_a_hand_off_that_had_no_beginning()
    {
        _region.Home = "self";

        Assert.False(_handOff.OnHandOff("1", "HandOff", _now));

        Assert.Equal(["BeginHandOff", "HandOff"], _region.Done);
    }

    [Fact]
    public void Its_own_home_counts_again_only_when_the_coordinator_knows_that_the_shard_has_stopped()
    {
        HandOffAndStop();

        Assert.False(_handOff.OnShardHome("1", "self", "ShardHome"));
        Assert.False(_handOff.OnHostShard("1", "HostShard", "coordinator"));
        _handOff.OnAnswer("another actor", _now);
        Assert.False(_handOff.OnShardHome("1", "self", "ShardHome"));

        _handOff.OnAnswer("coordinator", _now);
        Assert.True(_handOff.OnShardHome("1", "self", "ShardHome"));
    }

    [Fact]
    public void The_next_coordinator_is_believed_at_once()
    {
        HandOffAndStop();

        _region.Coordinator = "next";

        Assert.True(_handOff.OnHostShard("1", "HostShard", "next"));
    }

    [Theory]
    [InlineData("coordinator", false, true)]
    [InlineData("an earlier coordinator", false, false)]
    [InlineData("coordinator", true, false)]
    public void A_region_that_leaves_starts_only_a_shard_that_is_certainly_its_own(string from, bool wasGivenUp, bool starts)
    {
        if (wasGivenUp)
        {
            HandOffAndStop();
            _handOff.OnAnswer("coordinator", _now);
        }
        _region.IsLeaving = true;

        _handOff.OnHostShard("1", "HostShard", from);

        Assert.Equal(starts, _region.Done.Contains("ShardHome"));
    }

    [Fact]
    public void A_home_that_arrives_before_the_acknowledgement_is_dropped_and_the_fence_has_a_limit()
    {
        _region.Home = "owner";
        _handOff.OnBeginHandOff("1", "begin", _now);

        Assert.False(_handOff.OnShardHome("1", "owner", "ShardHome"));
        _handOff.Poll(_now.Plus(HandOffWait.Fence.Limit() - 1));
        Assert.Equal(["BeginHandOff"], _region.Done);

        _handOff.Poll(_now.Plus(HandOffWait.Fence.Limit()));
        Assert.Equal(["BeginHandOff", "Fence timed out", "acknowledged"], _region.Done);
        Assert.False(_handOff.IsWaiting);
    }

    [Theory]
    [InlineData(false, true)]
    [InlineData(false, false)]
    [InlineData(true, true)]
    [InlineData(true, false)]
    public void A_fence_is_repeated_while_the_owner_makes_progress_but_only_within_the_time_of_Akka(bool leaves, bool stalls)
    {
        var wait = leaves ? HandOffWait.Farewell : HandOffWait.Fence;
        var latest = leaves ? _region.LatestEnd - _now.Value : _region.MoveTime;
        (_region.Home, _region.HasProgress, _region.Shards) = ("owner", true, 0);
        if (leaves)
        {
            (_region.IsLeaving, _region.Coordinator) = (true, null);
            _handOff.OnLast("last", beginsLeave: true, endsShard: false, _now);
        }
        else
        {
            _handOff.OnBeginHandOff("1", "begin", _now);
        }

        _handOff.Poll(_now.Plus(wait.Limit()));
        _handOff.Poll(_now.Plus(2 * wait.Limit()));
        _region.HasProgress = !stalls;
        var end = stalls ? 3 * wait.Limit() : latest;
        _handOff.Poll(_now.Plus(end - 1));
        Assert.True(_handOff.IsWaiting);
        _handOff.Poll(_now.Plus(end));

        Assert.Equal(Enumerable.Repeat((leaves ? null : "1", 1L), stalls ? 3 : 4), _region.Fences);
        Assert.Contains($"{wait} timed out", _region.Done);
        Assert.False(_handOff.IsWaiting);
    }

    [Fact]
    public void All_limits_together_end_before_Akka_stops_a_region_that_leaves() =>
        Assert.InRange(Enum.GetValues<HandOffWait>().Sum(wait => wait.Limit()), 1, (9 * MonotonicNanos.PerSecond) - 1);

    [Fact]
    public void A_message_about_one_shard_does_not_examine_the_others()
    {
        const int Shards = 1_000;
        _region.Home = "self";
        _region.Stops = true;

        for (var shard = 0; shard < Shards; shard++)
            _handOff.OnHandOff($"{shard}", "HandOff", _now);
        for (var shard = 0; shard < Shards; shard++)
            _handOff.OnAnswer("coordinator", _now);

        Assert.InRange(_region.Looks, 0, Shards);
    }

    private void HandOffAndStop()
    {
        _region.Home = "self";
        _handOff.OnHandOff("1", "HandOff", _now);
        (_region.Home, _region.Stops) = (null, true);
        _handOff.Poll(_now);
        Assert.False(_handOff.OnShardHome("1", "self", "ShardHome"));
        _region.Stops = false;
        _handOff.Poll(_now);
    }

    private sealed class Region : IShardRegion<string, string>
    {
        public List<string> Done { get; } = [];

        public List<(string? Shard, long Number)> Fences { get; } = [];

        public string? Home { get; set; }

        public bool HasProgress { get; set; }

        public long MoveTime => 54 * MonotonicNanos.PerSecond;

        public long LatestEnd => 9 * MonotonicNanos.PerSecond;

        public bool MayDelayEnd() => true;

        public bool Stops { get; set; }

        public int Looks { get; private set; }

        public string Self => "self";

        public string? Coordinator { get; set; } = "coordinator";

        public IEnumerable<string> Homes => Home is null ? [] : [Home];

        public bool IsLeaving { get; set; }

        public int Shards { get; set; } = 1;

        public bool HasBuffers => false;

        public bool CanRelay => true;

        public bool KeepsCoordinator => false;

        public void BeginRelay() => Done.Add("relay");

        public string? HomeOf(string shard) => Home;

        public bool HasBuffer(string shard) => false;

        public bool IsStopping(string shard)
        {
            Looks++;
            return Stops;
        }

        public void Release(string message) => Done.Add(message);

        public void ReleaseBegin(string shard) => Done.Add("BeginHandOff");

        public void ReleaseOwnHome(string shard) => Done.Add("ShardHome");

        public void Acknowledge(string shard, string begin) => Done.Add("acknowledged");

        public bool TryFence(string home, string? shard, long number)
        {
            Fences.Add((shard, number));
            return true;
        }

        public bool MakesProgress(string home, long since) => HasProgress;

        public bool TryAnnounceLeave() => true;

        public void Ask(string coordinator) => Done.Add("question");

        public void OnTimeout(HandOffWait wait, string? shard, long waited) => Done.Add($"{wait} timed out");
    }
}
