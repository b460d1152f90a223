using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Remote;

/// <summary>Connects a shard region or proxy with its <see cref="RegionHandOff{TMessage, TRegion}"/>.</summary>
internal sealed class RegionGate : MailboxGate, IShardRegion<Envelope, IActorRef>
{
    private const string Question = "actor-udp-hand-off ";

    private readonly RegionHandOff<Envelope, IActorRef> _handOff;

    // That of the last message of the application. Most regions get few types.
    private Type? _ordinary;

    public RegionGate(HandOffContext context, IActorRef region)
        : base(context, region) => _handOff = new(this);

    public IEnumerable<IActorRef> Homes => State.Homes.Values.Distinct();

    public IActorRef? Coordinator => State.Coordinator;

    public bool IsLeaving => State.IsLeaving;

    public int Shards => State.Shards.Count;

    public bool HasBuffers => State.HasBuffers;

    protected override bool IsWaiting => _handOff.IsWaiting;

    private HandOffInternals.RegionState State => new(TraceInternals.ActorOf(Cell)!);

    public IActorRef? HomeOf(string shard) => State.Homes.GetValueOrDefault(shard);

    public bool HasBuffer(string shard) => State.HasBuffer(shard);

    public bool IsStopping(string shard) => State.Shards.TryGetValue(shard, out var actor) && State.Stopping.Contains(actor);

    public void ReleaseBegin(string shard) => Release(new(HandOffInternals.BeginHandOff(shard), ActorRefs.Nobody));

    public void ReleaseOwnHome(string shard) => Release(new(HandOffInternals.ShardHome(shard, Self), ActorRefs.Nobody));

    public void Acknowledge(string shard, Envelope begin) =>
        TracedSender.Remove(begin.Sender)?.Tell(HandOffInternals.BeginHandOffAck(shard), Self);

    public bool TryFence(IActorRef home, long number)
    {
        // A local region already has the messages. One without the feature drops them, and for longer if this one waits.
        if (Context.Remoting.Peers.Find(home.Path.Address)?.Snapshot is not { IsPlain: false, Incarnation: { } process }
            || !process.Features.HasFlag(Features.HandOff))
        {
            return false;
        }
        home.Tell(new Identify($"{Question}{number}"), Self);
        return true;
    }

    public bool TryAnnounceLeave()
    {
        if (State is not { IsProxy: false, Coordinator: { } coordinator })
            return false;
        coordinator.Tell(HandOffInternals.GracefulShutdownRequest(Self), Self);
        return true;
    }

    public void Ask(IActorRef coordinator) => coordinator.Tell(HandOffInternals.GetCurrentRegions(), Self);

    public void OnTimeout(HandOffWait wait, string? shard) => Context.OnTimeout(wait, Self.Path, shard, entities: []);

    protected override bool Passes(in Envelope envelope)
    {
        var message = envelope.Message;
        if (message.GetType() == _ordinary)
            return true;
        var now = Context.Now;
        switch (HandOffInternals.KindOf(message.GetType()))
        {
            case ShardingMessage.BeginHandOff:
                return _handOff.OnBeginHandOff(HandOffInternals.ShardOf(message), envelope, now);
            case ShardingMessage.HandOff:
                return _handOff.OnHandOff(HandOffInternals.ShardOf(message), envelope, now);
            case ShardingMessage.HostShard:
                return _handOff.OnHostShard(HandOffInternals.ShardOf(message), envelope, TracedSender.Remove(envelope.Sender));
            case ShardingMessage.ShardHome:
                return _handOff.OnShardHome(HandOffInternals.ShardOf(message), HandOffInternals.HomeOf(message), envelope);
            case ShardingMessage.GracefulShutdown:
                return _handOff.OnLast(envelope, beginsLeave: true, endsShard: false, now);
            case ShardingMessage.Timer:
                return _handOff.OnLast(envelope, beginsLeave: false, endsShard: false, now);
            case ShardingMessage.CurrentRegions:
                _handOff.OnAnswer(TracedSender.Remove(envelope.Sender), now);
                return false;
        }
        switch (message)
        {
            case ActorIdentity { MessageId: string id } when id.StartsWith(Question, StringComparison.Ordinal):
                if (long.TryParse(id.AsSpan(Question.Length), out var number))
                    _handOff.OnFenced(number, now);
                return false;
            case Terminated { ActorRef.Path.Parent: var parent }:
                if (!parent.Equals(Self.Path))
                    return true;

                // The shard may come back, and that is only believed after the answer to a question.
                PollSoon();
                return _handOff.OnLast(envelope, beginsLeave: false, endsShard: true, now);
            case not ActorIdentity:
                _ordinary = message.GetType();
                break;
        }
        return true;
    }

    protected override void Poll() => _handOff.Poll(Context.Now);
}
