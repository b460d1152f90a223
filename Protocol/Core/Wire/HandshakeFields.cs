namespace ActorUdp.Protocol.Wire;

/// <summary>
/// The fields that may follow a Hello, Retry or Welcome. Readers skip those that they don't know. Existing numbers are frozen.
/// </summary>
internal enum HandshakeField : byte
{
    /// <summary>Text. In a Hello, the address that the listener must have. Otherwise, the listener's address.</summary>
    Address = 1,

    /// <summary>u64, in a Hello. The connection replaces the dialer's earlier ones with the same value.</summary>
    Series = 2,

    /// <summary>Empty, in a Hello. The connection uses a flow that the listener has opened.</summary>
    OverFlow = 3,

    /// <summary>Text. The writer's actor system, if it takes Akka's messages.</summary>
    System = 4,

    /// <summary>u32, in a Hello or Welcome. The writer's <see cref="Wire.Features.Further"/> features.</summary>
    Features = 5,
}

/// <summary>
/// What follows the last field of version 1 in a Hello, Retry or Welcome: the writer's highest version, and a list of
/// <see cref="HandshakeField"/>s. The default value stands for version 1, which has only zeros there.
/// </summary>
internal readonly ref struct HandshakeFields
{
    /// <summary>The first version with these fields, and the highest one that this implementation supports.</summary>
    public const byte FirstVersion = 2;

    /// <summary>The longest cookie of a Retry with fields. With it, every Hello without a system fits into 1,200 bytes.</summary>
    public const int MaximumCookie = 64;

    private const int FieldHeader = 2;

    /// <summary>The highest version of the writer, at least <see cref="FirstVersion"/>; 0: there are no fields.</summary>
    public byte Version { get; init; }

    /// <summary>UTF-8, at most 255 bytes; empty if it is missing.</summary>
    public ReadOnlySpan<byte> Address { get; init; }

    /// <summary>0 if it is missing.</summary>
    public ulong Series { get; init; }

    public bool IsOverFlow { get; init; }

    /// <summary>UTF-8, at most 255 bytes; empty if it is missing.</summary>
    public ReadOnlySpan<byte> System { get; init; }

    /// <summary>Only the bits of <see cref="Features.Further"/> are kept.</summary>
    public Features Features { get; init => field = value & Features.Further; }

    public bool IsPresent => Version != 0;

    /// <summary>The size on the wire in bytes.</summary>
    public int Length => !IsPresent ? 0 : 1
        + (Address.IsEmpty ? 0 : FieldHeader + Address.Length)
        + (Series == 0 ? 0 : FieldHeader + sizeof(ulong))
        + (IsOverFlow ? FieldHeader : 0)
        + (System.IsEmpty ? 0 : FieldHeader + System.Length)
        + (Features == Features.None ? 0 : FieldHeader + sizeof(uint));

    /// <summary>Reads the rest of a body. Any bytes are allowed.</summary>
    /// <param name="rest">The bytes after the last field of version 1.</param>
    /// <param name="highestVersion">The highest version that the writer may have, according to the earlier fields.</param>
    /// <param name="fields">The fields, or the default value if the verdict is not <see cref="Verdict.Ok"/>.</param>
    /// <returns>
    /// <see cref="Verdict.Ok"/>, <see cref="Verdict.BadHandshake"/>, <see cref="Verdict.BadText"/> or
    /// <see cref="Verdict.BadPadding"/>.
    /// </returns>
    public static Verdict Read(ReadOnlySpan<byte> rest, byte highestVersion, out HandshakeFields fields)
    {
        fields = default;
        if (highestVersion < FirstVersion || rest is not [>= FirstVersion, ..])
            return rest.ContainsAnyExcept((byte)0) ? Verdict.BadPadding : Verdict.Ok;
        var reader = new SpanReader(rest);
        var read = new HandshakeFields { Version = reader.ReadByte() };
        for (HandshakeField last = 0; reader.Rest is [not 0, ..];)
        {
            var field = (HandshakeField)reader.ReadByte();
            var value = reader.ReadShortBytes();
            if (reader.Failed || field <= last || !HasValidLength(field, value.Length))
                return Verdict.BadHandshake;
            read = (last = field) switch
            {
                HandshakeField.Address => read with { Address = value },
                HandshakeField.Series => read with { Series = new SpanReader(value).ReadUInt64() },
                HandshakeField.OverFlow => read with { IsOverFlow = true },
                HandshakeField.System => read with { System = value },
                HandshakeField.Features => read with { Features = (Features)new SpanReader(value).ReadUInt32() },
                _ => read,
            };
        }
        if (!WireText.IsValid(read.Address) || !WireText.IsValid(read.System))
            return Verdict.BadText;
        if (reader.Rest.ContainsAnyExcept((byte)0))
            return Verdict.BadPadding;
        fields = read;
        return Verdict.Ok;
    }

    /// <summary>Writes <see cref="Length"/> bytes.</summary>
    public void Write(scoped ref SpanWriter writer)
    {
        if (!IsPresent)
            return;
        writer.WriteByte(Version);
        if (!Address.IsEmpty)
        {
            writer.WriteByte((byte)HandshakeField.Address);
            writer.WriteShortBytes(Address);
        }
        if (Series != 0)
        {
            writer.WriteBytes([(byte)HandshakeField.Series, sizeof(ulong)]);
            writer.WriteUInt64(Series);
        }
        if (IsOverFlow)
            writer.WriteBytes([(byte)HandshakeField.OverFlow, 0]);
        if (!System.IsEmpty)
        {
            writer.WriteByte((byte)HandshakeField.System);
            writer.WriteShortBytes(System);
        }
        if (Features != Features.None)
        {
            writer.WriteBytes([(byte)HandshakeField.Features, sizeof(uint)]);
            writer.WriteUInt32((uint)Features);
        }
    }

    private static bool HasValidLength(HandshakeField field, int length) => field switch
    {
        HandshakeField.Series => length == sizeof(ulong),
        HandshakeField.OverFlow => length == 0,
        HandshakeField.Features => length == sizeof(uint),
        _ => true,
    };
}
