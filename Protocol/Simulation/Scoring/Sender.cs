using static ActorUdp.Simulation.Scoring.SharedPath;

namespace ActorUdp.Simulation.Scoring;

/// <summary>Both ends of a connection of ActorUdp or TCP. It carries large messages, and perhaps small requests.</summary>
internal abstract class Sender(SharedPath path) : Flow
{
    public const int Large = 65_536;
    protected const int Small = 300;

    /// <summary>When the requests that haven't arrived were sent.</summary>
    public Queue<long> Asked { get; } = new();

    /// <summary>How long each request took to arrive.</summary>
    public List<long> Latencies { get; } = [];

    /// <summary>The number of large messages to send.</summary>
    public long Wanted { get; set; } = long.MaxValue;

    public long Arrived { get; set; }

    /// <summary>The bytes of the packets that have arrived, also if their message is incomplete.</summary>
    public abstract long Received { get; }

    /// <summary>The time between two requests.</summary>
    public long AskInterval { get; set; } = Ms(2);

    protected SharedPath Path => path;

    /// <summary>The large messages that the connection has accepted.</summary>
    protected long Accepted { get; set; }

    /// <summary>Adds no more large messages to those that the connection has accepted.</summary>
    public void Rest() => Wanted = Accepted;

    public void Add(int messages)
    {
        Wanted += messages;
        Wake();
    }

    /// <summary>Sends a request now, and after each <see cref="AskInterval"/>.</summary>
    public void Ask()
    {
        if (TrySendRequest())
            Asked.Enqueue(path.Now);
        path.Clock.At(path.Now + AskInterval, Ask);
    }

    protected abstract void Wake();

    protected abstract bool TrySendRequest();
}
