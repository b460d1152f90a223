using ActorUdp.Simulation.Network;
using ActorUdp.Simulation.Time;

namespace ActorUdp.Simulation.Scoring;

/// <summary>One path: random loss, a policer, a queue, a link, a delay. Bytes and nanoseconds.</summary>
internal sealed class SharedPath
{
    private readonly Stack<Packet> _pool = new();
    private readonly LossProcess _loss;
    private readonly LossProcess _answerLoss;
    private readonly Bottleneck _there;
    private readonly Bottleneck _back;
    private readonly long[] _last = new long[2];

    public SharedPath(int seed)
    {
        Random = new(seed);
        _loss = new(Random);
        _answerLoss = new(Random);
        _there = new(this);
        _back = new(this);
    }

    public VirtualClock Clock { get; } = new();

    public Random Random { get; }

    public List<Flow> Flows { get; } = [];

    public Host Receiver { get; set; } = new();

    /// <summary>The link's bytes per second.</summary>
    public double Rate { get; set; }

    public double Queue { get; set; }

    public Discipline Discipline { get; set; }

    public Policer? Policer { get; set; }

    public LossModel Loss { get; set; } = LossModel.None;

    public long Rtt { get; set; }

    public long Jitter { get; set; }

    /// <summary>Larger datagrams vanish without a message.</summary>
    public int LargestDatagram { get; set; } = Packet.Largest;

    /// <summary>The share of datagrams that are late by <see cref="ReorderDelay"/>.</summary>
    public double Reordering { get; set; }

    public long ReorderDelay { get; set; }

    /// <summary>Unless it is 0, acknowledgements only arrive at multiples of this time.</summary>
    public long AckPeriod { get; set; }

    /// <summary>Unless it is 0, timers only fire at multiples of this time.</summary>
    public long Tick { get; set; }

    /// <summary>The idle time that the link makes up for, as Linux's tbf does.</summary>
    public long ShaperBurst { get; set; }

    public long Now => Clock.NowNanos;

    /// <summary>Whether the way back has a policer and a queue, too.</summary>
    public bool IsTwoWay { get; set; }

    /// <summary>The round trip of a handshake that ends now.</summary>
    public long HandshakeRtt => Rtt + _there.Delay + _back.Delay + Jitter / 2 + 100_000;

    /// <summary>The bytes per second of full packets that the path carries.</summary>
    public double Capacity => Policer is { } policer ? policer.Rate * (policer.CountsPackets ? Packet.FullSize : 1) : Rate;

    public static long Ms(double ms) => (long)(ms * 1e6);

    public void Run(double seconds) => Clock.Run(TimeSpan.FromSeconds(seconds));

    public Packet Rent(Flow flow)
    {
        var packet = _pool.Count > 0 ? _pool.Pop() : new();
        (packet.Flow, packet.IsAnswer, packet.IsMarked, packet.SentAt) = (flow, false, false, Now);
        return packet;
    }

    public void Free(Packet packet) => _pool.Push(packet);

    public void Drop(Packet packet)
    {
        packet.Flow.Dropped += packet.IsAnswer ? 0 : 1;
        Free(packet);
    }

    public void Send(Packet packet)
    {
        packet.Flow.Offered++;
        var isTooLarge = packet.Length > LargestDatagram && packet.Flow is ConnectionFlow;
        if (_loss.Loses(Loss, Clock.Now) || isTooLarge)
            Free(packet);
        else
            Enter(packet);
    }

    public void Answer(Packet packet)
    {
        packet.IsAnswer = true;
        if (_answerLoss.Loses(Loss, Clock.Now))
            Free(packet);
        else
            Enter(packet);
    }

    /// <summary>Delivers a packet that leaves the link at this time.</summary>
    public void Carry(Packet packet, long leavesAt)
    {
        var at = Math.Max(Now, leavesAt) + Rtt / 2;
        if (Jitter > 0)
            at += (long)(Random.NextDouble() * Jitter / 2);
        if (packet.IsAnswer && AckPeriod > 0)
            at += AckPeriod - at % AckPeriod;
        var direction = packet.GoesBack ? 1 : 0;
        at = _last[direction] = Math.Max(at, _last[direction]);
        if (Reordering > 0 && packet.Flow is ConnectionFlow && Random.NextDouble() < Reordering)
            at += ReorderDelay;
        Clock.At(at, packet.Arrive);
    }

    private void Enter(Packet packet)
    {
        if (!packet.GoesBack)
            _there.Take(packet);
        else if (IsTwoWay)
            _back.Take(packet);
        else
            Carry(packet, Now);
    }
}
