using System.Security.Cryptography;
using System.Text;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Protocol;

/// <summary>
/// The listener's side of the handshake. It has no state per dialer. Thread-safe.
/// </summary>
internal sealed class ListenerHandshake
{
    private readonly ProtocolSettings _settings;
    private readonly LocalIdentity _identity;
    private readonly byte[] _clusterId;
    private readonly (byte[] Address, byte[] System) _names;
    private readonly byte[] _resetKey;
    private volatile CookieKeys _keys;

    /// <summary>Creates the handshake of a listener.</summary>
    /// <param name="settings">The settings.</param>
    /// <param name="identity">The identity of this node.</param>
    /// <param name="cookieKey">A random key of <see cref="Cookie.KeySize"/> bytes for this process.</param>
    /// <param name="resetKey">
    /// The key of reset tokens, <see cref="Cookie.KeySize"/> bytes. It must be the same after a restart, so that peers accept the
    /// Resets of the new incarnation; see <see cref="DeriveResetKey"/>.
    /// </param>
    /// <exception cref="ArgumentException">A key has the wrong length.</exception>
    public ListenerHandshake(
        ProtocolSettings settings, LocalIdentity identity, ReadOnlySpan<byte> cookieKey, ReadOnlySpan<byte> resetKey)
    {
        ArgumentNullException.ThrowIfNull(settings);
        ArgumentNullException.ThrowIfNull(identity);
        ArgumentOutOfRangeException.ThrowIfNotEqual(resetKey.Length, Cookie.KeySize, nameof(resetKey));
        _settings = settings;
        _identity = identity;
        _clusterId = Encoding.UTF8.GetBytes(identity.ClusterId);
        _names = identity.EncodeNames();
        _resetKey = resetKey.ToArray();
        _keys = CookieKeys.First(cookieKey);
    }

    /// <summary>Whether dialers must, may or must not use TLS.</summary>
    public TlsPolicy Tls { get; init; }

    /// <summary>Derives a reset key that doesn't change when the node restarts (docs/internals/wire.md#reset).</summary>
    /// <param name="secret">The configured secret, or the cluster ID if there is none.</param>
    /// <param name="address">
    /// The node's advertised address. It gives each node a different key. Otherwise a datagram that is replayed to another node
    /// would cause a valid Reset.
    /// </param>
    /// <returns>32 bytes.</returns>
    public static byte[] DeriveResetKey(string secret, string address)
    {
        ArgumentNullException.ThrowIfNull(secret);
        ArgumentNullException.ThrowIfNull(address);
        return SHA256.HashData(Encoding.UTF8.GetBytes($"actor-udp reset\n{address}\n{secret}"));
    }

    /// <summary>Replaces the cookie key. Cookies of the previous key remain valid until the next rotation.</summary>
    /// <param name="cookieKey">A random key of <see cref="Cookie.KeySize"/> bytes.</param>
    /// <exception cref="ArgumentException">The key has the wrong length.</exception>
    public void RotateCookieKey(ReadOnlySpan<byte> cookieKey) => _keys = _keys.Rotate(cookieKey);

