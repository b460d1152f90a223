using ActorUdp.Protocol;

namespace ActorUdp.Simulation.Network;

/// <summary>
/// One direction of a link. It delays, loses, duplicates, reorders, damages and queues datagrams. The caller passes the time, so
/// the link works in virtual time and with real sockets. The same seed and the same calls give the same result. Not thread-safe.
/// </summary>
/// <typeparam name="T">Data that the link returns with each datagram, such as its source and target.</typeparam>
/// <param name="random">Source of all random decisions. Don't share it with other threads.</param>
internal sealed class Link<T>(Random random)
{
    private const int LongestExtension = 64;

    private readonly PriorityQueue<(byte[] Datagram, T Tag), (long Arrival, long Order)> _underWay = new();
    private readonly LossProcess _loss = new(random);
    private LinkCounters _counters;
    private long _order;
    private long _busyUntil;
    private long _lastArrival;
    private double _spentTokens;
    private long _spentAt;

    /// <summary>Conditions for datagrams that are sent from now on. Datagrams in transit are not affected.</summary>
    public LinkConditions Conditions { get; set; } = LinkConditions.Perfect;

    /// <summary>A filter that returns true for datagrams to drop, in addition to the conditions. Null drops none.</summary>
    public Func<ReadOnlyMemory<byte>, T, bool>? Drops { get; set; }

    /// <summary>Running totals.</summary>
    public LinkCounters Counters => _counters;

    /// <summary>Number of datagrams in transit.</summary>
    public int UnderWay => _underWay.Count;

    /// <summary>Arrival time of the next datagram. Null if none is in transit.</summary>
    public MonotonicNanos? NextArrival => _underWay.TryPeek(out _, out var next) ? new MonotonicNanos(next.Arrival) : null;

    /// <summary>Sends a datagram.</summary>
    /// <param name="datagram">The bytes. The link copies them.</param>
    /// <param name="tag">Returned with the datagram when it arrives.</param>
    /// <param name="now">The current time. It must not go back between calls.</param>
    public void Send(ReadOnlySpan<byte> datagram, T tag, MonotonicNanos now)
    {
        var conditions = Conditions;
        _counters.Offered++;
        _counters.OfferedBytes += datagram.Length;
        if (IsStopped(conditions, datagram, tag, now))
            return;
        if (Occupy(datagram.Length, now) is not { } departure)
        {
            _counters.Overflowed++;
            _counters.OverflowedBytes += datagram.Length;
            return;
        }
        Carry(conditions, datagram.ToArray(), tag, departure);
        if (!Chance(conditions.Duplication))
            return;
        _counters.Duplicated++;
        Carry(conditions, datagram.ToArray(), tag, departure);
    }

    /// <summary>Returns the next datagram that has arrived.</summary>
    /// <param name="now">The current time.</param>
    /// <param name="datagram">The bytes. The caller may keep the array.</param>
    /// <param name="tag">The tag that was passed to <see cref="Send"/>.</param>
    /// <returns>False if no datagram has arrived.</returns>
    public bool TryReceive(MonotonicNanos now, out byte[] datagram, out T tag)
    {
        if (!_underWay.TryPeek(out var first, out var due) || due.Arrival > now.Value)
        {
            datagram = [];
            tag = default!;
            return false;
        }
        _underWay.Dequeue();
        (datagram, tag) = first;
        _counters.Delivered++;
        _counters.DeliveredBytes += datagram.Length;
        return true;
    }

    /// <summary>Passes a packet through the policer and the queue. Other flows use this; their packets aren't counted.</summary>
    /// <returns>When it leaves the bottleneck, in nanoseconds. Null if it is dropped.</returns>
    public long? Occupy(int length, MonotonicNanos now)
    {
        var conditions = Conditions;
        var size = length + conditions.Overhead;
        if (conditions.Policer is { } policer && !TrySpend(policer, policer.CountsPackets ? 1 : size, now.Value))
            return null;
        if (conditions.Bandwidth == 0)
            return now.Value;
        var waiting = Math.Max(0, _busyUntil - now.Value) * (double)conditions.Bandwidth / MonotonicNanos.PerSecond;
        if (waiting + size > conditions.Queue)
            return null;
        return _busyUntil = Math.Max(_busyUntil, now.Value) + size * MonotonicNanos.PerSecond / conditions.Bandwidth;
    }

