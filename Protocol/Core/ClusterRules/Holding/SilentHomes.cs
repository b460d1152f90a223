namespace ActorUdp.Protocol;

/// <summary>A message that a region or proxy has not sent.</summary>
/// <param name="Message">The message with its sender.</param>
/// <param name="Shard">Its shard.</param>
/// <param name="Home">Where it would have gone.</param>
/// <param name="Size">What it counts towards the limit of memory, in bytes.</param>
internal readonly record struct HeldMessage<TMessage, THome>(TMessage Message, string Shard, THome Home, long Size);

/// <summary>What limits the holding of messages.</summary>
internal enum HoldingLimit
{
    Time,

    /// <summary>Akka's <c>buffer-size</c>.</summary>
    Buffer,

    Memory,
}

/// <summary>A shard region or a proxy, as its <see cref="SilentHomes{TMessage, THome}"/> sees it.</summary>
/// <typeparam name="TMessage">A message with its sender.</typeparam>
/// <typeparam name="THome">A reference to a region or a singleton.</typeparam>
internal interface IHoldingActor<TMessage, THome>
    where THome : class
{
    /// <summary>Whether messages also wait while their shard has no home. Otherwise, its own buffer gets them.</summary>
    bool WaitsForNextHome { get; }

    /// <summary>Where it sends the messages for a shard; null if it doesn't know.</summary>
    THome? HomeOf(string shard);

    /// <summary>Whether the process of a home doesn't respond to the transport.</summary>
    bool IsSilent(THome home);

    /// <summary>Sends a question that only the home itself can answer.</summary>
    void Ask(THome home);

    /// <summary>The memory of a message, in bytes.</summary>
    long SizeOf(TMessage message);

    /// <summary>Lets it process messages again, before all that are still in its mailbox.</summary>
    /// <param name="messages">The messages, in order.</param>
    void Release(List<HeldMessage<TMessage, THome>> messages);

    /// <summary>There is no room for a message any more. It must go where it would have gone without being held.</summary>
    void PassOn(HeldMessage<TMessage, THome> oldest);

    /// <summary>The messages for a home have reached a limit. That is reported once for each silence and limit.</summary>
    void OnLimit(THome home, HoldingLimit limit);
}

/// <summary>The memory of the messages that all regions and proxies of a node hold. Thread-safe.</summary>
/// <param name="limit">In bytes.</param>
internal sealed class HeldMemory(long limit)
{
    private long _bytes;

    public long Limit => limit;

    public bool IsExceeded => Volatile.Read(ref _bytes) > limit;

    public void Add(long bytes) => Interlocked.Add(ref _bytes, bytes);
}

