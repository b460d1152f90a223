using ActorUdp.Protocol;

namespace ActorUdp.Remote;

/// <summary>
/// Keeps <c>HandOff</c> from a shard until its <see cref="ShardDrain{TActor}"/> is over. The stop message would overtake what an
/// entity has stashed, and the shard would forget its own buffers.
/// </summary>
internal sealed class ShardGate(HandOffContext context, IActorRef shard) : MailboxGate(context, shard)
{
    private readonly List<Envelope> _handOffs = [];
    private ShardDrain<IActorRef>? _drain;
    private Type? _ordinary;
    private bool _hasTimedOut;

    protected override bool IsWaiting => _handOffs.Count > 0;

    protected override bool Passes(in Envelope envelope)
    {
        var type = envelope.Message.GetType();
        if (type == _ordinary || _hasTimedOut)
            return true;
        if (HandOffInternals.KindOf(type) != ShardingMessage.HandOff)
        {
            _ordinary = type;
            return true;
        }

        // A shard that has stashed it gets it here a second time. The limit still runs from the first.
        _drain ??= new(actor => (actor as ActorRefWithCell)?.Children ?? [], HandOffInternals.IsIdle, Context.Now);
        _handOffs.Add(envelope);
        Poll();
        return false;
    }

    protected override void Poll()
    {
        if (!IsWaiting || !_drain!.Poll(Self, HandOffInternals.KeepsMessages(Cell), Context.Now))
            return;
        _hasTimedOut = _drain.IsTimedOut;
        if (_hasTimedOut)
        {
            var entities = _drain.Busy.Where(actor => !actor.Equals(Self)).Select(actor => actor.Path.Elements[Self.Path.Depth]);
            Context.OnTimeout(
                HandOffWait.Drain, Self.Path.Parent, Uri.UnescapeDataString(Self.Path.Name), [.. entities.Distinct()]);
        }
        _handOffs.ForEach(Release);
        _handOffs.Clear();
    }
}
