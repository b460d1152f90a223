using Kahuna.Server.KeyValues;
using Kahuna.Shared.KeyValue;
using Kommander.Time;

namespace ActorUdp.Samples.Raft.Transport;

/// <summary>A request to write a key.</summary>
internal sealed record SetRequest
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
internal sealed record GetRequest
{
    public HLCTimestamp Transaction { get; init; }

    public required string Key { get; init; }

    public long Revision { get; init; } = -1;

    public HLCTimestamp ReadTimestamp { get; init; }

    public KeyValueDurability Durability { get; init; } = KeyValueDurability.Persistent;

    public KeyValueReadMode Mode { get; init; }
}

/// <summary>
/// Writes and reads the messages between clients and nodes, and between nodes. All processes run the same program.
/// </summary>
internal static class StoreMessages
{
    public static byte[] Write(SetRequest request) => Write(writer =>
    {
        Write(writer, request.Transaction);
        writer.Write(request.Key);
        Write(writer, request.Value);
        Write(writer, request.CompareValue);
        writer.Write(request.CompareRevision);
        writer.Write((int)request.Flags);
        writer.Write(request.ExpiresMs);
        writer.Write((int)request.Durability);
        writer.Write(request.Generation);
    });

    public static SetRequest ReadSetRequest(byte[] message)
    {
        using var reader = Read(message);
        return new SetRequest
        {
            Transaction = ReadTime(reader),
            Key = reader.ReadString(),
            Value = ReadBytes(reader),
            CompareValue = ReadBytes(reader),
            CompareRevision = reader.ReadInt64(),
            Flags = (KeyValueFlags)reader.ReadInt32(),
            ExpiresMs = reader.ReadInt32(),
            Durability = (KeyValueDurability)reader.ReadInt32(),
            Generation = reader.ReadInt64(),
        };
    }

    public static byte[] Write((KeyValueResponseType Type, long Revision, HLCTimestamp Time) answer) => Write(writer =>
    {
        writer.Write((int)answer.Type);
        writer.Write(answer.Revision);
        Write(writer, answer.Time);
    });

    public static (KeyValueResponseType Type, long Revision, HLCTimestamp Time) ReadSetAnswer(byte[] message)
    {
        using var reader = Read(message);
        return ((KeyValueResponseType)reader.ReadInt32(), reader.ReadInt64(), ReadTime(reader));
    }

    public static byte[] Write(GetRequest request) => Write(writer =>
    {
        Write(writer, request.Transaction);
        writer.Write(request.Key);
        writer.Write(request.Revision);
        Write(writer, request.ReadTimestamp);
        writer.Write((int)request.Durability);
        writer.Write((int)request.Mode);
    });

    public static GetRequest ReadGetRequest(byte[] message)
    {
        using var reader = Read(message);
        return new GetRequest
        {
            Transaction = ReadTime(reader),
            Key = reader.ReadString(),
            Revision = reader.ReadInt64(),
            ReadTimestamp = ReadTime(reader),
            Durability = (KeyValueDurability)reader.ReadInt32(),
            Mode = (KeyValueReadMode)reader.ReadInt32(),
        };
    }

    public static byte[] Write((KeyValueResponseType Type, ReadOnlyKeyValueEntry? Entry) answer) => Write(writer =>
    {
        writer.Write((int)answer.Type);
        writer.Write(answer.Entry is not null);
        if (answer.Entry is { } entry)
        {
            Write(writer, entry.Value);
            writer.Write(entry.Revision);
            Write(writer, entry.Expires);
            Write(writer, entry.LastUsed);
            Write(writer, entry.LastModified);
            writer.Write((int)entry.State);
        }
    });

    public static (KeyValueResponseType Type, ReadOnlyKeyValueEntry? Entry) ReadGetAnswer(byte[] message)
    {
        using var reader = Read(message);
        var type = (KeyValueResponseType)reader.ReadInt32();
        return (type, !reader.ReadBoolean() ? null : new ReadOnlyKeyValueEntry(
            ReadBytes(reader), reader.ReadInt64(), ReadTime(reader), ReadTime(reader),
            ReadTime(reader), (KeyValueState)reader.ReadInt32()));
    }

    private static byte[] Write(Action<BinaryWriter> write)
    {
        using var stream = new MemoryStream();
        using var writer = new BinaryWriter(stream);
        write(writer);
        return stream.ToArray();
    }

    private static BinaryReader Read(byte[] message) => new(new MemoryStream(message));

    private static void Write(BinaryWriter writer, byte[]? bytes)
    {
        writer.Write(bytes?.Length ?? -1);
        writer.Write(bytes ?? []);
    }

    private static byte[]? ReadBytes(BinaryReader reader) =>
        reader.ReadInt32() is var length and >= 0 ? reader.ReadBytes(length) : null;

    private static void Write(BinaryWriter writer, HLCTimestamp time)
    {
        writer.Write(time.N);
        writer.Write(time.L);
        writer.Write(time.C);
    }

    private static HLCTimestamp ReadTime(BinaryReader reader) => new(reader.ReadInt32(), reader.ReadInt64(), reader.ReadUInt32());
}
