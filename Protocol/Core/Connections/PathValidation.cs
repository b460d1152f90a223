namespace ActorUdp.Protocol;

/// <summary>
/// Address validation for one peer (RFC 9000, sections 8.2 and 9). Acknowledgements are only sent on the validated path. A new
/// path only receives challenges, until the peer returns the token.
/// </summary>
/// <param name="validated">The path that the handshake has validated, or null if the caller doesn't distinguish paths.</param>
/// <param name="newToken">Makes random tokens.</param>
internal sealed class PathValidation(object? validated, Func<ulong> newToken)
{
    // A dialer that has chosen TCP never answers there. One that needs TCP has waited for longer than this.
    private const long LongestInterval = PeerRoute.SilenceGrace / 2;

    private object? _candidate;
    private long _interval;
    private long _repeatsAt;
    private ulong _token;
    private bool _isChallengeDue;

    /// <summary>Where acknowledgements go.</summary>
    public object? Validated { get; private set; } = validated;

    /// <summary>Whether <see cref="TakeChallenge"/> has something to send.</summary>
    public bool IsChallengeDue => _isChallengeDue;

    /// <summary>
    /// The packet with the highest number so far arrived on this path. Older packets don't show where the peer is now.
    /// </summary>
    public void OnNewestPacket(object? path, long now)
    {
        if (path is null)
            return;
        _isChallengeDue = false;
        if (ReferenceEquals(path, Validated) || path.Equals(Validated))
            return;
        if (!path.Equals(_candidate))
        {
            _candidate = path;
            _token = newToken();
            _interval = 0;
            _repeatsAt = now;
        }
        _isChallengeDue = now >= _repeatsAt;
    }

    /// <summary>The peer returned a token. If it is the right one, the new path is validated.</summary>
    public void OnResponse(ulong token)
    {
        if (_candidate is null || token != _token)
            return;
        Validated = _candidate;
        _candidate = null;
        _isChallengeDue = false;
    }

    /// <summary>The token to send, and the path that it is for. Each repetition waits twice as long.</summary>
    public (ulong Token, object Path) TakeChallenge(long now)
    {
        Invariant.Check(_candidate is not null, "a challenge is for a new path");
        _isChallengeDue = false;
        _repeatsAt = now + _interval;
        _interval = Math.Clamp(2 * _interval, MonotonicNanos.PerMillisecond, LongestInterval);
        return (_token, _candidate);
    }
}
