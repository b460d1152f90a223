using ActorUdp.Simulation.Time;

namespace ActorUdp.Simulation.Network;

/// <summary>A link in virtual time. It calls a delegate when a datagram arrives. Not thread-safe.</summary>
/// <typeparam name="T">Data that is passed on with each datagram, such as its source and target.</typeparam>
internal sealed class VirtualLink<T>
{
    private readonly VirtualClock _clock;
    private readonly Link<T> _link;
    private readonly Action<byte[], T> _deliver;
    private readonly Action _arrive;
    private long _nextArrival = long.MaxValue;

    /// <summary>Creates a perfect link.</summary>
    /// <param name="clock">The virtual clock.</param>
    /// <param name="random">Source of all random decisions.</param>
    /// <param name="deliver">Called for each datagram that arrives, with its tag.</param>
    public VirtualLink(VirtualClock clock, Random random, Action<byte[], T> deliver)
    {
        ArgumentNullException.ThrowIfNull(clock);
        ArgumentNullException.ThrowIfNull(random);
        ArgumentNullException.ThrowIfNull(deliver);
        _clock = clock;
        _link = new Link<T>(random);
        _deliver = deliver;
        _arrive = Arrive;
    }

    /// <summary>Conditions for datagrams that are sent from now on.</summary>
    public LinkConditions Conditions
    {
        get => _link.Conditions;
        set => _link.Conditions = value;
    }

    /// <summary>A filter that returns true for datagrams to drop, in addition to the conditions. Null drops none.</summary>
    public Func<ReadOnlyMemory<byte>, T, bool>? Drops
    {
        get => _link.Drops;
        set => _link.Drops = value;
    }

    /// <summary>Running totals.</summary>
    public LinkCounters Counters => _link.Counters;

    /// <summary>Sends a datagram.</summary>
    /// <param name="datagram">The bytes. The link copies them.</param>
    /// <param name="tag">Passed on with the datagram when it arrives.</param>
    public void Send(ReadOnlySpan<byte> datagram, T tag)
    {
        _link.Send(datagram, tag, _clock.Now);
        Schedule();
    }

    /// <summary>Passes a packet of another flow through the bottleneck.</summary>
    /// <returns>When it leaves, in nanoseconds. Null if it is dropped.</returns>
    public long? Occupy(int length) => _link.Occupy(length, _clock.Now);

    private void Schedule()
    {
        if (_link.NextArrival is not { } next || next.Value >= _nextArrival)
            return;
        _nextArrival = next.Value;
        _clock.At(_nextArrival, _arrive);
    }

    private void Arrive()
    {
        // Ignore the event of a datagram if an earlier one has been scheduled since.
        if (_clock.NowNanos < _nextArrival)
            return;
        _nextArrival = long.MaxValue;
        while (_link.TryReceive(_clock.Now, out var datagram, out var tag))
            _deliver(datagram, tag);
        Schedule();
    }
}
