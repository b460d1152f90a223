namespace ActorUdp.Protocol;

/// <summary>
/// Decides when the address of a peer is looked up again, and when another local socket is tried, while the peer doesn't answer.
/// Pure, like <see cref="PeerRoute"/>.
/// </summary>
/// <param name="isName">
/// Whether the peer has a host name. Without one, a lookup takes no time and always has the same result.
/// </param>
internal sealed class AddressSearch(bool isName)
{
    private const long LookupInterval = MonotonicNanos.PerSecond;

    // Lookups of other peers must end first.
    private const long PostponedFor = 20 * MonotonicNanos.PerMillisecond;

    // The machine may have lost the local address of a socket. Or a router still directs its port to a host that is gone.
    private const long SocketTimeout = 3 * MonotonicNanos.PerSecond;

    // Every second lookup chooses another address.
    private const int LookupsPerAddress = 2;

    private ulong _dial;
    private long _lookedUpAt;
    private long _triedAt;
    private long _oldAt;
    private int _lookups;
    private bool _isLookingUp;
    private bool _awaitsName;
    private bool _isSearching;

    // Whether the peer has answered at the current address since the last dial began.
    private bool _hasAnswered;

    public bool IsName => isName;

    /// <summary>
    /// Whether the next result of a lookup should be used with another socket, even if the address is the same.
    /// </summary>
    public bool IsSocketOld { get; private set; }

    /// <summary>Decides what to do now. Call it in each turn of the owner, and <see cref="OnFound"/> after each lookup.</summary>
    /// <param name="connection">The connection to the peer.</param>
    /// <param name="hasSocket">Whether there is a socket.</param>
    /// <param name="isBroken">Whether the socket can't be used any more.</param>
    /// <param name="now">The current time.</param>
    /// <returns>
    /// Null: nothing. Otherwise look up the address, and true: choose another one than the current one if the peer has several.
    /// </returns>
    public bool? Poll(OutboundConnection connection, bool hasSocket, bool isBroken, MonotonicNanos now)
    {
        _hasAnswered |= connection.RemoteConnectionId != 0;
        // Each dial has a new connection ID. It waits until the address is looked up again.
        var isNewDial = connection.LocalConnectionId != _dial;
        var needsSocket = isBroken && IsDue(now)
            || !hasSocket && connection.NeedsSocket && (isNewDial || now.Value - _triedAt >= LookupInterval);
        if (connection.IsSearching != _isSearching || connection.IsHandshakeAnswered(now))
        {
            // A search asks the current address first. A handshake that the peer answers keeps its address and socket.
            _isSearching = connection.IsSearching;
            _lookedUpAt = now.Value;
            _oldAt = now.Value + SocketTimeout;
            _lookups = 0;
        }
        if (_isLookingUp || !(needsSocket || (_isSearching && (isNewDial || IsDue(now)))))
            return null;
        var avoidsCurrent = isNewDial ? !_hasAnswered : ++_lookups % LookupsPerAddress == 0;
        if (isNewDial || now.Value >= _oldAt)
        {
            IsSocketOld = true;
            _oldAt = now.Value + SocketTimeout;
        }
        if (isNewDial)
        {
            _dial = connection.LocalConnectionId;
            _lookups = 0;
            _hasAnswered = false;
        }
        _lookedUpAt = _triedAt = now.Value;
        _isLookingUp = _awaitsName = isName;
        return avoidsCurrent;
    }

    /// <summary>
    /// Whether datagrams must wait for the address. The answers to those sent before would be lost with the socket. If a name
    /// server doesn't respond, the last known address has to do.
    /// </summary>
    public bool MustWait(MonotonicNanos now) => _awaitsName && !IsDue(now);

    /// <summary>When to call <see cref="Poll"/> again while datagrams can't be sent.</summary>
    public long NextTimeout(MonotonicNanos now) => _awaitsName && !_isLookingUp ? now.Value + PostponedFor
        : IsDue(now) ? Deadline.Never
        : _lookedUpAt + LookupInterval;

    /// <summary>
    /// A lookup has ended, with or without a result. However long it took, datagrams get time for an answer before the next one.
    /// </summary>
    public void OnFound(OutboundConnection connection, MonotonicNanos now)
    {
        _lookedUpAt = now.Value;
        // After a slow lookup, this may be a later dial than the one that began it.
        _dial = connection.LocalConnectionId;
        _isLookingUp = _awaitsName = false;
    }

    /// <summary>The lookup couldn't begin. The next turn tries again.</summary>
    public void OnPostponed()
    {
        _dial = 0;
        _isLookingUp = false;
    }

    /// <summary>Another process answers at the current address. The next turn looks up the address again.</summary>
    public void OnMisdirected() => _lookedUpAt -= LookupInterval;

    /// <summary>
    /// Datagrams use the second path. When they return to UDP, a new search begins, with the address that has answered.
    /// </summary>
    public void OnSecondPath() => _isSearching = false;

    /// <summary>There is another socket.</summary>
    public void OnSocketReplaced() => IsSocketOld = false;

    private bool IsDue(MonotonicNanos now) => now.Value - _lookedUpAt >= LookupInterval;
}
