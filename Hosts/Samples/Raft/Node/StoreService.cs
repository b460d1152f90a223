using ActorUdp.Samples.Raft.Transport;
using Kahuna;

namespace ActorUdp.Samples.Raft.Node;

/// <summary>
/// Answers reads and writes from clients, and those that other nodes pass on because this node leads the shard.
/// </summary>
internal static class StoreService
{
    private static readonly AsyncLocal<bool> _isForwarded = new();

    /// <summary>
    /// Whether the current request comes from another node. It isn't passed on again: nodes that don't agree on the leader would
    /// send it back and forth.
    /// </summary>
    public static bool IsForwarded => _isForwarded.Value;

    public static void Start(PeerCalls calls, IKahuna store)
    {
        calls.Answer<SetRequest, SetAnswer>(async request =>
        {
            _isForwarded.Value = request.IsForwarded;
            var (type, revision, time) = await store.LocateAndTrySetKeyValue(
                request.Transaction, request.Key, request.Value, request.CompareValue, request.CompareRevision, request.Flags,
                request.ExpiresMs, request.Durability, CancellationToken.None, request.Generation);
            return new(type, revision, time);
        });
        calls.Answer<GetRequest, GetAnswer>(async request =>
        {
            _isForwarded.Value = request.IsForwarded;
            var (type, entry) = await store.LocateAndTryGetValue(
                request.Transaction, request.Key, request.Revision, request.ReadTimestamp, request.Durability,
                CancellationToken.None, readMode: request.Mode);
            return new(type, entry);
        });
    }
}
