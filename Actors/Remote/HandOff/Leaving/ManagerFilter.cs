using ActorUdp.Protocol;

namespace ActorUdp.Remote.HandOff;

/// <summary>
/// Keeps the next node's request from a singleton's manager until the <see cref="HandOver"/> is over. To that node, it is a
/// singleton that takes a moment to stop. Later messages wait behind the request, so the manager sees the same order as without
/// it.
/// </summary>
internal sealed class ManagerFilter(
    Filters filters, IActorRef manager, Leave<IActorRef> leave, Membership members, Neighbours neighbours, LossReports reports)
    : MailboxFilter(filters, manager)
{
    private readonly ActorTrees<IActorRef> _trees = ActorInternals.Watch();
    private readonly Intakes _intakes = new(reports, mayPause: true);
    private IEnumerable<Address> _silent = [];
    private HandOver? _handOver;

    protected override bool IsWaiting => Held.Count > 0;

    private IEnumerable<IActorRef> Singleton => Cell.GetChildren().Where(HandOffInternals.IsSingleton);

    // Other leavers may be unreachable because they have ended. Any other unreachable member may mean that this node is cut off.
    private bool MayWait => members is { LeavesInOrder: true, IsStuck: false } && leave.Budget.AllowsHandOver(Now.Value);

    protected override bool Passes(in Envelope envelope)
    {
        if (!IsWaiting && !TryBegin(envelope))
            return true;
        Hold(envelope);
        return false;
    }

    protected override void Poll()
    {
        if (!IsWaiting)
            return;
        var now = Now.Value;
        var silent = _silent.FirstOrDefault();
        if (MayWait && !_handOver!.IsOver(isConfirmed: silent is null, _trees.Look(Singleton, now), now))
        {
            foreach (var singleton in Singleton)
                _intakes.Limit(singleton, _handOver.End, now);
            return;
        }

        _intakes.End();

        // The proxies' questions may only wait in the singleton's mailbox.
        if (silent is not null && Singleton.All(singleton => ActorInternals.LoadOf(singleton).Queued == 0))
            reports.OnUnconfirmed(Self, silent, now - _handOver!.AskedAt);
        ReleaseHeld();
    }

    protected override void GiveUp() => _intakes.End();

    private bool TryBegin(in Envelope envelope)
    {
        if (_handOver is not null || !FailoverInternals.IsHandOverRequest(envelope.Message))
            return false;
        if (leave.HasHeldProxies || !members.HasLeft)
            return false;
        if (Singleton.FirstOrDefault() is not { } singleton)
            return false;
        var question = LeaveQuestions.HoldNow + singleton.Path.ToStringWithoutAddress();
        _handOver = new(Now.Value);
        _silent = neighbours.AskAll(member => neighbours.Ask(member, question));

        // The manager would say that now. It ends the other's retries, whose number is limited.
        TracedSender.Remove(envelope.Sender)?.Tell(FailoverInternals.HandOverInProgress(), Self);
        return true;
    }
}
