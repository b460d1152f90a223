using Akka.Cluster;
using Akka.Dispatch.SysMsg;

namespace ActorUdp.Remote.Sharding;

/// <inheritdoc/>
internal sealed class ShardRouting(LocalNode local, DeadLetterLog deadLetters) : IShards
{
    private readonly ShardInternals _akka = new(local.System.Settings.Config, local.Log);

    public bool IsSharding(string path) => local.Provider is ClusterActorRefProvider && _akka.IsSharding(path);

    public ForwardedMessages QueuesFor(RemotePeer peer) => new ShardQueues(local, deadLetters, peer);

    public Sequence SequenceOf(object message, IActorRef? sender, ActorPath recipient, string region)
    {
        // System messages also overtake those in a local mailbox. A fence only concerns the messages in the other direction.
        if (message is ISystemMessage || Fence.NumberOf(message) is not null)
            return default;

        // Without a UID, a later process could get the messages again, and their barriers would be missing.
        if (recipient.Uid != ActorCell.UndefinedUid && ShardOf(message, recipient) is ({ } shard, var entity))
            return new(region, shard, entity);

        // The coordinator forwards nothing, and its messages must keep their own order.
        return _akka.IsOfCoordinator(TracedSender.Remove(sender)) ? default : new(region, Name: null);
    }

    // Some extractors find an entity for every message, but a region never forwards Identify.
    private (string? Shard, string? Entity) ShardOf(object message, ActorPath recipient) =>
        message is Identify question ? (Fence.ShardOf(question), null) : _akka.ShardOf(message, recipient);
}
