using System.Runtime.InteropServices;
using ActorUdp.Consensus;

namespace ActorUdp.Workbench.Replicas;

/// <summary>The fields of a <see cref="RaftMessage"/>. Entries are committed up to the index <c>Commit</c>.</summary>
internal readonly record struct RaftFields(ulong Shard, ulong From, ulong To, ulong Term, ulong Index, ulong Commit);

/// <summary>A message of a Raft engine that replicates one log entry.</summary>
internal readonly ref struct RaftMessage(RaftFields fields, ReadOnlySpan<byte> entry) : IMessageContent
{
    /// <summary>The size of a message without its entry in bytes.</summary>
    public const int FieldsLength = 6 * sizeof(ulong);

    /// <summary>The usual size of a message in bytes.</summary>
    public const int UsualLength = 100;

    public readonly RaftFields Fields = fields;

    private readonly ReadOnlySpan<byte> _entry = entry;

    public int Size => FieldsLength + _entry.Length;

    public void Write(Span<byte> target)
    {
        MemoryMarshal.Write(target, Fields);
        _entry.CopyTo(target[FieldsLength..]);
    }
}