    /// <summary>Processes a Hello.</summary>
    /// <param name="datagram">The received datagram. Any bytes are allowed.</param>
    /// <param name="source">The source address and port as bytes; at most <see cref="Cookie.MaximumSourceLength"/>.</param>
    /// <param name="now">The current time.</param>
    /// <param name="reply">Receives the reply; at least <see cref="Datagram.HelloMinimumSize"/> bytes.</param>
    /// <returns>What the caller must do.</returns>
    public HelloResult OnHello(ReadOnlySpan<byte> datagram, ReadOnlySpan<byte> source, MonotonicNanos now, Span<byte> reply)
    {
        var verdict = Datagram.Open(datagram, out var header, out var body);
        if (verdict != Verdict.Ok)
            return new HelloResult(verdict);
        if (header.Type != PacketType.Hello)
            return new HelloResult(Verdict.UnexpectedType);
        verdict = HelloMessage.Read(body, out var message);
        if (verdict != Verdict.Ok)
            return new HelloResult(verdict);
        if (header.ConnectionId == 0)
            return new HelloResult(Verdict.BadHandshake);
        var keys = _keys;
        if (!message.Cookie.IsEmpty)
        {
            verdict = Cookie.Validate(
                message.Cookie, keys.Current, keys.Previous, source, header.ConnectionId, message.Uid, now.Value,
                MonotonicNanos.ToNanos(_settings.CookieLifetime));
        }
        if (message.Cookie.IsEmpty || verdict != Verdict.Ok)
            return new HelloResult(verdict, WriteRetry(reply, keys, source, header, message, now)) { Uid = message.Uid };
        if ((FindTlsMismatch(message) ?? FindMismatch(message)) is { } mismatch)
        {
            var length = WriteReject(reply, header.ConnectionId, mismatch.Reason, mismatch.Text);
            var rejected = ToInfo(header.ConnectionId, message);
            return new HelloResult(verdict, length) { Uid = message.Uid, Rejection = mismatch, Rejected = rejected };
        }
        return new HelloResult(verdict, Dialer: ToInfo(header.ConnectionId, message)) { Uid = message.Uid };
    }

    /// <summary>Checks the complete Hello that a dialer sends inside TLS.</summary>
    /// <param name="datagram">The Hello. Any bytes are allowed.</param>
    /// <param name="outer">The dialer according to its Hello before TLS.</param>
    /// <param name="mismatch">Why the dialer must be refused.</param>
    /// <returns>The dialer, or null if it must be refused.</returns>
    internal HelloInfo? OnHelloInTls(
        ReadOnlySpan<byte> datagram, HelloInfo outer, out (RejectReason Reason, string Text) mismatch)
    {
        mismatch = (RejectReason.Unspecified, "the Hello inside TLS is not valid");
        if (Datagram.Open(datagram, out var header, out var body) != Verdict.Ok
            || HelloMessage.Read(body, out var message) != Verdict.Ok)
        {
            return null;
        }

        if (header.Type != PacketType.Hello || message.IsSecure)
            return null;
        if (header.ConnectionId != outer.ConnectionId || message.Uid != outer.Uid
            || (message.MinimumVersion, message.MaximumVersion) != outer.Versions
            || !message.Fields.IsPresent)
        {
            // The reason is a temporary one: an attacker must not be able to make the dialer drop its messages.
            mismatch = (RejectReason.TlsMismatch, "the Hello before TLS was changed on its way");
            return null;
        }
        if (FindMismatch(message) is { } found)
        {
            mismatch = found;
            return null;
        }
        return ToInfo(header.ConnectionId, message);
    }

    /// <summary>Writes the Reset that answers Data of an unknown connection.</summary>
    /// <param name="target">The buffer to write to.</param>
    /// <param name="connectionId">The connection ID in the datagram.</param>
    /// <param name="triggerLength">The length of that datagram in bytes.</param>
    /// <returns>
    /// The length of the Reset; 0 if the datagram must not be answered, because the Reset would not be shorter.
    /// </returns>
    public int WriteReset(Span<byte> target, ulong connectionId, int triggerLength) =>
        new ResetMessage(TokenOf(connectionId)).Write(target, connectionId, triggerLength);

    /// <summary>Writes a Reject.</summary>
    /// <param name="target">The buffer to write to.</param>
    /// <param name="dialerConnectionId">The dialer's connection ID.</param>
    /// <param name="reason">The reason.</param>
    /// <param name="text">An explanation for the log of the dialer.</param>
    /// <returns>The length of the Reject; 0 if it doesn't fit.</returns>
    public int WriteReject(Span<byte> target, ulong dialerConnectionId, RejectReason reason, string text) =>
        new RejectMessage { Reason = reason, Uid = _identity.Uid, Text = Encoding.UTF8.GetBytes(text) }
            .Write(target, dialerConnectionId);

    /// <summary>Computes the reset token of a connection ID.</summary>
    /// <param name="connectionId">The listener's connection ID.</param>
    /// <returns>The token for <see cref="InboundConnection"/>.</returns>
    public ResetToken TokenOf(ulong connectionId) => ResetToken.Create(_resetKey, connectionId);

