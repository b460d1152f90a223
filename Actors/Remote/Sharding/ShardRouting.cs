using System.Runtime.CompilerServices;
using Akka.Cluster;
using Akka.Dispatch.SysMsg;

namespace ActorUdp.Remote.Sharding;

/// <inheritdoc/>
internal sealed class ShardRouting(LocalNode local) : IShards
{
    private readonly ShardInternals _akka = new(local.System.Settings.Config);
    private readonly ConditionalWeakTable<ActorCell, ObservedRegion> _regions = [];

    // True only after the first region, because the check loads the package.
    private readonly Lazy<bool> _works = new(() => local.Settings.ClusterFeatures && Works(local));

    public static bool Works(LocalNode local) =>
        local.Checks.Works(ExtractorInternals.Feature(), "A large message delays all shards of a region.");

    /// <summary>
    /// Returns the properties with which a new actor starts. Those of a region let this object see its choices.
    /// </summary>
    public Props Prepare(Props props, IStatistics? statistics)
    {
        if (!ExtractorInternals.IsRegion(props) || !_works.Value)
            return props;
        var type = HandOffInternals.SubjectOf(props);
        var region = new ObservedRegion(type);
        var count = statistics?.ObserveRegion(type);
        return ExtractorInternals.Observe(props, (message, shard, entity) =>
        {
            if (!RunsOnThisThread(region))
                return;
            region.OnChosen(shard, entity);
            if (message is not null && shard is not null)
                count?.Invoke(message, shard, entity);
        });
    }

    public bool IsSharding(string path) => local.Provider is ClusterActorRefProvider && _akka.IsSharding(path);

    public string? ForwardedShard(object message, ActorPath recipient) => ShardOf(message, recipient).Shard;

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

    // A region shares its extractor with its shards.
    private bool RunsOnThisThread(ObservedRegion region)
    {
        if (InternalCurrentActorCellKeeper.Current is not { } cell)
            return false;
        if (region.Cell is null && ExtractorInternals.IsRegion(cell.Props))
        {
            region.Cell = cell;
            _regions.AddOrUpdate(cell, region);
        }
        return region.Cell == cell;
    }

    private (string? Shard, string? Entity) ShardOf(object message, ActorPath recipient)
    {
        if (message is Identify question)
            return (Fence.ShardOf(question), null);
        if (InternalCurrentActorCellKeeper.Current is { } cell && _regions.TryGetValue(cell, out var region))
            return region.ShardOf(message, recipient);
        return _works is { IsValueCreated: true, Value: true } ? (ExtractorInternals.MovedBy(message), null) : default;
    }
}
