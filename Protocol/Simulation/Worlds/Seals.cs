using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Simulation.Worlds;

/// <summary>The keys of all connections, with which checks and traces read encrypted datagrams.</summary>
internal sealed class Seals
{
    private const int TlsRandom = 32;

    private readonly byte[] _body = new byte[Datagram.MaximumSize];

    // By the connection ID of the destination.
    private readonly Dictionary<ulong, List<SealKeys>> _keys = [];

    /// <summary>Call when both ends have agreed on a connection.</summary>
    /// <param name="dialer">The dialer's message inside TLS.</param>
    /// <param name="listener">The listener's message inside TLS.</param>
    public void Add(byte[] dialer, byte[] listener)
    {
        Datagram.Open(listener.AsSpan(TlsRandom), out var header, out var body);
        if (header.Type != PacketType.Welcome || WelcomeMessage.Read(body, out var welcome) != Verdict.Ok)
            return;
        byte[] secret = [.. dialer.AsSpan(0, TlsRandom), .. listener.AsSpan(0, TlsRandom)];
        _keys[welcome.ConnectionId] = [SealKeys.First(secret, "dialer", key => new FrameworkCipher(key))];
        _keys[header.ConnectionId] = [SealKeys.First(secret, "listener", key => new FrameworkCipher(key))];
    }

    /// <summary>
    /// Reads a datagram of any type, as <see cref="Datagram.Open"/> does. Encrypted frames are valid until the next call.
    /// </summary>
    public Verdict Open(ReadOnlySpan<byte> datagram, out PacketHeader header, out ReadOnlySpan<byte> body)
    {
        if (PacketHeader.TypeOf(datagram) != PacketType.Sealed)
            return Datagram.Open(datagram, out header, out body);
        body = default;
        var verdict = PacketHeader.Read(datagram, out header);
        if (verdict != Verdict.Ok || datagram.Length is < PacketHeader.Size + PacketSeal.TagSize or > Datagram.MaximumSize)
            return Verdict.BadSeal;
        if (!_keys.TryGetValue(header.ConnectionId, out var keys))
            return Verdict.BadSeal;
        var opened = _body.AsSpan(0, datagram.Length - PacketHeader.Size - PacketSeal.TagSize);
        // After an update, the next key is needed for the first time.
        var isOpen = OpenWithAny(keys, datagram, header.PacketNumber, opened);
        if (!isOpen)
        {
            keys.Add(keys[^1].Next());
            isOpen = OpenWithAny(keys, datagram, header.PacketNumber, opened);
            if (!isOpen)
                keys.RemoveAt(keys.Count - 1);
        }
        if (!isOpen)
            return Verdict.BadSeal;
        header = header with { Type = PacketType.Data };
        body = opened;
        return Verdict.Ok;
    }

    /// <summary>Call for a received datagram that isn't opened. It may be the first one with the next key.</summary>
    public void FollowKeyUpdate(ReadOnlySpan<byte> datagram)
    {
        if (PacketHeader.TypeOf(datagram) == PacketType.Sealed && PacketHeader.Read(datagram, out var header) == Verdict.Ok
            && _keys.TryGetValue(header.ConnectionId, out var keys)
            && keys.Count % 2 == (datagram[PacketHeader.FlagsOffset] & PacketSeal.PhaseFlag))
        {
            Open(datagram, out _, out _);
        }
    }

    private static bool OpenWithAny(List<SealKeys> keys, ReadOnlySpan<byte> datagram, ulong number, Span<byte> body)
    {
        var phase = datagram[PacketHeader.FlagsOffset] & PacketSeal.PhaseFlag;
        for (var i = keys.Count - 1; i >= 0; i--)
        {
            if (i % 2 == phase && keys[i].TryOpen(datagram, number, body))
                return true;
        }
        return false;
    }
}
