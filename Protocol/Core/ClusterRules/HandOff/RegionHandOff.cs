namespace ActorUdp.Protocol;

/// <summary>
/// A shard region or proxy, as its <see cref="RegionHandOff{TMessage, TRegion}"/> sees it between two messages.
/// </summary>
/// <typeparam name="TMessage">A message with its sender.</typeparam>
/// <typeparam name="TRegion">A reference to a region.</typeparam>
internal interface IShardRegion<TMessage, TRegion>
    where TRegion : class
{
    TRegion Self { get; }

    /// <summary>The coordinator that it is registered with; null: none.</summary>
    TRegion? Coordinator { get; }

    /// <summary>The other regions that it sends messages to.</summary>
    IEnumerable<TRegion> Homes { get; }

    /// <summary>Whether it has begun its graceful shutdown. It then ignores <c>HostShard</c>.</summary>
    bool IsLeaving { get; }

    /// <summary>How many shards it runs, including those that are starting or stopping.</summary>
    int Shards { get; }

    /// <summary>Whether it keeps any messages for a shard whose home it doesn't know, or that is starting.</summary>
    bool HasBuffers { get; }

    /// <summary>Whether its messages go to another region when it has stopped.</summary>
    bool CanRelay { get; }

    /// <summary>Whether its end would stop a coordinator that is still moving shards.</summary>
    bool KeepsCoordinator { get; }

    /// <summary>For how many nanoseconds it may delay a move, so that Akka's <c>handoff-timeout</c> isn't reached.</summary>
    long MoveTime { get; }

    /// <summary>Until when it may delay its end, before Akka would stop it anyway. In nanoseconds.</summary>
    long LatestEnd { get; }

    /// <summary>Whether its node has time left to delay the region's end.</summary>
    bool MayDelayEnd();

    /// <summary>Where it sends the messages for a shard; null if it doesn't know.</summary>
    TRegion? HomeOf(string shard);

    bool HasBuffer(string shard);

    /// <summary>Whether it has passed <c>HandOff</c> to a shard that hasn't stopped yet.</summary>
    bool IsStopping(string shard);

    /// <summary>Lets it process a message before all that are still in its mailbox.</summary>
    void Release(TMessage message);

    /// <summary>Like <see cref="Release"/>, for a <c>BeginHandOff</c> whose acknowledgement goes nowhere.</summary>
    void ReleaseBegin(string shard);

    /// <summary>Like <see cref="Release"/>, for a <c>ShardHome</c> that names this region.</summary>
    void ReleaseOwnHome(string shard);

    /// <summary>Answers a <c>BeginHandOff</c>.</summary>
    void Acknowledge(string shard, TMessage begin);

    /// <summary>
    /// Sends a question to another region, behind its earlier messages for a shard. Null: for all shards. The answer has the
    /// same number.
    /// </summary>
    /// <returns>False if that region doesn't have this feature, or needs no question.</returns>
    bool TryFence(TRegion home, string? shard, long number);

    /// <summary>Whether another region's node has confirmed anything since a time, or only serializers are late.</summary>
    bool MakesProgress(TRegion home, long since);

    /// <summary>Tells the coordinator that it leaves, as it would do itself at its end. Returns false for a proxy.</summary>
    bool TryAnnounceLeave();

    /// <summary>Gives its buffers and all later messages to its relay, if it has one.</summary>
    void BeginRelay();

    /// <summary>See <see cref="CoordinatorQuestions{TActor}"/>.</summary>
    void Ask(TRegion coordinator);

    /// <summary>A wait has reached its limit, after some nanoseconds.</summary>
    void OnTimeout(HandOffWait wait, string? shard, long waited);
}

