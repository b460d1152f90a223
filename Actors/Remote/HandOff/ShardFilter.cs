using ActorUdp.Protocol;

namespace ActorUdp.Remote.HandOff;

/// <summary>
/// Keeps <c>HandOff</c> from a shard until the <see cref="FamilyDrain{TActor}"/> of each entity is over. The stop message would
/// overtake what an entity has stashed, and the shard would forget its own buffers. An entity that passivates gets its
/// <c>PoisonPill</c> in the same way.
/// </summary>
internal sealed class ShardFilter(HandOffContext context, IActorRef shard) : MailboxFilter(context, shard)
{
    private const string Passivation = "actor-udp-passivation";

    private readonly List<Envelope> _handOffs = [];
    private readonly List<(IActorRef Entity, FamilyDrain<IActorRef> Drain, MonotonicNanos Since)> _passivating = [];

    // Null: the entity has finished. Timers and replies may keep it busy later, but those aren't requests.
    private readonly Dictionary<IActorRef, FamilyDrain<IActorRef>?> _drains = [];
    private (int Count, long Since) _kept = (int.MaxValue, 0);
    private long _hinderedAt = long.MinValue;
    private long? _since;
    private Type? _ordinary;
    private bool _hasTimedOut;
    private volatile bool _isDraining, _isStopping;

    public string Id => Uri.UnescapeDataString(Self.Path.Name);

    /// <summary>Whether it waits for its entities. Any thread.</summary>
    public bool IsDraining => _isDraining;

    /// <summary>Whether the shard has got <c>HandOff</c>. Any thread.</summary>
    public bool IsStopping => _isStopping;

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
                Release(new(HandOffInternals.Passivate(new Identify(Passivation)), envelope.Sender));
                return false;
            case var _ when envelope.Message is ActorIdentity identity:
                if (identity is not { MessageId: Passivation, Subject: var entity })
                    return true;
                if (Self.Path.Equals(entity?.Path.Parent))
                    _passivating.Add((entity!, ActorInternals.Drain(Context.Now, passivates: true), Context.Now));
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
        var now = Context.Now;
        _passivating.RemoveAll(one =>
        {
            if (!one.Drain.IsOver([one.Entity], now) && now.Value - one.Since.Value < HandOffLimits.LongestDrain)
                return false;
            Context.Leftovers.Expect(one.Entity);
            one.Entity.Tell(PoisonPill.Instance, Self);
            return true;
        });
        if (_handOffs.Count == 0)
            return;
        var (kept, waited) = (HandOffInternals.KeptBy(Cell), now.Value - _since!.Value);
        if (Context.Departure.MayDrain(HandOffInternals.RoleOf(Cell.Props), waited) && Waits(kept, now))
            return;
        _hasTimedOut = kept > 0;
        var problem = $"Shard {Id} must move, but hasn't passed all messages to its entities";
        if (_hasTimedOut)
            Context.Report(HandOffWait.Drain, Self.Path.Parent, Id, problem, waited);
        _handOffs.ForEach(Release);
        _handOffs.Clear();
        (_isStopping, _isDraining) = (true, false);
    }

    private bool Waits(int kept, MonotonicNanos now)
    {
        if (Context.IsProxyHolding)
            _hinderedAt = now.Value;
        if (kept < _kept.Count)
            _kept = (kept, now.Value);
        var waits = kept > 0 && now.Value - _kept.Since < HandOffWait.Drain.Limit();
        foreach (var entity in Cell.GetChildren())
        {
            if (!_drains.TryGetValue(entity, out var drain) || (drain is null && kept > 0))
                _drains[entity] = drain = ActorInternals.Drain(now);
            if (drain?.IsOver([entity], now, _hinderedAt) == false)
                waits = true;
            else if (drain is { HasMessages: false } && kept == 0)
                _drains[entity] = null;
        }
        return waits;
    }
}
