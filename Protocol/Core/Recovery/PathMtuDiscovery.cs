using ActorUdp.Protocol.Wire;

namespace ActorUdp.Protocol;

/// <summary>
/// Finds the largest datagram that a path carries (RFC 8899, RFC 9000 section 14.3), and detects black holes: sizes that the path
/// no longer carries. Only the peer's acknowledgements confirm a size, and only losses disprove it. Bytes and nanoseconds.
/// </summary>
internal sealed class PathMtuDiscovery
{
    /// <summary>The size of a Hello, which the handshake has confirmed.</summary>
    public const int HandshakeSize = Datagram.HelloMinimumSize;

    /// <summary>A size is too large after this many lost probes (MAX_PROBES).</summary>
    public const int MaximumProbes = 3;

    /// <summary>
    /// This many lost probes of a size are ignored if data was lost at the same time, because a full queue drops both. The limit
    /// ends the search on a path with constant loss.
    /// </summary>
    public const int MaximumIgnoredProbes = 12;

    /// <summary>Consecutive loss episodes that indicate a black hole; an outage counts once.</summary>
    public const int BlackHoleLosses = 4;

    /// <summary>When to search again for a size above the one found (PMTU_RAISE_TIMER). Its probes risk no message.</summary>
    public const long RaiseInterval = PathBackoff.Longest;

    private const int Jumbo = 8_972;
    private const int Ethernet = 1_472;

    private readonly int _maximum;
    private int _searchLimit;
    private int _tooLarge;
    private int _lostProbes;
    private int _ignoredProbes;
    private int _probeInFlight;
    private long _raiseAt = long.MaxValue;
    private int _largestAcknowledgedSize;
    private long _lastAcknowledged;
    private int _smallestLostSize = int.MaxValue;
    private long _countLossesFrom;
    private int _losses;
    private bool _hasHint;

    /// <summary>Starts after a handshake.</summary>
    /// <param name="baseSize">The configured size, which is used immediately (BASE_PLPMTU).</param>
    /// <param name="maximum">The largest size to search for (MAX_PLPMTU). There is no search unless it is above the base.</param>
    public PathMtuDiscovery(int baseSize, int maximum)
    {
        Base = Size = baseSize;
        _maximum = Math.Max(baseSize, maximum);
        _searchLimit = Math.Min(_maximum, Math.Max(baseSize, Ethernet));
        _tooLarge = _maximum + 1;
        Phase = baseSize > HandshakeSize ? PathMtuPhase.Base : PathMtuPhase.Search;
        ProbeSize = Phase == PathMtuPhase.Base ? baseSize : NextProbeSize();
        if (ProbeSize == 0)
            Phase = PathMtuPhase.SearchComplete;
    }

    public PathMtuPhase Phase { get; private set; }

    /// <summary>The configured size.</summary>
    public int Base { get; }

    /// <summary>The largest datagram that may carry data (PLPMTU).</summary>
    public int Size { get; private set; }

    /// <summary>Whether <see cref="Size"/> is not the result of a search, but known. Nothing changes it.</summary>
    public bool IsKnown { get; private set; }

    /// <summary>Whether large datagrams were lost, and none has arrived since.</summary>
    public bool IsInDoubt => _losses > 0;

    /// <summary>The size to probe (PROBED_SIZE), or 0.</summary>
    public int ProbeSize { get; private set; }

    /// <summary>Whether to send a probe of <see cref="ProbeSize"/>. Only one probe is in flight at a time.</summary>
    public bool ShouldProbe => ProbeSize != 0 && _probeInFlight == 0;

    /// <summary>The number of probes sent.</summary>
    public long Probes { get; private set; }

    /// <summary>When <see cref="OnTimeout"/> must be called, or <see cref="long.MaxValue"/>.</summary>
    public long NextTimeout => _raiseAt;

    /// <summary>Typical sizes: Ethernet with and without jumbo frames, over IPv4 and IPv6. Descending.</summary>
    private static ReadOnlySpan<int> TypicalSizes => [Jumbo, 8_952, Ethernet, 1_452];

    /// <summary>
    /// Raises the limit of the search, which starts at the size of Ethernet and never falls. On a slow path, larger probes would
    /// delay data for too long.
    /// </summary>
    public void RaiseSearchLimit(double size, long now)
    {
        if (IsKnown || _searchLimit == _maximum || size < Math.Min(_maximum, Jumbo))
            return;
        var limit = size >= _maximum ? _maximum : Jumbo;
        if (limit <= _searchLimit)
            return;
        _searchLimit = limit;
        if (Phase is PathMtuPhase.Search or PathMtuPhase.SearchComplete && _probeInFlight == 0 && _raiseAt == long.MaxValue)
            ContinueSearch(now);
    }

    /// <summary>A probe of <see cref="ProbeSize"/> was sent.</summary>
    public void OnProbeSent()
    {
        _probeInFlight = ProbeSize;
        Probes++;
    }

    public void OnProbeAcknowledged(int size, long now)
    {
        if (size == _probeInFlight)
            _probeInFlight = 0;
        if (size == ProbeSize || size > Size)
            Confirm(size, now);
    }

    /// <summary>A probe was lost.</summary>
    /// <param name="size">Its size.</param>
    /// <param name="isDataLost">Whether data sent at about the same time was also lost.</param>
    /// <param name="now">The current time.</param>
    public void OnProbeLost(int size, bool isDataLost, long now)
    {
        if (size != _probeInFlight)
            return;
        _probeInFlight = 0;
        if (size != ProbeSize || (isDataLost && ++_ignoredProbes <= MaximumIgnoredProbes))
            return;
        if (++_lostProbes >= MaximumProbes)
            Reject(size, now);
    }