/// <summary>
/// Decides when a shard region gets the messages that move a shard, so that it drops none of the application's. Pure. The methods
/// for messages return whether the region gets the message now.
/// </summary>
/// <remarks>
/// <para>
/// Akka's coordinator sends <c>BeginHandOff</c> to all regions, which then keep new messages for the shard. When all have
/// acknowledged, the owner gets <c>HandOff</c>, drops what it has kept, and stops the shard. Here, the owner keeps delivering
/// until then, and the others acknowledge only when their messages have reached it.
/// </para>
/// <para>
/// An owner that believes in its shard after <c>HandOff</c> would start it a second time. So it gets <c>BeginHandOff</c> directly
/// before each <c>HandOff</c>. Afterwards, it gets nothing that names it as the home, until the coordinator has heard that the
/// shard has stopped. Such messages come if the move took longer than <c>handoff-timeout</c>, or another coordinator has taken
/// over.
/// </para>
/// </remarks>
internal sealed class RegionHandOff<TMessage, TRegion>(IShardRegion<TMessage, TRegion> region)
    where TRegion : class
{
    // The shards of this region whose BeginHandOff was acknowledged, but not processed.
    private readonly HashSet<string> _begun = [];

    // The shards that this region was told to give up, until it hears of their next home.
    private readonly HashSet<string> _givenUp = [];

    // The shards whose homes may be outdated: while they stop, and until the answer to a question.
    private readonly HashSet<string> _stopping = [];
    private readonly Dictionary<string, long> _stopped = [];

    // The shards that have got HandOff since the last call. One that doesn't run stops at once.
    private readonly List<string> _justReleased = [];
    private readonly CoordinatorQuestions<TRegion> _coordinator = new(() => region.Coordinator, region.Ask);

    private readonly Dictionary<long, (Fence Fence, TMessage Begin)> _fences = [];
    private readonly Dictionary<string, List<Fence>> _fencesOfShards = [];
    private readonly List<(string Shard, TMessage HandOff, long Until)> _handOffs = [];

    // The messages that would stop the region, and the answers that they wait for.
    private readonly List<TMessage> _last = [];
    private readonly Dictionary<long, Fence> _lastFences = [];
    private long _lastQuestion;
    private TRegion? _informed;
    private long _farewellSince, _farewellUntil;
    private int _endedShards;
    private bool _isFenced;
    private long _questions;

    /// <summary>Whether <see cref="Poll"/> must be called again soon.</summary>
    public bool IsWaiting => _fences.Count + _handOffs.Count + _last.Count + _stopping.Count > 0;

    /// <summary>Whether the current coordinator gives this region no more shards.</summary>
    public bool IsLeaveKnown => _informed?.Equals(region.Coordinator) == true && _coordinator.IsAnswered(_lastQuestion);

    /// <summary>Tells each coordinator once that this region leaves. No shard follows its answer.</summary>
    /// <param name="again">Whether the coordinator may have ignored that.</param>
    public void AnnounceLeave(bool again = false)
    {
        if (!again && Equals(_informed, region.Coordinator))
            return;
        _informed = region.Coordinator;
        _lastQuestion = region.TryAnnounceLeave() ? _coordinator.Ask() : 0;
    }

    public bool OnBeginHandOff(string shard, TMessage begin, MonotonicNanos now)
    {
        var home = region.HomeOf(shard);
        if (region.Self.Equals(home))
        {
            _begun.Add(shard);
            region.Acknowledge(shard, begin);
            return false;
        }

        // A second worker must not overtake the question for the first one.
        home ??= FencesFor(shard).FirstOrDefault()?.Home;
        if (home is null || !region.TryFence(home, shard, ++_questions))
            return true;
        var fence = new Fence(_questions, home, shard, HandOffWait.Fence, now.Value);
        _fences[_questions] = (fence, begin);
        _fencesOfShards[shard] = [.. FencesFor(shard), fence];
        region.ReleaseBegin(shard);
        return false;
    }

    /// <remarks>The region always gets it through <see cref="IShardRegion{TMessage, TRegion}.Release"/>.</remarks>
    public bool OnHandOff(string shard, TMessage handOff, MonotonicNanos now)
    {
        _givenUp.Add(shard);
        CheckJustReleased();
        if (!TryHandOff(shard, handOff, isLate: false))
            _handOffs.Add((shard, handOff, now.Value + HandOffWait.Start.Limit()));
        TryReleaseLast(now);
        return false;
    }

    /// <param name="shard">The shard.</param>
    /// <param name="host">The message.</param>
    /// <param name="from">Its sender.</param>
    public bool OnHostShard(string shard, TMessage host, TRegion? from)
    {
        if (MayBeOutdated(shard))
            return false;
        var isFromCoordinator = region.Coordinator?.Equals(from) == true;
        if (!region.IsLeaving || !isFromCoordinator || _givenUp.Contains(shard) || region.HomeOf(shard) is not null)
            return true;

        // The other regions already send here, and HandOff would drop their messages. Akka also starts the shard of a region that
        // leaves if this region itself has asked for the home.
        region.Release(host);
        region.ReleaseOwnHome(shard);
        return false;
    }

    public bool OnShardHome(string shard, TRegion home, TMessage message)
    {
        if (region.Self.Equals(home))
            return !MayBeOutdated(shard);

        // No move ends without this region's acknowledgement. If this one was given up, the region asks again.
        if (FencesFor(shard).Any(fence => fence.Home.Equals(home)))
            return false;
        _givenUp.Remove(shard);
        if (!_begun.Remove(shard))
            return true;

        // The region was wrong about being the owner. With Akka alone, it would have forgotten that by now.
        region.ReleaseBegin(shard);
        region.Release(message);
        return false;
    }

    /// <summary>A message that stops a region if it leaves, and has nothing left to do.</summary>
    /// <param name="message">The message.</param>
    /// <param name="beginsLeave">Whether it begins the graceful shutdown.</param>
    /// <param name="endsShard">Whether it says that a shard has stopped.</param>
    /// <param name="now">The current time.</param>
    public bool OnLast(TMessage message, bool beginsLeave, bool endsShard, MonotonicNanos now)
    {
        // At the end, the answer would wait until the coordinator has stored the move of each shard.
        if (beginsLeave)
            AnnounceLeave();
        if (!(beginsLeave || region.IsLeaving) || HasWork(_endedShards + (endsShard ? 1 : 0)))
            return true;
        if (_last.Count == 0)
            (_farewellSince, _farewellUntil) = (now.Value, now.Value + HandOffWait.Farewell.Limit());
        _endedShards += endsShard ? 1 : 0;
        _last.Add(message);
        AnnounceLeave();
        Continue(now);
        return false;
    }

    /// <summary>Another region has answered a question, so it has the earlier messages.</summary>
    public void OnFenced(long number, MonotonicNanos now)
    {
        _lastFences.Remove(number);
        if (_fences.TryGetValue(number, out var move))
            EndFence(move.Fence, move.Begin);
        Continue(now);
    }

    /// <summary>A coordinator has answered a question.</summary>
    public void OnAnswer(TRegion? from, MonotonicNanos now)
    {
        _coordinator.OnAnswer(from);
        Continue(now);
    }

    /// <summary>The region may have processed the end of a shard.</summary>
    public void OnShardEnded(string shard, MonotonicNanos now)
    {
        CheckStopping(shard);
        Continue(now);
    }

    /// <summary>Ends the waits that are over. Call it only when the region has processed all that was released.</summary>
    /// <remarks>It examines all shards, so it is only for a timer. The methods for messages examine their own shard.</remarks>
    public void Poll(MonotonicNanos now)
    {
        foreach (var (shard, question) in _stopped)
        {
            if (_coordinator.IsAnswered(question))
                _stopped.Remove(shard);
        }
        _justReleased.Clear();
        foreach (var shard in _stopping)
            CheckStopping(shard);
        foreach (var (fence, begin) in _fences.Values.ToArray())
        {
            if (Continues(fence, fence.Since + region.MoveTime, now))
                continue;
            _lastFences.Remove(fence.Number);
            region.OnTimeout(HandOffWait.Fence, fence.Shard, now.Value - fence.Since);
            EndFence(fence, begin);
        }
        _handOffs.RemoveAll(held => TryHandOff(held.Shard, held.HandOff, isLate: now.Value >= held.Until));
        TryReleaseLast(now);
    }

    /// <summary>Ends all waits for good. The region then knows what it would know with Akka alone.</summary>
    public void GiveUp()
    {
        // First, because an owner that believes in its shard after HandOff would start it a second time.
        foreach (var shard in _begun.Union(_handOffs.Select(held => held.Shard)))
            region.ReleaseBegin(shard);
        foreach (var (_, begin) in _fences.Values)
            region.Release(begin);
        foreach (var held in _handOffs)
            region.Release(held.HandOff);
        _last.ForEach(region.Release);
    }

    private void Continue(MonotonicNanos now)
    {
        CheckJustReleased();
        TryReleaseLast(now);
    }

    private void CheckJustReleased()
    {
        foreach (var shard in _justReleased)
            CheckStopping(shard);
        _justReleased.Clear();
    }

    private void CheckStopping(string shard)
    {
        if (!_stopping.Contains(shard) || region.IsStopping(shard))
            return;
        _stopping.Remove(shard);

        // The region has just told the coordinator that the shard has stopped. If it leaves, it only asks when it must, because
        // the answer would be a dead letter.
        _stopped[shard] = region.IsLeaving || _informed is not null ? _coordinator.Next : _coordinator.Ask();
    }

    private void TryReleaseLast(MonotonicNanos now)
    {
        if (_last.Count == 0 || !(HasWork(_endedShards) || SayFarewell(now)))
            return;
        (_endedShards, _isFenced) = (0, false);
        _lastFences.Clear();
        _last.ForEach(region.Release);
        _last.Clear();
    }

    private List<Fence> FencesFor(string shard) => _fencesOfShards.GetValueOrDefault(shard) ?? [];

    private void EndFence(Fence fence, TMessage begin)
    {
        var shard = fence.Shard!;
        var open = FencesFor(shard);
        open.Remove(fence);
        if (open.Count == 0)
            _fencesOfShards.Remove(shard);
        _fences.Remove(fence.Number);
        region.Acknowledge(shard, begin);
    }

    /// <summary>Whether to keep waiting for an answer. The limit begins again with each progress, until Akka's own.</summary>
    private bool Continues(Fence fence, long latest, MonotonicNanos now)
    {
        if (now.Value < fence.Until)
            return true;

        // A full queue may have dropped the question.
        if (now.Value >= latest || !region.MakesProgress(fence.Home, fence.AskedAt)
            || !region.TryFence(fence.Home, fence.Shard, fence.Number))
        {
            return false;
        }
        (fence.AskedAt, fence.Until) = (now.Value, Math.Min(now.Value + fence.Wait.Limit(), latest));
        return true;
    }

    private bool HasWork(int endedShards) => region.Shards > endedShards || (region.HasBuffers && !region.CanRelay);

    /// <returns>Whether the farewell is over.</returns>
    private bool SayFarewell(MonotonicNanos now)
    {
        var mayWait = region.MayDelayEnd();
        if (!_isFenced)
        {
            // Until then, other regions may send here. Their later messages would overtake those that take the relay.
            if (mayWait && now.Value < _farewellUntil && (!_coordinator.IsAnswered(_lastQuestion) || region.KeepsCoordinator))
                return false;
            _isFenced = true;
            region.BeginRelay();

            // The coordinator takes its end for an acknowledgement of all moves.
            foreach (var (fence, _) in _fences.Values)
                _lastFences[fence.Number] = new(fence.Number, fence.Home, fence.Shard, HandOffWait.Farewell, now.Value);
            foreach (var home in region.Homes)
            {
                if (region.TryFence(home, shard: null, ++_questions))
                    _lastFences[_questions] = new(_questions, home, null, HandOffWait.Farewell, now.Value);
            }
        }
        if (mayWait && _lastFences.Values.Any(fence => Continues(fence, region.LatestEnd, now)))
            return false;
        if (_lastFences.Count > 0 || !_coordinator.IsAnswered(_lastQuestion))
            region.OnTimeout(HandOffWait.Farewell, shard: null, now.Value - _farewellSince);
        return true;
    }

    /// <summary>
    /// Whether the coordinator may have named this region as a shard's home before it heard that the shard has stopped.
    /// </summary>
    private bool MayBeOutdated(string shard)
    {
        if (_stopping.Contains(shard))
            return true;
        if (!_stopped.TryGetValue(shard, out var question) || _coordinator.IsAnswered(question))
            return false;

        // The region repeats its request for the home, and the last question may be lost.
        _coordinator.Ask();
        return true;
    }

    private bool TryHandOff(string shard, TMessage handOff, bool isLate)
    {
        var isHome = region.Self.Equals(region.HomeOf(shard));
        if (isHome && region.HasBuffer(shard))
        {
            if (!isLate)
                return false;
            region.OnTimeout(HandOffWait.Start, shard, HandOffWait.Start.Limit());
        }
        if (isHome)
            region.ReleaseBegin(shard);
        _begun.Remove(shard);
        _stopped.Remove(shard);
        _stopping.Add(shard);
        _justReleased.Add(shard);
        region.Release(handOff);
        return true;
    }

    /// <summary>An open question to another region. Its times are in nanoseconds.</summary>
    private sealed record Fence(long Number, TRegion Home, string? Shard, HandOffWait Wait, long Since)
    {
        public long AskedAt { get; set; } = Since;

        public long Until { get; set; } = Since + Wait.Limit();
    }
}
