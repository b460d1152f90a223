namespace ActorUdp.Endpoints;

/// <summary>
/// The inbound connections whose messages named a peer. They limit what is sent to it until it answers. If the application
/// requests the peer, nothing is limited. Thread-safe.
/// </summary>
internal sealed class DialLimits(PeerAddress peer)
{
    private readonly Lock _lock = new();

    // With the bytes that each has reserved for the peer.
    private readonly Dictionary<Introducer, long> _introducers = [];

    // Those whose host counts the peer among the ones that it has named.
    private readonly List<Introducer> _counting = [];
    private volatile bool _isUnlimited;

    /// <returns>False if messages of the introducer's host have named too many peers.</returns>
    public bool TryAdd(Introducer introducer)
    {
        if (_isUnlimited)
            return true;
        lock (_lock)
        {
            if (_isUnlimited || _introducers.ContainsKey(introducer))
                return true;
            if (!introducer.TryAdd(peer))
                return false;
            _introducers.Add(introducer, 0);
            _counting.Add(introducer);
            return true;
        }
    }

    /// <summary>Whether only messages of other nodes name the peer. It has neither connected itself nor been requested.</summary>
    public bool IsForeign
    {
        get
        {
            lock (_lock)
                return _introducers.Count > 0 && !_introducers.Keys.Any(introducer => introducer.IsDialer(peer));
        }
    }

    /// <summary>Whether messages of a connection have named the peer.</summary>
    public bool Contains(Introducer introducer)
    {
        lock (_lock)
            return _introducers.ContainsKey(introducer);
    }

    /// <summary>Begins to resolve the peer's host name.</summary>
    /// <param name="introducer">
    /// The connection that the lookup counts for, until <see cref="Introducer.EndLookup"/>; null if it isn't limited.
    /// </param>
    /// <returns>False if too many lookups haven't ended yet.</returns>
    public bool TryBeginLookup(out Introducer? introducer)
    {
        lock (_lock)
        {
            introducer = _introducers.Keys.FirstOrDefault(by => by.TryBeginLookup());
            return introducer is not null || _introducers.Count == 0;
        }
    }

    /// <summary>Whether a datagram may be sent. If so, it counts towards the limit of one introducer.</summary>
    public bool TryReserve(int bytes)
    {
        if (_isUnlimited)
            return true;
        lock (_lock)
        {
            if (_introducers.Keys.FirstOrDefault(by => by.TryReserve(bytes)) is not { } introducer)
                return _isUnlimited;
            _introducers[introducer] += bytes;
            return true;
        }
    }

    /// <summary>The peer answered at its address.</summary>
    public void OnAnswered()
    {
        if (_isUnlimited)
            return;
        lock (_lock)
        {
            _isUnlimited = true;
            foreach ((var introducer, var reserved) in _introducers)
            {
                introducer.Release(reserved);
                _introducers[introducer] = 0;
            }
        }
    }

    /// <summary>
    /// The host name resolves to another address, which hasn't answered. What was sent to the old one stays counted.
    /// </summary>
    public void OnAddressChanged()
    {
        lock (_lock)
        {
            _isUnlimited = _introducers.Count == 0;
            foreach (var introducer in _introducers.Keys)
                _introducers[introducer] = 0;
        }
    }

    /// <summary>The peer isn't dialed any more, so it makes room for another one. What is sent to it remains limited.</summary>
    public void OnResting()
    {
        lock (_lock)
        {
            _counting.ForEach(introducer => introducer.Remove(peer));
            _counting.Clear();
        }
    }

    /// <summary>The application requests the peer, or it was removed.</summary>
    public void End()
    {
        lock (_lock)
        {
            _isUnlimited = true;
            OnResting();
            _introducers.Clear();
        }
    }
}
