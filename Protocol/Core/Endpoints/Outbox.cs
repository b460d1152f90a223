namespace ActorUdp.Protocol;

/// <summary>A message that waits.</summary>
/// <param name="Message">The message.</param>
/// <param name="Lane">Its lane.</param>
/// <param name="Since">When it began to wait, in nanoseconds.</param>
/// <param name="Order">Its place among those in all lanes.</param>
internal readonly record struct Waiting<T>(T Message, int Lane, long Since, long Order = 0);

/// <summary>
/// The messages that wait for a peer, and their order. On the connection, each lane keeps its own order. Akka's own remoting has
/// no lanes, so it gets the messages in the order of sending. Pure. Any thread may add messages and inputs. All else belongs to
/// the sender's turn.
/// </summary>
/// <param name="lanes">The number of lanes.</param>
internal abstract class Outbox<T>(int lanes)
{
    // How much one turn moves from a lane, in the unit of SizeOf.
    private const int MaximumMoved = 256 << 10;

    // For how many messages a lane keeps its memory after a backlog.
    private const int MaximumKept = 4_096;

    private readonly InputQueue<(Waiting<T> Entry, Action<MonotonicNanos>? Input)> _arrivals = new();
    private readonly Deque<Waiting<T>>[] _lanes = [.. Enumerable.Range(0, lanes).Select(_ => new Deque<Waiting<T>>())];
    private readonly int[] _pauses = new int[lanes];

    // What new messages must not overtake: the messages and pauses of each lane, and last the inputs. A message counts from
    // before it is added until after it has left.
    private readonly int[] _counts = new int[lanes + 1];
    private long _order;

    /// <summary>The sender that owns it now. Another one takes over if messages outlive a link.</summary>
    public Owner Owner { get; set; } = new();

    /// <summary>Whether messages or inputs wait. Any thread.</summary>
    public bool HasWaiting
    {
        get
        {
            for (var lane = 0; lane <= lanes; lane++)
            {
                if (CountOf(lane) != 0)
                    return true;
            }
            return false;
        }
    }

    /// <summary>Whether it refuses messages and inputs for good. Any thread.</summary>
    public bool IsClosed => _arrivals.IsClosed;

    /// <summary>For how many messages the lanes have memory.</summary>
    public int Capacity => _lanes.Sum(lane => lane.Capacity);

    /// <summary>Whether any lane is paused.</summary>
    protected bool HasPause => _pauses.AsSpan().ContainsAnyExcept(0);

    /// <summary>The first message of each lane that has one, and isn't paused.</summary>
    public IEnumerable<Waiting<T>> Firsts =>
        Owner.Checked(_lanes).Where((lane, index) => lane.Count > 0 && _pauses[index] == 0).Select(lane => lane.Peek());

    /// <summary>How many messages wait in a lane. Any thread.</summary>
    public int CountOf(int lane) => Volatile.Read(ref _counts[lane]);

    /// <summary>Whether a new message would overtake a waiting one. Akka's own remoting has no lanes. Any thread.</summary>
    /// <param name="state">The state of the route, as the sender's turn has published it.</param>
    /// <param name="lane">The lane of the message.</param>
    public virtual bool HasBacklog(RouteState state, int lane) =>
        state == RouteState.AkkaRemote ? HasWaiting : CountOf(lane) != 0;

    /// <summary>How a new message for the address travels. Any thread.</summary>
    /// <inheritdoc cref="HasBacklog" path="/param"/>
    public Way WayOf(RouteState state, int lane) => WayRule.OfNew(state, HasBacklog(state, lane));

    /// <summary>Lets a message wait, unless the outbox is closed. Any thread.</summary>
    public bool TryAdd(in T message, int lane, long now) => TryAdd(new(message, lane, now), input: null);

    /// <summary>
    /// Requests a call in the next turn, unless the outbox is closed. It may change the route, so no message is passed to Akka's
    /// own remoting until then. Any thread.
    /// </summary>
    public bool TryPost(Action<MonotonicNanos> input) => TryAdd(new(default!, lanes, 0), input);

