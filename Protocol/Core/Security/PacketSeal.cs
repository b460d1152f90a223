using System.Buffers.Binary;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Protocol;

/// <summary>
/// Encrypts the datagrams of one connection with AES-GCM, and verifies them (docs/internals/wire.md#sealed-datagrams). The dialer
/// changes the keys from time to time, and the listener follows. A datagram that fails changes nothing. Nanoseconds. The format
/// is frozen.
/// </summary>
internal sealed class PacketSeal : PacketProtection
{
    /// <summary>The bit of the flags that distinguishes consecutive keys.</summary>
    public const byte PhaseFlag = 1;

    /// <summary>The size of the trailer.</summary>
    public const int TagSize = IPacketCipher.TagSize;

    private const long MaximumAge = 3_600 * MonotonicNanos.PerSecond;

    /// <summary>How long datagrams with old keys may be late. The longest probe timeout is 1 s.</summary>
    private const long PreviousKeysLife = 3 * MonotonicNanos.PerSecond;

    // Used only during a call, so all connections of a thread share it.
    [ThreadStatic]
    private static byte[]? _opened;

    private readonly bool _isDialer;

    // Dialer: against replays, which would make a dead listener look alive. A listener has its own record, because it
    // acknowledges duplicates.
    private readonly ReceivedPackets? _received;
    private readonly long _datagramsPerKey;
    private PacketSeal? _offered;
    private SealKeys _sending;
    private SealKeys _receiving;
    private SealKeys? _next;
    private SealKeys? _previous;
    private long _previousUntil;
    private int _sendingPhase;
    private int _receivingPhase;

    // The lowest number with the current key. An earlier datagram has the previous one.
    private ulong _firstReceived = ulong.MaxValue;
    private ulong _lastSent;
    private long _sent;
    private long _sendingSince;

    // Dialer: the listener has answered with the current key. Listener: it has sent something with the current key.
    private bool _isConfirmed;

    /// <param name="secret">The random numbers of both ends: the dialer's, then the listener's.</param>
    /// <param name="isDialer">The end of the connection.</param>
    /// <param name="datagramsPerKey">A dialer replaces its key after this many datagrams.</param>
    /// <param name="now">The current time.</param>
    /// <param name="newCipher">Creates the ciphers, given their keys.</param>
    public PacketSeal(
        ReadOnlySpan<byte> secret, bool isDialer, long datagramsPerKey, long now, Func<byte[], IPacketCipher> newCipher)
        : base(TagSize)
    {
        var dialer = SealKeys.First(secret, "dialer", newCipher);
        var listener = SealKeys.First(secret, "listener", newCipher);
        _isDialer = isDialer;
        _received = isDialer ? new ReceivedPackets() : null;
        _datagramsPerKey = datagramsPerKey;
        (_sending, _receiving) = isDialer ? (dialer, listener) : (listener, dialer);
        _sendingSince = now;
    }

    /// <summary>How often the keys were replaced.</summary>
    public int Updates { get; private set; }

    /// <summary>Those of the handshake that the keys come from. Any thread may read them.</summary>
    public Credentials? Credentials { get; set; }

    /// <summary>Whether the other end has used these keys. Any thread may read it.</summary>
    public bool IsUsed { get; private set; }

    // Encryption needs the whole body in one place.
    public override bool AllowsParts => false;

    /// <summary>Listener: changes to the keys of a repeated handshake when the dialer uses them. Any thread.</summary>
    public void Offer(PacketSeal renewed) => Volatile.Write(ref _offered, renewed);

    /// <summary>Changes to the keys of a repeated handshake. Late datagrams with the previous keys count as lost.</summary>
    public void Adopt(PacketSeal renewed)
    {
        foreach (var keys in (ReadOnlySpan<SealKeys?>)[_sending, _receiving, _next, _previous])
            keys?.Dispose();
        (_sending, _receiving, _next, _previous) = (renewed._sending, renewed._receiving, null, null);
        (_sendingPhase, _receivingPhase, _sent, _isConfirmed) = (0, 0, 0, false);
        (_firstReceived, _sendingSince, Credentials) = (renewed._firstReceived, renewed._sendingSince, renewed.Credentials);
    }

