using System.Reflection;
using ActorUdp.Samples.Raft.Node;
using Kahuna.Server.Communication.Internode;
using Kahuna.Server.KeyValues;
using Kahuna.Shared.KeyValue;
using Kommander.Time;

namespace ActorUdp.Samples.Raft.Transport;

/// <summary>
/// Passes reads and writes to the node that leads the shard. The store has 69 such methods, for locks, transactions, sequences
/// and ranges. This sample uses two of them. The others fail with an error that names them.
/// </summary>
internal class UdpStore : DispatchProxy
{
    private PeerCalls _calls = null!;

    public static IInterNodeCommunication Create(PeerCalls calls)
    {
        var proxy = Create<IInterNodeCommunication, UdpStore>();
        ((UdpStore)(object)proxy)._calls = calls;
        return proxy;
    }

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => (targetMethod!.Name, args) switch
    {
        (nameof(IInterNodeCommunication.TrySetKeyValue), { } a) => SetAsync((string)a[0]!, new SetRequest
        {
            Transaction = (HLCTimestamp)a[1]!,
            Key = (string)a[2]!,
            Value = (byte[]?)a[3],
            CompareValue = (byte[]?)a[4],
            CompareRevision = (long)a[5]!,
            Flags = (KeyValueFlags)a[6]!,
            ExpiresMs = (int)a[7]!,
            Durability = (KeyValueDurability)a[8]!,
            Generation = (long)a[9]!,
        }, (CancellationToken)a[10]!),
        (nameof(IInterNodeCommunication.TryGetValue), { } a) => GetAsync((string)a[0]!, new GetRequest
        {
            Transaction = (HLCTimestamp)a[1]!,
            Key = (string)a[2]!,
            Revision = (long)a[3]!,
            ReadTimestamp = (HLCTimestamp)a[4]!,
            Durability = (KeyValueDurability)a[5]!,
            Mode = (KeyValueReadMode)a[7]!,
        }, (CancellationToken)a[6]!),
        _ => throw new NotSupportedException($"this sample doesn't pass {targetMethod.Name} to other nodes"),
    };

    private async Task<(KeyValueResponseType Type, long Revision, HLCTimestamp Time)> SetAsync(
        string node, SetRequest request, CancellationToken cancellationToken)
    {
        if (StoreService.IsForwarded)
            return (KeyValueResponseType.MustRetry, 0, default);
        return StoreMessages.ReadSetAnswer(await _calls.CallAsync(
            node, ChannelKind.Ordinary, StoreService.Forwarded(StoreService.Set),
            StoreMessages.Write(request), cancellationToken));
    }

    private async Task<(KeyValueResponseType Type, ReadOnlyKeyValueEntry? Entry)> GetAsync(
        string node, GetRequest request, CancellationToken cancellationToken)
    {
        if (StoreService.IsForwarded)
            return (KeyValueResponseType.MustRetry, null);
        return StoreMessages.ReadGetAnswer(await _calls.CallAsync(
            node, ChannelKind.Ordinary, StoreService.Forwarded(StoreService.Get),
            StoreMessages.Write(request), cancellationToken));
    }
}