    private int WriteRetry(
        Span<byte> reply, CookieKeys keys, ReadOnlySpan<byte> source, in PacketHeader header, in HelloMessage hello,
        MonotonicNanos now)
    {
        Span<byte> cookie = stackalloc byte[Cookie.Size];
        Cookie.Create(cookie, keys.Current, source, header.ConnectionId, hello.Uid, now.Value);

        return new RetryMessage { Uid = _identity.Uid, Cookie = cookie, Fields = FieldsOfRetry(hello) }
            .Write(reply, header.ConnectionId, header.PacketNumber);
    }

    private HandshakeFields FieldsOfRetry(scoped in HelloMessage hello)
    {
        // Such a dialer would drop a Retry with fields, and never get its Reject.
        if (hello.MaximumVersion < HandshakeFields.FirstVersion)
            return default;

        // With TLS, names only travel inside it. A node without TLS has none to hide.
        if (Tls == TlsPolicy.Required || (hello.IsSecure && Tls == TlsPolicy.Allowed))
            return new() { Version = HandshakeFields.FirstVersion };
        return new() { Version = HandshakeFields.FirstVersion, Address = _names.Address, System = _names.System };
    }

    private static HelloInfo ToInfo(ulong connectionId, in HelloMessage message) => new(
        message.Uid,
        connectionId,
        Encoding.UTF8.GetString(message.ClusterId),
        Encoding.UTF8.GetString(message.NodeName),
        Encoding.UTF8.GetString(message.AdvertisedAddress),
        message.OrdinaryLanes)
    {
        WantedAddress = Encoding.UTF8.GetString(message.Fields.Address),
        System = Encoding.UTF8.GetString(message.Fields.System),
        Series = message.Fields.Series,
        IsOverFlow = message.Fields.IsOverFlow,
        WantsTls = message.IsSecure,
        Versions = (message.MinimumVersion, message.MaximumVersion),
    };

    private (RejectReason Reason, string Text)? FindTlsMismatch(in HelloMessage message) => Tls switch
    {
        TlsPolicy.Refused when message.IsSecure => (RejectReason.TlsMismatch, "this node doesn't use TLS"),
        TlsPolicy.Required when !message.IsSecure => (RejectReason.TlsMismatch, "this node requires TLS"),
        _ => null,
    };

    private (RejectReason Reason, string Text)? FindMismatch(in HelloMessage message)
    {
        if (message.MinimumVersion > HandshakeFields.FirstVersion)
        {
            return (RejectReason.VersionMismatch,
                $"protocol version {HandshakeFields.FirstVersion} is supported, "
                    + $"not {message.MinimumVersion} to {message.MaximumVersion}");
        }
        if (OldRelease.HasSent(message))
            return (RejectReason.VersionMismatch, OldRelease.OfDialer);

        // With TLS, the cluster ID and the application version are in the Hello inside it.
        if (!message.IsSecure && !message.ClusterId.SequenceEqual(_clusterId))
        {
            return (RejectReason.ClusterMismatch,
                $"cluster id is '{_identity.ClusterId}', not '{Encoding.UTF8.GetString(message.ClusterId)}'");
        }
        if (!message.IsSecure && message.ApplicationVersion != _identity.ApplicationVersion)
        {
            return (RejectReason.ApplicationMismatch,
                $"application version is {_identity.ApplicationVersion}, not {message.ApplicationVersion}");
        }
        if (message.Uid == _identity.Uid)
            return (RejectReason.SelfConnect, "the dialer and the listener are the same node");
        return null;
    }

    private sealed record CookieKeys(byte[] Current, byte[] Previous)
    {
        public static CookieKeys First(ReadOnlySpan<byte> key) => new(Checked(key), []);

        public CookieKeys Rotate(ReadOnlySpan<byte> key) => new(Checked(key), Current);

        private static byte[] Checked(ReadOnlySpan<byte> key)
        {
            ArgumentOutOfRangeException.ThrowIfNotEqual(key.Length, Cookie.KeySize, nameof(key));
            return key.ToArray();
        }
    }
}