    /// <summary>Drops all datagrams in transit.</summary>
    public void Clear() => _underWay.Clear();

    private bool IsStopped(LinkConditions conditions, ReadOnlySpan<byte> datagram, T tag, MonotonicNanos now)
    {
        if (conditions.IsCut)
        {
            _counters.CutOff++;
            return true;
        }
        if (datagram.Length > conditions.Mtu)
        {
            _counters.TooLarge++;
            return true;
        }
        if (!_loss.Loses(conditions.Loss, now) && (Drops is not { } drops || !drops(datagram.ToArray(), tag)))
            return false;
        _counters.Lost++;
        _counters.LostBytes += datagram.Length;
        return true;
    }

    private bool TrySpend(Policer policer, int tokens, long now)
    {
        _spentTokens = Math.Max(0, _spentTokens - policer.Rate * (now - _spentAt) / MonotonicNanos.PerSecond);
        _spentAt = now;
        if (_spentTokens + tokens > policer.Bucket)
            return false;
        _spentTokens += tokens;
        return true;
    }

    private void Carry(LinkConditions conditions, byte[] datagram, T tag, long departure)
    {
        var arrival = departure + MonotonicNanos.ToNanos(conditions.Latency)
            + (long)(random.NextDouble() * MonotonicNanos.ToNanos(conditions.Jitter));
        if (conditions.KeepsOrder)
            arrival = Math.Max(arrival, _lastArrival);
        _lastArrival = Math.Max(_lastArrival, arrival);
        if (Chance(conditions.Reordering))
        {
            _counters.Reordered++;
            arrival += MonotonicNanos.ToNanos(conditions.ReorderDelay);
        }
        _underWay.Enqueue((Damage(conditions, datagram), tag), (arrival, _order++));
    }

    private byte[] Damage(LinkConditions conditions, byte[] datagram)
    {
        var flips = datagram.Length > 0 && Chance(conditions.Corruption);
        var truncates = Chance(conditions.Truncation);
        var extends = Chance(conditions.Extension);
        if (flips)
            datagram[random.Next(datagram.Length)] ^= (byte)(1 << random.Next(8));
        if (truncates)
            datagram = datagram[..random.Next(datagram.Length)];
        if (extends)
        {
            var extension = new byte[random.Next(1, LongestExtension)];
            random.NextBytes(extension);
            datagram = [.. datagram, .. extension];
        }
        if (flips || truncates || extends)
            _counters.Damaged++;
        return datagram;
    }

    private bool Chance(double probability) => probability > 0 && random.NextDouble() < probability;
}

/// <summary>Applies a loss model to the datagrams of one link. Not thread-safe.</summary>
internal sealed class LossProcess(Random random)
{
    private bool _isInBurst;
    private int _count;
    private MonotonicNanos _last;

    public bool Loses(LossModel model, MonotonicNanos now)
    {
        var lost = model switch
        {
            LossModel.Independent m => Chance(m.Probability),
            LossModel.GilbertElliott m => LosesInBurst(m),
            LossModel.Periodic m => ++_count % m.K == 0,
            LossModel.Tail m => LosesTail(m, now),
            _ => false,
        };
        _last = now;
        return lost;
    }

    private bool LosesInBurst(LossModel.GilbertElliott model)
    {
        if (Chance(_isInBurst ? model.Leave : model.Enter))
            _isInBurst = !_isInBurst;
        return _isInBurst && Chance(model.LossInBurst);
    }

    private bool LosesTail(LossModel.Tail model, MonotonicNanos now)
    {
        if (now - _last >= model.Pause)
            _count = 0;
        var place = _count++ % model.Flight;
        return place >= model.Flight / 2;
    }

    private bool Chance(double probability) => probability > 0 && random.NextDouble() < probability;
}
