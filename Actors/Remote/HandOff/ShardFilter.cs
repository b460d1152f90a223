using ActorUdp.Protocol;

namespace ActorUdp.Remote.HandOff;

/// <summary>
/// Keeps <c>HandOff</c> from a shard until the <see cref="ActorTreeDrain"/> of each entity is over. The stop message would
/// overtake what an entity has stashed, and the shard would forget its own buffers. An entity that passivates gets its
/// <c>PoisonPill</c> in the same way.
/// </summary>
internal sealed class ShardFilter(
    Filters filters, IActorRef shard, Leave<IActorRef> leave, Membership members,
    Neighbours neighbours, UnfinishedWork unfinished,
    LossReports reports) : MailboxFilter(filters, shard)
{
    private const string Question = "actor-udp-passivation";

    private readonly List<Passivation> _passivating = [];

    // Null: the entity has finished. Timers and replies may keep it busy later, but those aren't requests.
    private readonly Dictionary<IActorRef, ActorTreeDrain?> _drains = [];
    private ActorTrees<IActorRef>? _trees;
    private Intakes? _intakes;
    private long? _since;
    private Type? _ordinary;
    private bool _hasTimedOut;
    private volatile bool _isDraining, _isStopping;

    public string Id => Uri.UnescapeDataString(Self.Path.Name);

    /// <summary>Whether it waits for its entities. Any thread.</summary>
    public bool IsDraining => _isDraining;

    /// <summary>Whether the shard has got <c>HandOff</c>. Any thread.</summary>
    public bool IsStopping => _isStopping;

    /// <summary>
    /// Whether its callers have waited for the whole limit, and a stop message is still behind a backlog. Any thread.
    /// </summary>
    public bool IsStalled => _isStopping
        && Now.Value - _since >= HandOffLimits.Close
        && ActorInternals.ChildrenOf(Self).Any(entity => ActorInternals.LoadOf(entity) is { StopsInOrder: true, Queued: > 1 });

    protected override bool IsWaiting => Held.Count + _passivating.Count > 0;

    protected override bool Passes(in Envelope envelope)
    {
        var type = envelope.Message.GetType();
        if (type == _ordinary || _hasTimedOut)
            return true;
        switch (HandOffInternals.KindOf(type))
        {
            case ShardingMessage.HandOff:
                // A shard that has stashed it gets it here a second time. The limit still runs from the first.
                (_since, _isDraining) = (_since ?? Now.Value, true);
                Hold(envelope);
                Drain(Now.Value);
                return false;
            case ShardingMessage.Passivate:
                if (HandOffInternals.StopMessageOf(envelope.Message) is not PoisonPill
                    || !ActorInternals.CanBeOvertaken(TracedSender.Remove(envelope.Sender)))
                {
                    return true;
                }

                // The shard buffers the entity's messages from now on, and sends this question behind the earlier ones.
                Release(new(HandOffInternals.Passivate(new Identify(Question)), envelope.Sender));
                return false;
            case var _ when envelope.Message is ActorIdentity identity:
                if (identity is not { MessageId: Question, Subject: var entity })
                    return true;
                if (Self.Path.Equals(entity?.Path.Parent))
                    BeginPassivation(entity!);
                return false;
            default:
                _ordinary = type;
                return true;
        }
    }

    protected override void Poll()
    {
        var now = Now.Value;
        _passivating.RemoveAll(one => TryEnd(one, now));
        Drain(now);
    }

    protected override void GiveUp()
    {
        _intakes?.End();
        _passivating.ForEach(one => one.Entity.Tell(PoisonPill.Instance, Self));
    }

    protected override bool PassesWhenBypassed(in Envelope envelope)
    {
        if (envelope.Message is not ActorIdentity { MessageId: Question, Subject: var entity })
            return true;
        if (Self.Path.Equals(entity?.Path.Parent))
            entity!.Tell(PoisonPill.Instance, Self);
        return false;
    }

    // Only a tick examines all entities.
    private void BeginPassivation(IActorRef entity)
    {
        var now = Now.Value;
        var passivation = new Passivation(entity, now);
        _passivating.Add(passivation);
        if (TryEnd(passivation, now))
            _passivating.RemoveAt(_passivating.Count - 1);
    }

    private bool TryEnd(Passivation passivation, long now)
    {
        if (!passivation.IsOver(now))
            return false;
        unfinished.Expect(passivation.Entity);
        passivation.Entity.Tell(PoisonPill.Instance, Self);
        return true;
    }

    private void Drain(long now)
    {
        if (Held.Count == 0)
            return;
        var kept = HandOffInternals.KeptBy(Cell);
        var waited = now - _since!.Value;
        var mayWait = waited < leave.DrainTime && MayDrain();
        if (mayWait && Waits(kept - KeptBehindEndlessBacklogs(), now))
            return;
        _intakes?.End();
        _hasTimedOut = kept > 0;
        var problem = $"Shard {Id} must move, but hasn't passed all messages to its entities";
        if (_hasTimedOut)
            reports.Report(HandOffWait.Drain, Self.Path.Parent, Id, problem, waited);
        ReleaseHeld();
        (_isStopping, _isDraining) = (true, false);
    }

    private bool MayDrain() => members.MayWait && leave.Step switch
    {
        LeaveStep.NotBegun => true,
        < LeaveStep.AkkaStopsRegions => neighbours.AnyStays(HandOffInternals.RoleOf(Cell.Props)),
        _ => false,
    };

    // No wait can save these messages.
    private int KeptBehindEndlessBacklogs() =>
        Cell.GetChildren().Where(leave.Unfinished.Contains).Sum(entity => HandOffInternals.KeptFor(Cell, entity));

    /// <param name="kept">The messages that the shard itself still has, for entities that start or passivate.</param>
    /// <param name="now">The current time.</param>
    private bool Waits(int kept, long now)
    {
        _trees ??= leave.ActorTrees ?? ActorInternals.Watch();
        var waits = kept > 0;
        foreach (var entity in Cell.GetChildren())
        {
            if (!_drains.TryGetValue(entity, out var drain) || (drain is null && kept > 0))
                _drains[entity] = drain = new(now) { IsEndless = leave.Unfinished.Contains(entity) };
            if (drain?.IsOver(_trees.Look([entity], now), now) == false)
            {
                waits = true;
                if (!leave.WaitsLong)
                    (_intakes ??= new(reports, mayPause: true)).Limit(entity, until: _since!.Value + leave.DrainTime, now);
            }
            else if (kept == 0)
            {
                _drains[entity] = null;
            }
        }
        return waits;
    }
}
