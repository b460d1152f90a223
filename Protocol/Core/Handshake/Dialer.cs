using System.Text;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Protocol;

/// <summary>Sends Hellos: to dial, and to verify that a peer is still the same incarnation. Nanoseconds.</summary>
internal sealed class Dialer
{
    /// <summary>How many handshake timeouts a TLS handshake may last in all, if it waits for a busy node.</summary>
    public const int MaximumTimeouts = 6;

    /// <summary>The interval of Hellos doubles up to this value, so that a returning peer is found soon.</summary>
    private const long LongestInterval = MonotonicNanos.PerSecond;

    private readonly ProtocolSettings _settings;
    private readonly LocalIdentity _identity;
    private readonly byte[] _clusterId;
    private readonly byte[] _nodeName;
    private readonly byte[] _advertisedAddress;
    private readonly Random _jitter;
    private readonly Func<ulong> _newNumber;
    private readonly bool _usesTls;
    private readonly byte[] _cookie = new byte[byte.MaxValue];
    private int _cookieLength;
    private ulong _attempt;
    private ulong _firstVerification;
    private long _nextHello = long.MaxValue;
    private long _lastHello = long.MinValue / 2;
    private long _interval;
    private int _hellosInState;
    private double _backOff;
    private long _latestEnd;
    private long _answeredAt = long.MinValue / 2;

    public Dialer(ProtocolSettings settings, LocalIdentity identity, ulong jitterSeed, Func<ulong> newNumber, bool usesTls)
    {
        _settings = settings;
        _identity = identity;
        _clusterId = Encoding.UTF8.GetBytes(identity.ClusterId);
        _nodeName = Encoding.UTF8.GetBytes(identity.NodeName);
        _advertisedAddress = Encoding.UTF8.GetBytes(identity.AdvertisedAddress);
        _jitter = new Random(unchecked((int)(jitterSeed ^ (jitterSeed >> 32))));
        _newNumber = newNumber;
        _usesTls = usesTls;
        ResetBackOff();
    }

    /// <summary>When the dial fails, or <see cref="long.MaxValue"/>.</summary>
    public long FailsAt { get; private set; } = long.MaxValue;

    /// <summary>When to send the next Hello, or <see cref="long.MaxValue"/>.</summary>
    public long NextHello => _nextHello;

    /// <summary>Whether Hellos are being sent.</summary>
    public bool IsActive => _nextHello != long.MaxValue;

    /// <summary>
    /// Whether the peer has not answered at its current address. Until it does, nothing but Hellos may be sent there: the
    /// address may belong to another host (RFC 9000, section 9.3).
    /// </summary>
    public bool IsPathUnproven { get; private set; }

    /// <summary>Whether a Hello with a cookie was sent to which no TLS handshake has begun yet.</summary>
    public bool IsHandshakeExpected { get; private set; }

    /// <summary>The round trip time from the last Hello to now, or -1 if the response may belong to an earlier Hello.</summary>
    public long RttSample(long now) => _hellosInState == 1 ? now - _lastHello : -1;

    /// <summary>The UID of the listener that the cookie came from.</summary>
    public ulong CookieUid { get; private set; }

    /// <summary>Who must answer.</summary>
    public Addressee Addressee { get; set; }

    /// <summary>Starts a dial with a new connection ID. One that replaces an active dial waits for the retry interval.</summary>
    public void Begin(long now)
    {
        _interval = MonotonicNanos.ToNanos(_settings.HandshakeRetryInterval);
        _nextHello = IsActive ? Math.Max(now, _lastHello + _interval) : now;
        _cookieLength = 0;
        _attempt = 0;
        _hellosInState = 0;
        IsPathUnproven = false;
        FailsAt = now + MonotonicNanos.ToNanos(_settings.HandshakeTimeout);
        _answeredAt = long.MinValue / 2;
        _latestEnd = now + MaximumTimeouts * MonotonicNanos.ToNanos(_settings.HandshakeTimeout);
    }

    /// <summary>Sends the next Hello of an active dial immediately.</summary>
    public void SendHelloNow(long now)
    {
        if (IsActive)
            (_nextHello, _interval) = (now, MonotonicNanos.ToNanos(_settings.HandshakeRetryInterval));
    }

    /// <summary>Gives an active dial as much time as a new one.</summary>
    public void Extend(long now)
    {
        if (FailsAt != long.MaxValue)
            FailsAt = now + MonotonicNanos.ToNanos(_settings.HandshakeTimeout);
    }

    /// <summary>
    /// Sends a Hello once per second until <see cref="End"/>. The Retry contains the UID of the current listener.
    /// </summary>
    public void Verify(long now)
    {
        if (IsActive)
            return;
        BeginVerification(Math.Max(now, _lastHello + LongestInterval));
    }

    /// <summary>Like <see cref="Verify"/>, at a new address.</summary>
    public void VerifyPath(long now)
    {
        IsPathUnproven = true;
        BeginVerification(now);
    }

    /// <summary>
    /// Whether a Retry answers a Hello that was sent to verify the peer. A delayed Retry to the dial contains an outdated UID.
    /// </summary>
    /// <param name="attempt">The packet number of the Retry.</param>
    public bool IsVerification(ulong attempt) => IsActive && attempt >= _firstVerification && attempt < _attempt;

    /// <summary>Sends the first Hello with a cookie immediately.</summary>
    public void Prove(long now)
    {
        _hellosInState = 0;
        _nextHello = now;
        _interval = MonotonicNanos.ToNanos(_settings.HandshakeRetryInterval);
    }

