using System.Diagnostics;
using ActorUdp.Workbench.Bench;

namespace ActorUdp.Workbench.Replicas;

/// <summary>Gives a message to a transport. Waits while its queue is full.</summary>
internal delegate void RaftSender(in RaftMessage message);

/// <summary>
/// Numbered messages of several shards. Their entries follow from their index, so that the receiver can check them.
/// </summary>
internal sealed class RaftLoad(BenchOptions options)
{
    /// <summary>The number of shards, which send in turn.</summary>
    public const int Shards = 16;

    /// <summary>The shard whose messages are returned.</summary>
    public const int PingShard = Shards;

    /// <summary>The shard of the lab's third host.</summary>
    public const int ThirdHostShard = Shards + 1;

    /// <summary>The clock is read after so many messages.</summary>
    public const int BatchLength = 64;

    private const int Offsets = 256;

    private readonly byte[] _pattern = MessageContent.Create(
        options.Content ?? MessageContent.Random, options.Size - RaftMessage.FieldsLength + Offsets);
    private ulong _sent;

    public ReadOnlySpan<byte> Entry(ulong shard, ulong index) =>
        _pattern.AsSpan((int)((index + (shard * 37)) % Offsets), _pattern.Length - Offsets);

    /// <summary>Sends as fast as a transport accepts messages, until the time is over or the token is cancelled.</summary>
    /// <returns>How many messages were accepted.</returns>
    public Task<long> SendAsync(RaftSender send, TimeSpan time, CancellationToken stop) => Background.RunAsync(() =>
    {
        (var before, var started, var only) = (_sent, Stopwatch.GetTimestamp(), options.OnlyShard);
        for (; !stop.IsCancellationRequested && (_sent % BatchLength != 0 || Stopwatch.GetElapsedTime(started) < time); _sent++)
        {
            (var index, var shard) = only is null ? Math.DivRem(_sent, Shards) : (_sent, only.Value);
            send(new RaftMessage(new RaftFields(shard, From: 1, To: 2, Term: 3, index, Commit: index), Entry(shard, index)));
        }
        return (long)(_sent - before);
    });
}
