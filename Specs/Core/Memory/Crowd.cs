using ActorUdp.Protocol;
using ActorUdp.Specs.Core.Support;

namespace ActorUdp.Specs.Core.Memory;

/// <summary>Connections to one listener, which share its budget. They have one clock, and lose no datagram.</summary>
internal sealed class Crowd
{
    private static readonly TimeSpan _step = TimeSpan.FromMilliseconds(5);

    public Crowd(MemoryBudget listener, int dialers)
    {
        var settings = ProtocolSettings.Default with { OrdinaryLanes = 16, DatagramSize = 32_000 };
        for (var i = 0ul; i < (ulong)dialers; i++)
        {
            var id = i;
            var dialer = new OutboundConnection(settings, new(100 + i, "c", "dialer", ""), () => 500 + id, 1, default);
            Links.Add(new Wired(settings with { Memory = listener }, outbound: dialer).Connected());
        }
    }

    public List<Wired> Links { get; } = [];

    /// <summary>The dialers that neither send nor receive.</summary>
    public HashSet<Wired> Paused { get; } = [];

    /// <summary>The connections that the listener has ended because of such a pause.</summary>
    public List<Wired> Stalled { get; } = [];

    public List<(Wired Link, int Lane, byte[] Message)> Arrived { get; } = [];

    /// <summary>The most memory that all connections of the listener have had together.</summary>
    public long MostHeld { get; private set; }

    /// <summary>Lets time pass until a condition holds.</summary>
    /// <returns>Whether it does within that time.</returns>
    public bool RunUntil(Func<bool> condition, int seconds = 60)
    {
        for (var left = TimeSpan.FromSeconds(seconds); left > TimeSpan.Zero && !condition(); left -= _step)
            Links.ForEach(Step);
        return condition();
    }

    private void Step(Wired link)
    {
        link.Pass(_step);
        var inbound = link.Inbound!;
        if (!Paused.Contains(link))
        {
            link.Outbound.OnTimeout(link.Now);
            link.Sent().ForEach(datagram => Survive(() => link.Arrive(datagram)));
        }
        MostHeld = Math.Max(MostHeld, Links.Except(Stalled).Sum(other => other.Inbound!.BytesHeld));
        Survive(() =>
        {
            while (inbound.PollMessage(out var message))
                Arrived.Add((link, message.Lane, message.Payload.ToArray()));
        });
        inbound.OnTimeout(link.Now);
        while (inbound.PollEvent(out var happened))
        {
            if (happened.Kind != InboundEventKind.Stalled)
                continue;
            Stalled.Add(link);
            inbound.Memory.Close();
        }
        foreach (var answer in link.Answers().Where(_ => !Paused.Contains(link)))
            link.Outbound.OnDatagram(new(answer, link.Now));
    }

    private static void Survive(Action turn)
    {
        try
        {
            turn();
        }
        catch (InsufficientMemoryException)
        {
            // A receiver actor restarts with the same connection.
        }
    }
}
