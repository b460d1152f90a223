using Kahuna.Server.KeyValues;
using Kahuna.Shared.KeyValue;
using Kommander.Time;

namespace ActorUdp.Samples.Raft.Transport;

/// <summary>A request to write a key.</summary>
internal sealed record SetRequest(bool IsForwarded)
{
    public HLCTimestamp Transaction { get; init; }

    public required string Key { get; init; }

    public required byte[]? Value { get; init; }

    public byte[]? CompareValue { get; init; }

    public long CompareRevision { get; init; } = -1;

    public KeyValueFlags Flags { get; init; } = KeyValueFlags.Set;

    public int ExpiresMs { get; init; }

    public KeyValueDurability Durability { get; init; } = KeyValueDurability.Persistent;

    public long Generation { get; init; }
}

/// <summary>A request to read a key.</summary>
internal sealed record GetRequest(bool IsForwarded)
{
    public HLCTimestamp Transaction { get; init; }

    public required string Key { get; init; }

    public long Revision { get; init; } = -1;

    public HLCTimestamp ReadTimestamp { get; init; }

    public KeyValueDurability Durability { get; init; } = KeyValueDurability.Persistent;

    public KeyValueReadMode Mode { get; init; }
}

internal sealed record SetAnswer(KeyValueResponseType Type, long Revision, HLCTimestamp Time);

internal sealed record GetAnswer(KeyValueResponseType Type, ReadOnlyKeyValueEntry? Entry);
