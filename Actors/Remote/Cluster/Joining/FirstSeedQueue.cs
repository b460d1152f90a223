using ActorUdp.Protocol;
using Akka.Cluster;
using Akka.Dispatch.MessageQueues;

namespace ActorUdp.Remote;

/// <summary>
/// The mailbox of the actor with which the first seed node joins. While the connection with another seed node is refused, it
/// withholds the messages that would start a new cluster, and asks the seed nodes in the actor's place. An invitation to join
/// always passes. It decides on the actor's thread.
/// </summary>
internal sealed class FirstSeedQueue(UdpRemoting remoting, SeedCheck seeds, IActorRef actor) : IMessageQueue
{
    // Two of Akka's ticks: one to ask a seed node, and one for its answer.
    private const long TwoTicks = 2 * MonotonicNanos.PerSecond;
    private const long WarningInterval = 60 * MonotonicNanos.PerSecond;

    private readonly UnboundedMessageQueue _queue = new();
    private long _tickAt = remoting.Core.Clock.Now.Value;
    private long? _warnAt;
    private bool _hasWaitedForTcp;

    // How much longer ticks are withheld. It outlasts a refusal, so that a seed node that accepts this one has time to answer.
    private long _remaining;

    public bool HasMessages => _queue.HasMessages;

    public int Count => _queue.Count;

    public void Enqueue(IActorRef receiver, Envelope envelope) => _queue.Enqueue(receiver, envelope);

    public void CleanUp(IActorRef owner, IMessageQueue deadletters) => _queue.CleanUp(owner, deadletters);

    public bool TryDequeue(out Envelope envelope)
    {
        while (_queue.TryDequeue(out envelope))
        {
            var message = envelope.Message;
            if (JoinInternals.IsTick(message) ? !TakesTick() : !JoinInternals.IsNack(message) || seeds.Refusals is [])
                return true;
        }
        return false;
    }

    private bool TakesTick()
    {
        var now = remoting.Core.Clock.Now.Value;
        _warnAt ??= now + MonotonicNanos.ToNanos(Cluster.Get(remoting.System).Settings.SeedNodeTimeout);

        // A pause of this process doesn't show that a seed node has stopped answering.
        (_remaining, _tickAt) = (_remaining - Math.Min(now - _tickAt, TwoTicks), now);
        if (seeds.IsUndecided)
            _remaining = Math.Max(_remaining, TwoTicks);

        // Akka may need its connection-timeout to fail. Only once, because a proxy also accepts connections for a stopped node.
        if (!_hasWaitedForTcp && now + TwoTicks >= _warnAt && seeds.IsUndecidedOverTcp)
            (_remaining, _hasWaitedForTcp) = (Math.Max(_remaining, remoting.Patience.Answer + remoting.Patience.Gate), true);
        foreach (var refused in seeds.Refusals)
            _remaining = Math.Max(_remaining, refused.Until - now);
        if (_remaining <= 0)
            return false;
        foreach (var seed in seeds.Others)
            remoting.System.ActorSelection(actor.Path.Parent.ToStringWithAddress(seed)).Tell(JoinInternals.InitJoin(), actor);
        if (now >= _warnAt && seeds.Problem is { } problem)
        {
            _warnAt = now + WarningInterval;
            remoting.Log.Warning(
                "This node doesn't start a new cluster, because another seed node answers, but the connection is refused: "
                    + "{Cause}. It tries again until it is accepted, or that node stops answering. To start a separate cluster, "
                    + "list only this node in akka.cluster.seed-nodes, or call Cluster.Join with its own address.",
                problem);
        }
        return true;
    }
}