    /// <summary>Runs the inputs, and sorts new messages into their lanes.</summary>
    /// <param name="now">The current time.</param>
    /// <param name="closes">Whether to refuse later messages and inputs.</param>
    /// <returns>When the newest of these messages began to wait; null if there is none.</returns>
    public long? Collect(MonotonicNanos now, bool closes = false)
    {
        Owner.Check();
        long? newest = null;
        _arrivals.Collect(closes);
        while (_arrivals.TryPeek(out var arrival))
        {
            if (arrival.Input is { } input)
            {
                _arrivals.TryTake(out _);
                Run(input, now);
                continue;
            }

            // If an allocation fails, the message stays among the arrivals.
            var lane = _lanes[arrival.Entry.Lane];
            lane.EnsureCapacity(lane.Count + 1);
            OnArrived(arrival.Entry);
            _arrivals.TryTake(out _);
            lane.Enqueue(arrival.Entry with { Order = ++_order });
            newest = arrival.Entry.Since;
        }
        return newest;
    }

    /// <summary>Sends some of the waiting messages on the route's path, if it has one.</summary>
    /// <returns>Whether more of them can be sent at once.</returns>
    public bool Move(RouteState state)
    {
        Owner.Check();
        if (state == RouteState.AkkaRemote)
            return MoveToAkkaRemote();
        var more = false;
        for (var lane = 0; lane < lanes && state.IsConnected(); lane++)
            more |= _lanes[lane].Count > 0 && _pauses[lane] == 0 && MoveLane(lane);
        return more;
    }

    /// <summary>Takes messages out, in the order of sending.</summary>
    public List<Waiting<T>> Remove(Func<Waiting<T>, bool> includes)
    {
        // If the list had to grow, a failure would leave a lane out of order.
        var removed = new List<Waiting<T>>(_lanes.Sum(lane => lane.Count));
        foreach (var lane in Owner.Checked(_lanes))
        {
            for (var left = lane.Count; left > 0; left--)
            {
                var waiting = lane.Dequeue();
                if (includes(waiting))
                    removed.Add(waiting);
                else
                    lane.Enqueue(waiting);
            }
        }
        removed.Sort(static (one, other) => one.Order.CompareTo(other.Order));
        foreach (var lane in removed.CountBy(waiting => waiting.Lane))
            OnLeft(lane.Key, lane.Value);
        return removed;
    }

    /// <summary>Takes messages from the beginning of a lane, until one isn't included.</summary>
    public List<Waiting<T>> RemoveFirst(int lane, Func<Waiting<T>, bool> includes, int maximum)
    {
        var queue = Owner.Checked(_lanes)[lane];
        var removed = new List<Waiting<T>>(Math.Min(maximum, queue.Count));
        while (removed.Count < maximum && queue.Count > 0 && includes(queue.Peek()))
            removed.Add(queue.Dequeue());
        OnLeft(lane, removed.Count);
        return removed;
    }

    /// <summary>Puts messages before all others of a lane.</summary>
    public void AddFirst(int lane, IReadOnlyList<Waiting<T>> first)
    {
        var queue = Owner.Checked(_lanes)[lane];
        queue.EnsureCapacity(queue.Count + first.Count);
        foreach (var waiting in first)
            OnArrived(waiting);
        for (var i = first.Count - 1; i >= 0; i--)
            queue.AddFirst(first[i]);
        Interlocked.Add(ref _counts[lane], first.Count);
    }

    /// <summary>The place of a lane's first message. It is the lowest during a pause, and the highest in an empty lane.</summary>
    public long FirstOrderOf(int lane)
    {
        if (Owner.Checked(_pauses)[lane] > 0)
            return long.MinValue;
        return _lanes[lane].Count > 0 ? _lanes[lane].Peek().Order : long.MaxValue;
    }

    /// <summary>
    /// Lets all messages of a lane wait, because earlier ones are being prepared. <see cref="Resume"/> must follow.
    /// </summary>
    public void Pause(int lane)
    {
        Owner.Checked(_pauses)[lane]++;
        Interlocked.Increment(ref _counts[lane]);
    }

