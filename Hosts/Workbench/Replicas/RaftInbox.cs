using System.Runtime.InteropServices;
using ActorUdp.Workbench.Bench;
using ActorUdp.Workbench.Bench.Subjects;

namespace ActorUdp.Workbench.Replicas;

/// <summary>
/// Deserializes the messages of one connection, and checks that each shard gets its entries once, in order and undamaged. One
/// thread at a time may add messages. Others may read the counts.
/// </summary>
internal sealed class RaftInbox(BenchOptions options, ArrivalTally arrivals)
{
    private readonly RaftLoad _log = new(options);
    private readonly byte[] _entry = new byte[options.Size - RaftMessage.FieldsLength];
    private readonly ulong[] _next = new ulong[RaftLoad.ThirdHostShard + 1];
    private int _messages;

    public long Doubled { get; private set; }

    /// <summary>Messages that arrived before an earlier one, or without it.</summary>
    public long Disordered { get; private set; }

    public long Damaged { get; private set; }

    public long OfThirdHost => (long)_next[RaftLoad.ThirdHostShard];

    public void Add(ReadOnlySpan<byte> payload)
    {
        _messages++;

        // The entry is copied, because an engine keeps it.
        if (payload.Length != options.Size || !MemoryMarshal.TryRead(payload, out RaftFields fields)
            || fields is not { Shard: <= RaftLoad.ThirdHostShard, From: 1, To: 2, Term: 3 } || fields.Commit != fields.Index
            || !payload[RaftMessage.FieldsLength..].TryCopyTo(_entry)
            || !_log.Entry(fields.Shard, fields.Index).SequenceEqual(_entry))
        {
            Damaged++;
            return;
        }
        ref var next = ref _next[fields.Shard];
        if (fields.Index < next)
            Doubled++;
        else if (fields.Index > next)
            Disordered++;
        next = Math.Max(next, fields.Index + 1);
    }

    /// <summary>The messages that arrived together are complete.</summary>
    public void EndBatch()
    {
        arrivals.AddShared(isLast: true, _messages);
        _messages = 0;
    }

    /// <summary>Adds a message that has arrived alone.</summary>
    public void AddAlone(ReadOnlySpan<byte> payload)
    {
        Add(payload);
        EndBatch();
    }
}
