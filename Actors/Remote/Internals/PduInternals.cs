using ActorUdp.Protocol.Wire;
using Google.Protobuf;

namespace ActorUdp.Remote;

/// <summary>What ActorUdp knows of the payloads of Akka's TCP frames. They are a part of Akka's wire format.</summary>
internal static class PduInternals
{
    public static ReadOnlySpan<byte> Disassociate => [0x12, 2, 8, 2];

    /// <summary>As a first frame, Akka answers it with <see cref="Disassociate"/>.</summary>
    public static ReadOnlySpan<byte> Heartbeat => [0x12, 2, 8, 3];

    /// <summary><see cref="Disassociate"/> with the text "TLS" in field 15, which Akka skips.</summary>
    public static ReadOnlySpan<byte> TlsRequired => [0x12, 2, 8, 2, 0x7A, 3, 0x54, 0x4C, 0x53];

    /// <summary>Whether <c>transport-class</c> names the transport that uses these frames.</summary>
    public static bool IsDotNetty(string? transport) =>
        transport?.Split(',')[0].Trim() == "Akka.Remote.Transport.DotNetty.TcpTransport";

    /// <summary>The address that a dialer claims in its first frame; null if there is none. Any bytes are allowed.</summary>
    public static PeerAddress? OriginIn(ByteString payload)
    {
        const uint Instruction = 0x12, Handshake = 0x12, Origin = 0x0A, Host = 0x12, Port = 0x18;
        try
        {
            var origin = Part(Part(Part(payload, Instruction), Handshake), Origin);
            return Part(origin, Host) is { Length: <= byte.MaxValue } host && WireText.IsValid(host.Span)
                && PeerAddress.TryParseReceived($"{host.ToStringUtf8()}:{Find(origin, Port)?.ReadUInt32()}", out var peer)
                    ? peer
                    : null;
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
