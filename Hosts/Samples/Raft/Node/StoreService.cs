using ActorUdp.Samples.Raft.Transport;
using Kahuna;

namespace ActorUdp.Samples.Raft.Node;

/// <summary>
/// Answers reads and writes from clients, and those that other nodes pass on because this node leads the shard.
/// </summary>
internal static class StoreService
{
    public const string Set = "set";
    public const string Get = "get";

    private static readonly AsyncLocal<bool> _isForwarded = new();

    /// <summary>
    /// Whether the current request comes from another node. It isn't passed on again: nodes that don't agree on the leader would
    /// send it back and forth.
    /// </summary>
    public static bool IsForwarded => _isForwarded.Value;

    /// <summary>Returns the name of the service for requests that other nodes pass on.</summary>
    public static string Forwarded(string service) => "forwarded-" + service;

    public static void Start(PeerCalls calls, IKahuna store)
    {
        calls.Answer(Set, request => SetAsync(store, request));
        calls.Answer(Get, request => GetAsync(store, request));
        calls.Answer(Forwarded(Set), request =>
        {
            _isForwarded.Value = true;
            return SetAsync(store, request);
        });
        calls.Answer(Forwarded(Get), request =>
        {
            _isForwarded.Value = true;
            return GetAsync(store, request);
        });
    }

    private static async Task<byte[]> SetAsync(IKahuna store, byte[] message)
    {
        var request = StoreMessages.ReadSetRequest(message);
        return StoreMessages.Write(await store.LocateAndTrySetKeyValue(
            request.Transaction, request.Key, request.Value, request.CompareValue,
            request.CompareRevision, request.Flags, request.ExpiresMs,
            request.Durability, CancellationToken.None, request.Generation));
    }

    private static async Task<byte[]> GetAsync(IKahuna store, byte[] message)
    {
        var request = StoreMessages.ReadGetRequest(message);
        return StoreMessages.Write(await store.LocateAndTryGetValue(
            request.Transaction, request.Key, request.Revision, request.ReadTimestamp, request.Durability, CancellationToken.None,
            readMode: request.Mode));
    }
}
