using System.Collections.Immutable;
using Akka.Cluster.Sharding;

namespace ActorUdp.Judge.Events;

/// <summary>Lets a rebalance move the same shard on both sides, just after its peak of work.</summary>
internal sealed class ChosenMoves
{
    private string? _shard;

    /// <summary>Each coordinator that runs moves it at its next turn.</summary>
    public void Move(string? shard) => _shard = shard;

    public IShardAllocationStrategy NewStrategy() => new Strategy(this);

    private sealed class Strategy(ChosenMoves moves) : IShardAllocationStrategy
    {
        private bool _hasMoved;

        public Task<IActorRef> AllocateShard(
            IActorRef requester,
            string shardId,
            IImmutableDictionary<IActorRef, IImmutableList<string>> currentShardAllocations) =>
            Task.FromResult(currentShardAllocations.MinBy(region => (region.Value.Count, region.Key.Path.Address.Host)).Key);

        public Task<IImmutableSet<string>> Rebalance(
            IImmutableDictionary<IActorRef, IImmutableList<string>> currentShardAllocations,
            IImmutableSet<string> rebalanceInProgress)
        {
            IImmutableSet<string> moving = moves._shard is { } shard && !_hasMoved ? [shard] : [];
            _hasMoved |= moving.Count > 0;
            return Task.FromResult(moving);
        }
    }
}