    /// <summary>Ends a pause, and puts messages before all others of the lane.</summary>
    public void Resume(int lane, IReadOnlyList<Waiting<T>> first)
    {
        AddFirst(lane, first);
        _pauses[lane]--;
        Interlocked.Decrement(ref _counts[lane]);
    }

    /// <summary>Closes the outbox if nothing waits.</summary>
    public bool TryClose() => !HasWaiting && Owner.Checked(_arrivals).TryClose();

    /// <summary>
    /// Runs code that takes messages out of a lane, and pauses it until they return. In between, the lane would look empty to
    /// other threads, and their messages would overtake.
    /// </summary>
    public void KeepBacklog(int lane, Action action)
    {
        Interlocked.Increment(ref _counts[lane]);
        try
        {
            action();
        }
        finally
        {
            Interlocked.Decrement(ref _counts[lane]);
        }
    }

    /// <summary>Asks for a turn of the owner. Any thread.</summary>
    protected abstract void Wake();

    /// <summary>An estimate of a message's size in bytes.</summary>
    protected abstract long SizeOf(in T message);

    /// <summary>A message has entered its lane.</summary>
    protected abstract void OnArrived(in Waiting<T> waiting);

    /// <summary>Queues a message on the connection, or reports that it is lost. Returns false if it must wait.</summary>
    protected abstract bool TryQueue(in Waiting<T> waiting);

    /// <summary>Passes a message to Akka's own remoting, or reports that it is lost. Returns false if it must wait.</summary>
    protected abstract bool TrySendOverAkkaRemote(in Waiting<T> waiting);

    private bool TryAdd(in Waiting<T> waiting, Action<MonotonicNanos>? input)
    {
        Interlocked.Increment(ref _counts[waiting.Lane]);
        var isAdded = false;
        var isFirst = false;
        try
        {
            isAdded = _arrivals.TryAdd((waiting, input), out isFirst);
        }
        finally
        {
            if (!isAdded)
                Interlocked.Decrement(ref _counts[waiting.Lane]);
        }
        if (isAdded && isFirst)
            Wake();
        return isAdded;
    }

    private void Run(Action<MonotonicNanos> input, MonotonicNanos now)
    {
        try
        {
            input(now);
        }
        finally
        {
            Interlocked.Decrement(ref _counts[lanes]);
        }
    }

    private bool MoveLane(int lane)
    {
        var (count, size) = (0, 0L);
        try
        {
            for (var queue = _lanes[lane]; size <= MaximumMoved && queue.Count > 0 && TryQueue(queue.Peek()); count++)
                size += SizeOf(queue.Dequeue().Message);
            return size > MaximumMoved;
        }
        finally
        {
            OnLeft(lane, count);
        }
    }

    private bool MoveToAkkaRemote()
    {
        for (long size = 0; size <= MaximumMoved;)
        {
            if (EarliestLane() is not { } lane)
                return false;
            var waiting = lane.Peek();
            if (!TrySendOverAkkaRemote(waiting))
                return false;
            size += SizeOf(lane.Dequeue().Message);
            OnLeft(waiting.Lane, 1);
        }
        return true;
    }

    /// <summary>The lane with the earliest message; null if there is none, or an earlier one may still be prepared.</summary>
    private Deque<Waiting<T>>? EarliestLane()
    {
        Deque<Waiting<T>>? earliest = null;
        foreach (var lane in HasPause ? [] : _lanes)
        {
            if (lane.Count > 0 && (earliest is null || lane.Peek().Order < earliest.Peek().Order))
                earliest = lane;
        }
        return earliest;
    }

    private void OnLeft(int lane, int count)
    {
        Interlocked.Add(ref _counts[lane], -count);
        if (_lanes[lane] is { Capacity: > MaximumKept, Count: <= MaximumKept / 2 } emptied)
            emptied.Resize(MaximumKept);
    }
}