    /// <summary>
    /// Another incarnation seems to answer at the peer's address. With the cookie, the next Hello begins a TLS handshake, which
    /// proves it. Only the first such Hello is sent at once: anyone can send cookies.
    /// </summary>
    public void ProveReplacement(in RetryMessage retry, long now)
    {
        if (_cookieLength == 0)
            _nextHello = now;
        SetCookie(retry);
    }

    /// <summary>Takes note of the beginning of a TLS handshake.</summary>
    public void OnHandshake() => IsHandshakeExpected = false;

    /// <summary>
    /// The listener has answered during a TLS handshake, and none of its bytes are missing. The dial continues, because a busy
    /// listener lets dialers wait. A Retry must not have this effect: if cookies expire between Hellos, only a new dial succeeds.
    /// </summary>
    public void OnHandshakeAnswered(long now)
    {
        _answeredAt = now;
        IsLastHelloAnswered = true;
        if (FailsAt != long.MaxValue)
            FailsAt = Math.Max(FailsAt, Math.Min(now + MonotonicNanos.ToNanos(_settings.HandshakeTimeout), _latestEnd));
    }

    /// <summary>Whether the listener has answered one of the last Hellos as in <see cref="OnHandshakeAnswered"/>.</summary>
    public bool IsHandshakeAnswered(long now) => IsActive && now - _answeredAt < 3 * LongestInterval;

    /// <summary>Whether the very last Hello has such an answer, or has got a new cookie.</summary>
    public bool IsLastHelloAnswered { get; private set; }

    /// <summary>Sets the cookie of the next Hello.</summary>
    public void SetCookie(in RetryMessage retry)
    {
        IsLastHelloAnswered = true;
        retry.Cookie.CopyTo(_cookie);
        CookieUid = retry.Uid;
        _cookieLength = retry.Cookie.Length;
    }

    /// <summary>This process was suspended for some time, until now.</summary>
    public void OnResumed(long suspended)
    {
        if (FailsAt == long.MaxValue)
            return;
        FailsAt += suspended;
        // Prevents an RTT sample.
        _hellosInState++;
    }

    /// <summary>Stops sending Hellos.</summary>
    public void End()
    {
        _nextHello = long.MaxValue;
        FailsAt = long.MaxValue;
        IsPathUnproven = false;
        IsHandshakeExpected = false;
    }

    /// <summary>Writes the next Hello.</summary>
    public int WriteHello(Span<byte> target, ulong connectionId, long now)
    {
        var length = NewHello(isInTls: false).Write(target, connectionId, _attempt++);
        IsHandshakeExpected = _usesTls && _cookieLength > 0;
        _lastHello = now;
        IsLastHelloAnswered = false;
        _hellosInState++;
        _nextHello = now + _interval;
        _interval = Math.Max(_interval, Math.Min(2 * _interval, LongestInterval));
        return length;
    }

    /// <summary>Writes the complete Hello that follows inside TLS.</summary>
    public int WriteHelloInTls(Span<byte> target, ulong connectionId) => NewHello(isInTls: true).Write(target, connectionId, 0);

    /// <summary>The delay before the next dial. It grows with each call, and has a jitter and a maximum.</summary>
    public long NextBackOff()
    {
        var maximum = (double)MonotonicNanos.ToNanos(_settings.ReconnectBackoffMaximum);
        var jitter = 1 + (_jitter.NextDouble() * 2 - 1) * _settings.ReconnectBackoffJitter;
        var delay = Math.Min(_backOff * jitter, maximum);
        _backOff = Math.Min(_backOff * _settings.ReconnectBackoffFactor, maximum);
        return (long)delay;
    }

    public void ResetBackOff() => _backOff = MonotonicNanos.ToNanos(_settings.ReconnectBackoff);

    /// <summary>A random time between two limits.</summary>
    public long Between(long low, long high) => low + (long)(_jitter.NextDouble() * (high - low));

    // With TLS, only the Hello inside it says who the dialer is.
    private HelloMessage NewHello(bool isInTls)
    {
        var isComplete = isInTls || !_usesTls;
        var hello = new HelloMessage
        {
            MinimumVersion = HandshakeFields.FirstVersion,
            MaximumVersion = HandshakeFields.FirstVersion,
            IsSecure = !isComplete,
            OrdinaryLanes = (byte)_settings.OrdinaryLanes,
            Uid = _identity.Uid,
            Cookie = isInTls ? default : _cookie.AsSpan(0, _cookieLength),
            ClusterId = isComplete ? _clusterId : default,
            NodeName = isComplete ? _nodeName : default,
            AdvertisedAddress = isComplete ? _advertisedAddress : default,
            ApplicationVersion = isComplete ? _identity.ApplicationVersion : 0,

            // The series depends on the listener's UID, which comes with the cookie.
            Fields = !isComplete || _cookieLength == 0 ? default : new()
            {
                Version = HandshakeFields.FirstVersion,
                Address = WireText.Truncate(Encoding.UTF8.GetBytes(Addressee.Address ?? ""), WireText.MaximumShortLength),
                Series = _identity.SeriesWith(CookieUid),
                IsOverFlow = Addressee.IsOverFlow,
                Features = _identity.Features,
            },
        };
        if (!hello.Fields.IsPresent || _identity.System == _identity.NodeName)
            return hello;
        var named = hello with { Fields = hello.Fields with { System = _identity.EncodeNames().System } };
        return named.Fits ? named : hello;
    }

    private void BeginVerification(long firstHello)
    {
        // Without a cookie, the listener creates no connection.
        _cookieLength = 0;
        // Only who receives the Hello can answer it, because its packet number is random.
        _attempt = _firstVerification = _newNumber() >> 3;
        _interval = LongestInterval;
        _nextHello = firstHello;
    }
}