    public override Verdict Open(ReadOnlySpan<byte> datagram, long now, out PacketHeader header, out ReadOnlySpan<byte> body)
    {
        var verdict = Decrypt(datagram, now, out header, out body);
        if (verdict != Verdict.BadSeal || Volatile.Read(ref _offered) is not { } offered)
            return verdict;
        verdict = offered.Decrypt(datagram, now, out header, out body);
        if (verdict == Verdict.Ok)
        {
            Interlocked.CompareExchange(ref _offered, null, offered);
            Adopt(offered);
        }
        return verdict;
    }

    private Verdict Decrypt(ReadOnlySpan<byte> datagram, long now, out PacketHeader header, out ReadOnlySpan<byte> body)
    {
        body = default;
        var verdict = PacketHeader.Read(datagram, out header);
        if (verdict != Verdict.Ok)
            return verdict;
        if (header.Type != PacketType.Sealed)
            return Verdict.UnexpectedType;
        if (datagram.Length < PacketHeader.Size + TagSize)
            return Verdict.TooShort;
        var phase = datagram[PacketHeader.FlagsOffset] & PhaseFlag;
        var keys = Credentials is { IsRevoked: true } ? null : FindKeys(phase, header.PacketNumber, now);
        var length = Math.Min(datagram.Length, Datagram.MaximumSize) - PacketHeader.Size - TagSize;
        var opened = (_opened ??= new byte[Datagram.MaximumSize]).AsSpan(0, length);
        if (keys is null || datagram.Length > Datagram.MaximumSize || !keys.TryOpen(datagram, header.PacketNumber, opened))
            return Verdict.BadSeal;
        if (_received?.Contains((long)header.PacketNumber) == true)
            return Verdict.Duplicate;
        _received?.Add((long)header.PacketNumber);
        if (keys == _next)
            OnNewKeys(now);
        if (keys == _receiving)
        {
            _firstReceived = Math.Min(_firstReceived, header.PacketNumber);
            // A late datagram with the previous keys may have the phase of the next ones.
            _isConfirmed |= _isDialer && phase == _sendingPhase;
        }
        header = header with { Type = PacketType.Data };
        body = opened;
        IsUsed = true;
        return Verdict.Ok;
    }

    public override int Seal(Span<byte> datagram, int length, DatagramParts? parts)
    {
        var number = BinaryPrimitives.ReadUInt64LittleEndian(datagram[PacketHeader.PacketNumberOffset..]);
        // Two contents with the same number would reveal both.
        Invariant.Check(parts is null && number > _lastSent, "each packet number is sealed once");
        _lastSent = number;
        _sent++;
        datagram[PacketHeader.VersionAndTypeOffset] = (PacketHeader.Version << 4) | (byte)PacketType.Sealed;
        datagram[PacketHeader.FlagsOffset] |= (byte)_sendingPhase;
        _sending.Seal(datagram[..(length + TagSize)], number);
        if (!_isDialer)
            _isConfirmed = true;
        return length + TagSize;
    }

    public override void Renew(long now)
    {
        if (!_isDialer || !_isConfirmed || (_sent < _datagramsPerKey && now - _sendingSince < MaximumAge))
            return;
        _sendingSince = now;
        ReplaceSendingKeys();
    }

    // Of two phases with the same bit, the packet number tells which one it is.
    private SealKeys? FindKeys(int phase, ulong number, long now)
    {
        if (phase == _receivingPhase)
            return _receiving;
        if (number < _firstReceived)
            return now < _previousUntil ? _previous : null;
        // A listener answers with the old key only until it has seen the new one. A dialer waits for an answer with the new key
        // before the next change.
        var isExpected = _isDialer ? _sendingPhase != _receivingPhase : _isConfirmed;
        return isExpected ? _next ??= _receiving.Next() : null;
    }

    private void OnNewKeys(long now)
    {
        _previous?.Dispose();
        (_previous, _receiving, _next) = (_receiving, _next!, null);
        _previousUntil = now + PreviousKeysLife;
        _receivingPhase ^= PhaseFlag;
        _firstReceived = ulong.MaxValue;
        if (!_isDialer)
            ReplaceSendingKeys();
    }

    private void ReplaceSendingKeys()
    {
        var next = _sending.Next();
        _sending.Dispose();
        _sending = next;
        _sendingPhase ^= PhaseFlag;
        _sent = 0;
        _isConfirmed = false;
        Updates++;
    }
}