    /// <summary>This host can't send datagrams of a size.</summary>
    public void OnTooLarge(int size, long now)
    {
        if (size <= HandshakeSize || size >= _tooLarge)
            return;
        if (_probeInFlight == size)
            _probeInFlight = 0;
        Reject(size, now);
    }

    /// <summary>
    /// ICMP has reported a datagram that is too large. Anybody can forge that, so it only lets one loss indicate a black hole.
    /// </summary>
    public void OnHint() => _hasHint |= _probeInFlight == 0;

    /// <summary>A datagram with data was acknowledged.</summary>
    public void OnAcknowledged(long number, int size)
    {
        if (size <= HandshakeSize)
            return;
        if (size >= Math.Min(_smallestLostSize, Size))
            ResetBlackHoleDetection();
        if (size < _largestAcknowledgedSize)
            return;
        _largestAcknowledgedSize = size;
        _lastAcknowledged = Math.Max(_lastAcknowledged, number);
    }

    /// <summary>A datagram with data was lost, while a later one was acknowledged.</summary>
    /// <param name="number">Its packet number.</param>
    /// <param name="size">Its size.</param>
    /// <param name="next">The next packet number to be sent.</param>
    /// <param name="now">The current time.</param>
    /// <param name="mayBeOverload">Whether the sender may have caused the loss.</param>
    /// <returns>True if this indicates a black hole. <see cref="Size"/> is smaller then.</returns>
    public bool OnLost(long number, int size, long next, long now, bool mayBeOverload = false)
    {
        // Each path carries such a datagram, so something else causes the losses.
        if (size <= HandshakeSize)
        {
            _losses = 0;
            return false;
        }

        // The size is not the cause if a later datagram of at least that size was acknowledged.
        var isSizeConfirmed = size <= _largestAcknowledgedSize && number < _lastAcknowledged;
        if (IsKnown || number < _countLossesFrom || isSizeConfirmed)
            return false;
        _countLossesFrom = next;
        _smallestLostSize = Math.Min(_smallestLostSize, size);
        _losses++;
        var isSure = _losses >= BlackHoleLosses && !mayBeOverload;
        if (!isSure && !_hasHint)
            return false;
        Reject(_smallestLostSize, now);
        return true;
    }

    /// <summary>Starts again, because the path has changed.</summary>
    /// <param name="known">The size if it is known. 0: start with the configured size, and search.</param>
    /// <param name="now">The current time.</param>
    public void Restart(int known, long now)
    {
        IsKnown = known != 0;
        if (IsKnown)
        {
            (Size, ProbeSize, _raiseAt, Phase) =
                (Math.Clamp(known, HandshakeSize, _maximum), 0, long.MaxValue, PathMtuPhase.SearchComplete);
            return;
        }
        Size = Math.Min(Size, Base);
        _tooLarge = _maximum + 1;
        _largestAcknowledgedSize = 0;
        _raiseAt = long.MaxValue;
        ResetBlackHoleDetection();
        if (Size >= Base)
            Phase = PathMtuPhase.Search;
        ContinueSearch(now);
    }

    /// <summary>Searches again after <see cref="RaiseInterval"/>.</summary>
    public void OnTimeout(long now)
    {
        if (now < _raiseAt)
            return;
        _raiseAt = long.MaxValue;
        _tooLarge = _maximum + 1;
        Phase = Size < Base ? PathMtuPhase.Error : PathMtuPhase.Search;
        ContinueSearch(now);
    }

    private void Confirm(int size, long now)
    {
        Size = Math.Max(Size, size);
        if (Size >= Base)
            Phase = PathMtuPhase.Search;
        _tooLarge = Math.Max(_tooLarge, Size + 1);
        ContinueSearch(now);
    }

    private void Reject(int size, long now)
    {
        _tooLarge = size;
        _largestAcknowledgedSize = 0;
        ResetBlackHoleDetection();
        if (size <= Size)
        {
            Size = size > Base ? Base : HandshakeSize;
            Phase = Size < Base ? PathMtuPhase.Error : PathMtuPhase.Search;
        }
        ContinueSearch(now);
    }

    private void ResetBlackHoleDetection()
    {
        (_losses, _hasHint) = (0, false);
        _smallestLostSize = int.MaxValue;
    }

    private void ContinueSearch(long now)
    {
        var size = NextProbeSize();
        if (size != ProbeSize)
            _lostProbes = _ignoredProbes = 0;
        ProbeSize = size;
        if (Phase != PathMtuPhase.Error)
            Phase = size == 0 ? PathMtuPhase.SearchComplete : PathMtuPhase.Search;
        // Without a timer, RaiseSearchLimit continues the search.
        if (size == 0)
            _raiseAt = Size < _searchLimit ? now + RaiseInterval : long.MaxValue;
    }

    private int NextProbeSize()
    {
        if (Size >= _searchLimit)
            return 0;
        if (_tooLarge > _searchLimit)
            return _searchLimit;
        var step = Math.Max(16, Size / 64);
        if (_tooLarge - Size <= step)
            return 0;
        // A typical size is probably the final one, so probe just above it.
        if (TypicalSizes.Contains(Size))
            return Size + step;
        foreach (var typical in TypicalSizes)
        {
            if (typical > Size && typical < _tooLarge)
                return typical;
        }
        return Size + (_tooLarge - Size) / 2;
    }
}

/// <summary>The states of path MTU discovery (RFC 8899 section 5.2).</summary>
internal enum PathMtuPhase : byte
{
    /// <summary>The base size is in use, but not confirmed yet.</summary>
    Base,

    /// <summary>Larger sizes are being probed.</summary>
    Search,

    /// <summary>The search has ended. It may be repeated later.</summary>
    SearchComplete,

    /// <summary>The path doesn't carry the base size. A smaller size is in use.</summary>
    Error,
}
