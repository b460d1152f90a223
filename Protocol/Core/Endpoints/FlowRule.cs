namespace ActorUdp.Protocol;

/// <summary>
/// Decides when a connection takes the flow that its peer has opened, because the peer's address doesn't answer. Pure.
/// Nanoseconds.
/// </summary>
internal sealed class FlowRule
{
    // The last datagrams of a process that has ended may be read after its closed port is reported.
    private const long InFlight = 250 * MonotonicNanos.PerMillisecond;

    // The handshakes of TCP, TLS and Akka, and the question for this transport.
    private const int TcpRoundTrips = 10;

    private long? _since;
    private long? _firstHeardAt;

    /// <summary>
    /// Whether the process has been heard after its address has failed, or its next heartbeat isn't due yet. A closed port then
    /// proves nothing.
    /// </summary>
    public bool MayRun { get; private set; }

    /// <summary>
    /// Whether the process has just been heard for the first time. An outage may have ended, so its address is asked again.
    /// </summary>
    public bool IsNewlyHeard { get; private set; }

    /// <summary>Call it in each turn.</summary>
    /// <param name="heardAt">When the flow's last datagram arrived. Null: there is no flow, or the address answers.</param>
    /// <param name="isPortOpen">
    /// Whether the TCP port has accepted a connection. It may be a proxy's, so that only doubles the time.
    /// </param>
    /// <param name="now">The current time.</param>
    /// <param name="isConnected">
    /// Whether the address has worked, so that TCP is tried early. Callers then wait for their answers.
    /// </param>
    /// <param name="rtt">
    /// The round trip. TCP gets its time first, because a flow over UDP may have the same fault as the address.
    /// </param>
    public bool IsDue(long? heardAt, bool isPortOpen, long now, bool isConnected, long rtt = 0)
    {
        _since = heardAt is null ? null : _since ?? now;
        var isHeard = heardAt > _since + InFlight;
        MayRun = isHeard || now - _since < PeerRoute.DialGrace + InFlight;
        IsNewlyHeard = isHeard && _firstHeardAt is null;
        _firstHeardAt = isHeard ? _firstHeardAt ?? heardAt : null;

        // After a pause of the process, its flow may be heard just before its address answers.
        var hasHadTime = now - _firstHeardAt >= ClaimRule.Grace + rtt;
        var grace = isConnected ? PeerRoute.SilenceGrace : PeerRoute.DialGrace;
        var wait = isPortOpen ? (2 * grace) + (TcpRoundTrips * rtt) : grace + (2 * rtt);
        return hasHadTime && now - _since >= wait;
    }
}
