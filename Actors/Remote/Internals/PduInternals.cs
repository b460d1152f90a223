using System.Text;
using ActorUdp.Protocol.Wire;
using Google.Protobuf;

namespace ActorUdp.Remote.Internals;

/// <summary>What ActorUdp knows of the payloads of Akka's TCP frames. They are a part of Akka's wire format.</summary>
internal static class PduInternals
{
    private const uint Message = 0x0A, Instruction = 0x12, Command = 0x08, Handshake = 0x12, Origin = 0x0A;
    private const uint SystemName = 0x0A, Host = 0x12, Port = 0x18, Protocol = 0x22;

    public static ReadOnlySpan<byte> Disassociate => [0x12, 2, 8, 2];

    /// <summary>As a first frame, Akka answers it with <see cref="Disassociate"/>.</summary>
    public static ReadOnlySpan<byte> Heartbeat => [0x12, 2, 8, 3];

    /// <summary><see cref="Disassociate"/> with the text "TLS" in field 15, which Akka skips.</summary>
    public static ReadOnlySpan<byte> TlsRequired => [0x12, 2, 8, 2, 0x7A, 3, 0x54, 0x4C, 0x53];

    /// <summary>The sender has shut down. Akka then ends the connection without a warning.</summary>
    public static ReadOnlySpan<byte> ShuttingDown => [0x12, 2, 8, 4];

    /// <summary><see cref="Disassociate"/> with a UID in field 14: the sender isn't the node that was asked for.</summary>
    public static byte[] OtherNode(ulong uid) => [.. Disassociate, 0x71, .. BitConverter.GetBytes(uid)];

    /// <summary>The UID in <see cref="OtherNode"/>; null for any other bytes.</summary>
    public static ulong? OtherNodeIn(ReadOnlySpan<byte> payload) =>
        payload is [0x12, 2, 8, 2, 0x71, .. { Length: sizeof(ulong) } uid] ? BitConverter.ToUInt64(uid) : null;

    /// <summary>The first frame of a dialer. Akka answers it with the same frame for its own address.</summary>
    public static byte[] Associate(Address origin)
    {
        byte[] address =
        [
            .. Field(SystemName, Encoding.ASCII.GetBytes(origin.System)), .. Field(Host, Encoding.ASCII.GetBytes(origin.Host!)),
            (byte)Port, checked((byte)(sbyte)origin.Port!), .. Field(Protocol, Encoding.ASCII.GetBytes(origin.Protocol)),
        ];
        return Field(Instruction, [(byte)Command, 1, .. Field(Handshake, Field(Origin, address))]);

        static byte[] Field(uint tag, byte[] value) => [(byte)tag, checked((byte)(sbyte)value.Length), .. value];
    }

    /// <summary>Whether <c>transport-class</c> names the transport that uses these frames, or its stand-in.</summary>
    public static bool IsDotNetty(string? transport) =>
        transport?.Split(',')[0].Trim()
            is "Akka.Remote.Transport.DotNetty.TcpTransport" or "ActorUdp.TestKit.Tcp.SimulatedTcpTransport";

    /// <summary>Whether a payload has a message of an actor, or acknowledges one.</summary>
    public static bool IsMessage(ReadOnlySpan<byte> payload) => payload is [(byte)Message, ..];

    /// <summary>The address that a node claims in its first frame; null if there is none. Any bytes are allowed.</summary>
    public static (PeerAddress Address, string System)? NodeIn(ByteString payload)
    {
        if (OriginIn(payload) is not var (system, host, port))
            return null;
        return PeerAddress.TryParseReceived($"{host}:{port}", out var peer) ? (peer, system) : null;
    }

    /// <summary>Like <see cref="NodeIn"/>, but as it was written.</summary>
    public static (string System, string Host, uint Port)? OriginIn(ByteString payload)
    {
        try
        {
            var origin = Part(Part(Part(payload, Instruction), Handshake), Origin);
            return Part(origin, Host) is { Length: <= byte.MaxValue } host && WireText.IsValid(host.Span)
                && Find(origin, Port)?.ReadUInt32() is { } port
                    ? (Part(origin, SystemName).ToStringUtf8(), host.ToStringUtf8(), port)
                    : null;
        }
        catch (InvalidProtocolBufferException)
        {
            return null;
        }
    }

    /// <summary>The value of a field with a varint; null if there is none. Any bytes are allowed.</summary>
    public static ulong? NumberIn(ByteString payload, uint tag)
    {
        try
        {
            return Find(payload, tag)?.ReadUInt64();
        }
        catch (InvalidProtocolBufferException)
        {
            return null;
        }
    }

    private static ByteString Part(ByteString message, uint tag) => Find(message, tag)?.ReadBytes() ?? ByteString.Empty;

    private static CodedInputStream? Find(ByteString message, uint tag)
    {
        for (var input = message.CreateCodedInput(); input.ReadTag() is not 0 and var next; input.SkipLastField())
        {
            if (next == tag)
                return input;
        }
        return null;
    }
}