/// <summary>
/// Decides which messages a region or proxy holds instead of sending them, and until when. A message waits while its home is in
/// doubt: from the silence of that process, until the home answers. If there is no room, the oldest message stops waiting. So it
/// never displaces a later one, which Akka alone might have delivered. Pure. Nanoseconds.
/// </summary>
/// <param name="actor">The region or proxy. A singleton counts as one shard.</param>
/// <param name="longest">For how long messages may wait for one home.</param>
/// <param name="most">How many messages may wait in all.</param>
/// <param name="memory">Limits their size.</param>
internal sealed class SilentHomes<TMessage, THome>(
    IHoldingActor<TMessage, THome> actor, long longest, int most, HeldMemory memory)
    where THome : class
{
    // A closed port refuses a question, so it is repeated.
    private const long LongestPause = MonotonicNanos.PerSecond;

    // A held message causes one sooner. If it had been sent, it would have found the end of an outage, too.
    private const long ShortestPause = LongestPause / 20;

    private readonly Dictionary<THome, Silence> _silences = [];

    // The shards whose messages wait.
    private readonly Dictionary<string, THome> _homes = [];
    private Queue<HeldMessage<TMessage, THome>> _held = new();

    /// <summary>Whether <see cref="Poll"/> must be called again soon, and after each change of a home.</summary>
    public bool IsActive => _silences.Count + _homes.Count > 0;

    /// <summary>How many messages wait. Any thread may read it.</summary>
    public int Count => _held.Count;

    /// <summary>The actor is about to send a message. Returns whether it waits instead.</summary>
    public bool TryHold(string shard, THome home, TMessage message, long now)
    {
        if (!_homes.ContainsKey(shard))
        {
            if (!IsInDoubt(home, now))
                return false;
            _homes[shard] = home;
        }
        Add(shard, message, actor.SizeOf(message), now);
        return true;
    }

    /// <summary>
    /// The actor is about to put a message into its own buffer. Returns whether it waits behind earlier ones of its shard
    /// instead. It has the size 0, because Akka alone would keep it, too.
    /// </summary>
    public bool TryAppend(string shard, TMessage message, long now)
    {
        if (!_homes.ContainsKey(shard))
            return false;
        Add(shard, message, size: 0, now);
        return true;
    }

    /// <summary>A home has answered. Call <see cref="Poll"/> next.</summary>
    public void OnAnswer(THome home) => _silences.Remove(home);

    /// <summary>Passes the oldest messages on until the others fit. Call it between any two messages of the actor.</summary>
    public void Trim()
    {
        while (_held.TryPeek(out var oldest) && ExceededLimit(oldest) is { } limit)
        {
            _held.Dequeue();
            memory.Add(-oldest.Size);
            Report(oldest.Home, limit);
            actor.PassOn(oldest);
        }
    }

    /// <summary>Releases the messages that no longer wait. Call it only between two messages of the actor.</summary>
    public void Poll(long now)
    {
        foreach (var (home, silence) in _silences)
        {
            if (now - silence.Since >= longest)
                Report(home, HoldingLimit.Time);
        }
        var shards = _homes.Count;
        foreach (var (shard, home) in _homes)
        {
            if (Waits(shard, home))
                AskAgain(shard, LongestPause, now);
            else
                _homes.Remove(shard);
        }
        if (_homes.Count < shards)
            ReleaseOthers();

        // A doubt that is given up stays, or the same silence would begin another one.
        foreach (var (home, silence) in _silences)
        {
            var isNeeded = silence.IsGivenUp ? actor.IsSilent(home) : _homes.ContainsValue(home);
            if (!isNeeded)
                _silences.Remove(home);
        }
    }

    /// <summary>Releases all messages, because the actor or its node is about to stop.</summary>
    public void ReleaseAll()
    {
        _homes.Clear();
        _silences.Clear();
        ReleaseOthers();
    }

    /// <summary>Whether messages for a home must wait. Its silence begins a doubt.</summary>
    private bool IsInDoubt(THome home, long now)
    {
        if (_silences.TryGetValue(home, out var silence))
            return !silence.IsGivenUp;
        if (most == 0 || !actor.IsSilent(home))
            return false;
        _silences[home] = new(now);
        actor.Ask(home);
        return true;
    }

    private void Add(string shard, TMessage message, long size, long now)
    {
        _held.Enqueue(new(message, shard, _homes[shard], size));
        memory.Add(size);
        AskAgain(shard, ShortestPause, now);
    }

    private HoldingLimit? ExceededLimit(in HeldMessage<TMessage, THome> oldest)
    {
        if (_held.Count > most)
            return HoldingLimit.Buffer;
        return oldest.Size > 0 && memory.IsExceeded ? HoldingLimit.Memory : null;
    }

    private bool Waits(string shard, THome home)
    {
        if (_silences.GetValueOrDefault(home) is not { IsGivenUp: false })
            return false;
        return actor.HomeOf(shard) is { } current ? current.Equals(home) : actor.WaitsForNextHome;
    }

    private void Report(THome home, HoldingLimit limit)
    {
        if (_silences.TryGetValue(home, out var silence) && silence.Reached.Add(limit))
            actor.OnLimit(home, limit);
    }

    /// <summary>Releases the messages of the shards that no longer wait.</summary>
    private void ReleaseOthers()
    {
        var waits = _held.ToLookup(held => _homes.ContainsKey(held.Shard));
        _held = new(waits[true]);
        memory.Add(-waits[false].Sum(held => held.Size));
        actor.Release([.. waits[false]]);
    }

    private void AskAgain(string shard, long pause, long now)
    {
        var home = _homes[shard];
        if (!_silences.TryGetValue(home, out var silence) || now - silence.AskedAt < pause || !home.Equals(actor.HomeOf(shard)))
            return;
        silence.AskedAt = now;
        actor.Ask(home);
    }

    private sealed class Silence(long since)
    {
        public long Since { get; } = since;

        public long AskedAt { get; set; } = since;

        public HashSet<HoldingLimit> Reached { get; } = [];

        public bool IsGivenUp => Reached.Contains(HoldingLimit.Time);
    }
}
