namespace ActorUdp.Protocol;

/// <summary>A shard region or a proxy, as its <see cref="SilentHomes{TMessage, THome}"/> sees it.</summary>
/// <typeparam name="TMessage">A message with its sender.</typeparam>
/// <typeparam name="THome">A reference to a region or a singleton.</typeparam>
internal interface IHoldingActor<TMessage, THome>
    where THome : class
{
    /// <summary>Whether its own buffer is too small for messages without a home.</summary>
    bool WaitsForNextHome { get; }

    /// <summary>Where it sends the messages for a shard; null if it doesn't know.</summary>
    THome? HomeOf(string shard);

    /// <summary>Whether the process of a home doesn't respond to the transport.</summary>
    bool IsSilent(THome home);

    /// <summary>Sends a question that only the home itself can answer.</summary>
    void Ask(THome home);

    /// <summary>Lets it process messages again, before all that are still in its mailbox.</summary>
    /// <param name="messages">The messages of one shard, in order.</param>
    /// <param name="home">Where they would have gone.</param>
    void Release(List<TMessage> messages, THome home);

    /// <summary>The messages for a home have reached a limit, and are no longer held.</summary>
    void OnLimit(THome home, int count);
}

/// <summary>
/// Decides which messages a region or proxy holds instead of sending them, and until when. A message waits while its home is in
/// doubt: from the silence of that process, until the home answers. Pure. Nanoseconds.
/// </summary>
/// <param name="actor">The region or proxy. A singleton counts as one shard.</param>
/// <param name="longest">For how long messages may wait for one home.</param>
/// <param name="most">How many messages may wait in all.</param>
internal sealed class SilentHomes<TMessage, THome>(IHoldingActor<TMessage, THome> actor, long longest, int most)
    where THome : class
{
    // A closed port refuses a question, so it is repeated.
    private const long LongestPause = MonotonicNanos.PerSecond;

    // A held message causes one sooner. If it had been sent, it would have found the end of an outage, too.
    private const long ShortestPause = LongestPause / 20;

    private readonly Dictionary<THome, Doubt> _doubts = [];
    private readonly Dictionary<string, (THome Home, List<TMessage> Messages)> _shards = [];

    /// <summary>Whether <see cref="Poll"/> must be called again soon, and after each change of a home.</summary>
    public bool IsActive => _doubts.Count + _shards.Count > 0;

    /// <summary>How many messages wait.</summary>
    public int Count { get; private set; }

    /// <summary>Whether <see cref="Poll"/> must be called before the next message.</summary>
    public bool IsFull => Count >= most;

    /// <summary>The actor is about to send a message. Returns whether it waits instead.</summary>
    public bool TryHold(string shard, THome home, TMessage message, long now)
    {
        if (TryAppend(shard, message, now))
            return true;
        if (!_doubts.TryGetValue(home, out var doubt))
        {
            if (!actor.IsSilent(home))
                return false;
            _doubts[home] = doubt = new(now);
            actor.Ask(home);
        }
        if (doubt.IsGivenUp)
            return false;
        _shards[shard] = (home, []);
        return TryAppend(shard, message, now);
    }

    /// <summary>Returns whether a message waits behind earlier ones of its shard.</summary>
    public bool TryAppend(string shard, TMessage message, long now)
    {
        if (!_shards.TryGetValue(shard, out var held))
            return false;
        held.Messages.Add(message);
        Count++;
        AskAgain(shard, ShortestPause, now);
        return true;
    }

    /// <summary>A home has answered. Call <see cref="Poll"/> next.</summary>
    public void OnAnswer(THome home) => _doubts.Remove(home);

    /// <summary>Releases the messages that no longer wait. Call it only between two messages of the actor.</summary>
    public void Poll(long now)
    {
        foreach (var (home, doubt) in _doubts)
        {
            if (now - doubt.Since >= longest)
                GiveUp(home);
        }
        if (IsFull && _doubts.Count > 0)
            GiveUp(_doubts.Keys.MaxBy(CountFor)!);
        foreach (var (shard, (home, _)) in _shards)
        {
            if (!Waits(shard, home))
                Release(shard);
            else
                AskAgain(shard, LongestPause, now);
        }

        // A doubt that is given up stays, or the same silence would begin another one.
        foreach (var (home, doubt) in _doubts)
        {
            if (doubt.IsGivenUp ? !actor.IsSilent(home) : CountFor(home) == 0)
                _doubts.Remove(home);
        }
    }

    /// <summary>Releases all messages, because the actor or its node is about to stop.</summary>
    public void ReleaseAll()
    {
        foreach (var shard in _shards.Keys)
            Release(shard);
        _doubts.Clear();
    }

    private int CountFor(THome home) => _shards.Values.Where(held => held.Home.Equals(home)).Sum(held => held.Messages.Count);

    private bool Waits(string shard, THome home)
    {
        if (_doubts.GetValueOrDefault(home) is not { IsGivenUp: false })
            return false;
        return actor.HomeOf(shard) is { } current ? current.Equals(home) : actor.WaitsForNextHome;
    }

    private void GiveUp(THome home)
    {
        if (!_doubts[home].IsGivenUp)
            actor.OnLimit(home, CountFor(home));
        _doubts[home].IsGivenUp = true;
    }

    private void Release(string shard)
    {
        _shards.Remove(shard, out var held);
        Count -= held.Messages.Count;
        actor.Release(held.Messages, held.Home);
    }

    private void AskAgain(string shard, long pause, long now)
    {
        var home = _shards[shard].Home;
        if (!_doubts.TryGetValue(home, out var doubt) || now - doubt.AskedAt < pause || !home.Equals(actor.HomeOf(shard)))
            return;
        doubt.AskedAt = now;
        actor.Ask(home);
    }

    private sealed class Doubt(long since)
    {
        public long Since { get; } = since;

        public long AskedAt { get; set; } = since;

        public bool IsGivenUp { get; set; }
    }
}
