using ActorUdp.Protocol;

namespace ActorUdp.Remote.HandOff;

/// <summary>
/// Keeps <c>HandOff</c> from a shard until the <see cref="FamilyDrain"/> of each entity is over. The stop message would
/// overtake what an entity has stashed, and the shard would forget its own buffers. An entity that passivates gets its
/// <c>PoisonPill</c> in the same way.
/// </summary>
internal sealed class ShardFilter(HandOffContext context, IActorRef shard) : MailboxFilter(context, shard)
{
    private const string Question = "actor-udp-passivation";

    private readonly List<Envelope> _handOffs = [];
    private readonly List<Passivation> _passivating = [];

    // Null: the entity has finished. Timers and replies may keep it busy later, but those aren't requests.
    private readonly Dictionary<IActorRef, FamilyDrain?> _drains = [];
    private Families<IActorRef>? _families;
    private long? _since;
    private Type? _ordinary;
    private bool _hasTimedOut;
    private volatile bool _isDraining, _isStopping;

    public string Id => Uri.UnescapeDataString(Self.Path.Name);

    /// <summary>Whether it waits for its entities. Any thread.</summary>
    public bool IsDraining => _isDraining;

    /// <summary>Whether the shard has got <c>HandOff</c>. Any thread.</summary>
    public bool IsStopping => _isStopping;

    /// <summary>Whether its callers have waited for the whole limit, and a stop message is still behind a backlog. Any thread.</summary>
    public bool IsStalled => _isStopping
        && Context.Now.Value - _since >= HandOffLimits.Close
        && ActorInternals.ChildrenOf(Self).Any(entity => ActorInternals.LoadOf(entity) is { IsPlain: true, Queued: > 1 });

    protected override bool IsWaiting => _handOffs.Count + _passivating.Count > 0;

    protected override bool Passes(in Envelope envelope)
    {
        var type = envelope.Message.GetType();
        if (type == _ordinary || _hasTimedOut)
            return true;
        switch (HandOffInternals.KindOf(type))
        {
            case ShardingMessage.HandOff:
                // A shard that has stashed it gets it here a second time. The limit still runs from the first.
                (_since, _isDraining) = (_since ?? Context.Now.Value, true);
                _handOffs.Add(envelope);
                break;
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
                    _passivating.Add(new(entity!, Context.Now.Value));
                break;
            default:
                _ordinary = type;
                return true;
        }
        Poll();
        return false;
    }

    protected override void Poll()
    {
        var now = Context.Now.Value;
        _passivating.RemoveAll(one =>
        {
            if (!one.IsOver(now))
                return false;
            Context.Leftovers.Expect(one.Entity);
            one.Entity.Tell(PoisonPill.Instance, Self);
            return true;
        });
        if (_handOffs.Count == 0)
            return;
        var kept = HandOffInternals.KeptBy(Cell);
        var waited = now - _since!.Value;
        var mayWait = waited < HandOffLimits.Close && Context.Departure.MayDrain(HandOffInternals.RoleOf(Cell.Props));
        if (mayWait && Waits(kept - KeptBehindEndlessBacklogs(), now))
            return;
        _hasTimedOut = kept > 0;
        var problem = $"Shard {Id} must move, but hasn't passed all messages to its entities";
        if (_hasTimedOut)
            Context.Report(HandOffWait.Drain, Self.Path.Parent, Id, problem, waited);
        _handOffs.ForEach(Release);
        _handOffs.Clear();
        (_isStopping, _isDraining) = (true, false);
    }

    // No wait can save these messages.
    private int KeptBehindEndlessBacklogs() =>
        Context.Departure.Unfinished.Where(entity => Self.Path.Equals(entity.Path.Parent))
            .Sum(entity => HandOffInternals.KeptFor(Cell, entity));

    /// <param name="kept">The messages that the shard itself still has, for entities that start or passivate.</param>
    /// <param name="now">The current time.</param>
    private bool Waits(int kept, long now)
    {
        _families ??= Context.Departure.Families ?? ActorInternals.Watch();
        var waits = kept > 0;
        foreach (var entity in Cell.GetChildren())
        {
            if (!_drains.TryGetValue(entity, out var drain) || (drain is null && kept > 0))
                _drains[entity] = drain = new(now) { IsEndless = Context.Departure.Unfinished.Contains(entity) };
            if (drain?.IsOver(_families.Look([entity], now), now) == false)
                waits = true;
            else if (kept == 0)
                _drains[entity] = null;
        }
        return waits;
    }
}
