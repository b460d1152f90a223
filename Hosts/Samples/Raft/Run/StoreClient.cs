using System.Buffers.Binary;
using ActorUdp.Cli.Node;
using ActorUdp.Samples.Raft.Node;
using ActorUdp.Samples.Raft.Transport;
using Kahuna.Shared.KeyValue;

namespace ActorUdp.Samples.Raft.Run;

/// <summary>Reads and writes numbers. Uses ActorUdp, whichever transport the replicas use. Thread-safe.</summary>
internal sealed class StoreClient : IAsyncDisposable
{
    private readonly PeerCalls _calls;
    private readonly HostSystem _host;

    private StoreClient(PeerCalls calls, HostSystem host)
    {
        _calls = calls;
        _host = host;
    }

    public static async Task<StoreClient> StartAsync()
    {
        var calls = new PeerCalls();
        var options = new HostOptions { DefaultName = "clients", Listen = PeerAddress.Parse("127.0.0.1:0") };
        return new StoreClient(calls, await HostSystem.StartAsync(options, calls.Open));
    }

    /// <returns>Whether the write was confirmed. Otherwise it may have happened, or may still happen.</returns>
    public async Task<bool> WriteAsync(string replica, string key, long value, TimeSpan limit)
    {
        var bytes = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, value);
        var answer = await CallAsync(
            replica, StoreService.Set, StoreMessages.Write(new SetRequest { Key = key, Value = bytes }), limit);
        return answer is not null && StoreMessages.ReadSetAnswer(answer).Type == KeyValueResponseType.Set;
    }

    /// <returns>Whether there was an answer, and the value. The value is null if the key doesn't exist.</returns>
    public async Task<(bool IsAnswered, long? Value)> ReadAsync(string replica, string key, TimeSpan limit)
    {
        var answer = await CallAsync(replica, StoreService.Get, StoreMessages.Write(new GetRequest { Key = key }), limit);
        if (answer is null)
            return (false, null);
        (var type, var entry) = StoreMessages.ReadGetAnswer(answer);
        return type switch
        {
            KeyValueResponseType.Get => (true, BinaryPrimitives.ReadInt64LittleEndian(entry!.Value)),
            KeyValueResponseType.DoesNotExist => (true, null),
            _ => (false, null),
        };
    }

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    private async Task<byte[]?> CallAsync(string replica, string service, byte[] request, TimeSpan limit)
    {
        using var cancelled = new CancellationTokenSource(limit);
        try
        {
            return await _calls.CallAsync(replica, ChannelKind.Ordinary, service, request, cancelled.Token);
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            return null;
        }
    }
}
