using ActorUdp.Protocol;
using Akka.Cluster;
using Akka.Dispatch.MessageQueues;

namespace ActorUdp.Remote.Joining;

/// <summary>
/// The mailbox of the actor with which the first seed node joins. While the <see cref="SeedRule"/> holds, it withholds the
/// ticks that would start a new cluster. It then asks the seed nodes in the actor's place. All answers pass. It decides on the
/// actor's thread.
/// </summary>
internal sealed class FirstSeedQueue(LocalNode local, SeedCheck check, WatchedSeed[] seeds, IActorRef actor) : IMessageQueue
{
    private const long WarningInterval = 60 * MonotonicNanos.PerSecond;

    private readonly UnboundedMessageQueue _queue = new();
    private long? _deadline;
    private long _warnedAt = long.MinValue / 2;
    private bool _hasPassedTick;
    private bool _isBypassed;

    public bool HasMessages => _queue.HasMessages;

    public int Count => _queue.Count;

    private long Now => local.Clock.Now.Value;

    public void Enqueue(IActorRef receiver, Envelope envelope) => _queue.Enqueue(receiver, envelope);

    public void CleanUp(IActorRef owner, IMessageQueue deadletters)
    {
        _queue.CleanUp(owner, deadletters);
        if (!check.TryEnd(seeds) || !_hasPassedTick || Now + JoinInternals.TickInterval < _deadline)
            return;
        foreach (var seed in seeds.Where(seed => seed.IsOnlyOpen))
        {
            local.Log.Warning(
                "This node no longer waits for the seed node {Node}. Its TCP port has accepted connections, but no node has "
                    + "answered there. If a cluster runs there, this node starts a second one. "
                    + "Check that both use TLS or neither.",
                seed.Address);
        }
    }

    public bool TryDequeue(out Envelope envelope)
    {
        while (_queue.TryDequeue(out envelope))
        {
            try
            {
                if (_isBypassed || Passes(envelope))
                    return true;
            }
            catch (Exception fault)
            {
                // No supervisor would see it, so it would end the process.
                _isBypassed = true;
                local.Checks.OnFault("The check of seed nodes", actor.Path, fault);
                return true;
            }
        }
        return false;
    }

    private bool Passes(in Envelope envelope)
    {
        if (JoinInternals.IsNack(envelope.Message) && AkkaAddresses.TryToPeer(envelope.Sender.Path.Address, out var name))
            Array.Find(seeds, seed => seed.Name == name)?.OnAnswered();
        var isTick = JoinInternals.IsTick(envelope.Message);
        _hasPassedTick = isTick && !TakesTick();
        return !isTick || _hasPassedTick;
    }

    private bool TakesTick()
    {
        var timeout = MonotonicNanos.ToNanos(Cluster.Get(local.System).Settings.SeedNodeTimeout);
        _deadline ??= Now + timeout;
        if (seeds.Where(seed => seed.Holds(timeout)).ToArray() is [])
            return false;
        foreach (var seed in check.Others)
            local.System.ActorSelection(actor.Path.Parent.ToStringWithAddress(seed)).Tell(JoinInternals.InitJoin(), actor);
        check.IsOverdue = Now >= _deadline;
        if (check.IsOverdue && Now - _warnedAt >= WarningInterval && check.Problem is { } problem)
        {
            _warnedAt = Now;
            local.Log.Warning(
                "This node doesn't start a new cluster, because another seed node runs, "
                    + "but hasn't said whether it can be joined: {Cause}. It tries again until that node answers, "
                    + "or has stopped. To start a separate cluster, list only this node in akka.cluster.seed-nodes, "
                    + "or call Cluster.Join with its own address.",
                problem);
        }
        return true;
    }
}
