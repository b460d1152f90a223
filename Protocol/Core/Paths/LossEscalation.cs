namespace ActorUdp.Protocol;

/// <summary>The ways to send data, from the fastest to the safest.</summary>
internal enum PathStep
{
    /// <summary>Batches are allowed, unless the <see cref="BatchTrial"/> says otherwise.</summary>
    Batches,

    /// <summary>Single datagrams of the size that the handshake has confirmed.</summary>
    Smallest,

    /// <summary>
    /// The same, but the peer counts as silent, whatever else it answers. So the <see cref="PeerRoute"/> tries TCP.
    /// </summary>
    OtherPath,
}

/// <summary>
/// Judges a path by one rule: <b>each time that the same data is lost again, it is sent in a safer way.</b> The cause doesn't
/// matter, and answers to other datagrams don't count. The step ends when that data arrives, so chance has no lasting effect.
/// </summary>
/// <remarks>
/// Three classes keep a step that is needed again and again: <see cref="BatchTrial"/>, <see cref="PathMtuDiscovery"/> and
/// <see cref="PeerRoute"/>. Pure. Nanoseconds.
/// </remarks>
internal sealed class LossEscalation(SendLanes lanes)
{
    // The byte that is watched. The rest of its lane waits for it.
    private int _lane;
    private long _offset;
    private long _sentAt;
    private long _lastPacket;
    private int _losses;

    public PathStep Step => Losses switch
    {
        < 2 => PathStep.Batches,
        2 => PathStep.Smallest,
        _ => PathStep.OtherPath,
    };

    /// <summary>
    /// When data was sent that hasn't arrived in any way over this path; <see cref="Deadline.Never"/>: there is none.
    /// </summary>
    public long StuckSince => Step == PathStep.OtherPath ? _sentAt : Deadline.Never;

    private int Losses => _losses > 0 && lanes[_lane].FirstMissing == _offset ? _losses : 0;

    /// <summary>A packet is lost, or its probe timeout has expired.</summary>
    public void OnMissing(long number, in SentPacket packet)
    {
        for (var i = 0; i < packet.RangeCount; i++)
        {
            var range = packet.Ranges[i];
            var first = lanes[range.Lane].FirstMissing;
            if (first < range.Offset || first >= range.End)
                continue;
            if (Losses == 0)
                Watch(range.Lane, first, packet.SentAt);
            if (range.Lane != _lane || number <= _lastPacket)
                continue;
            _lastPacket = number;
            _losses++;
        }
    }

    /// <summary>Earlier losses say nothing any more.</summary>
    public void Restart() => _losses = 0;

    private void Watch(int lane, long offset, long sentAt)
    {
        _lane = lane;
        _offset = offset;
        _sentAt = sentAt;
        _lastPacket = 0;
        _losses = 0;
    }
}
