using ActorUdp.Protocol.Wire;

namespace ActorUdp.Protocol;

/// <summary>
/// Sends BLOCKED for lanes that have more data than flow control allows, so that the receiver raises the limit. Repeats it,
/// because the response can be lost. Nanoseconds.
/// </summary>
internal sealed class BlockedLanes(SendLanes lanes, LossDetector loss)
{
    private const long MaximumInterval = 200 * MonotonicNanos.PerMillisecond;

    private long _interval;

    /// <summary>When to send BLOCKED again, or <see cref="Deadline.Never"/>.</summary>
    public long Due { get; private set; } = Deadline.Never;

    /// <summary>Whether a lane is blocked and the receiver doesn't know.</summary>
    public bool ShouldSend
    {
        get
        {
            for (var i = 0; i < lanes.Count; i++)
            {
                if (IsUnreported(lanes[i]))
                    return true;
            }
            return false;
        }
    }

    /// <summary>The receiver raised a limit.</summary>
    public void OnWindow() => _interval = 0;

    public void OnTimeout(long now)
    {
        if (now < Due)
            return;
        for (var i = 0; i < lanes.Count; i++)
            lanes[i].ReportedLimit = -1;
        Due = Deadline.Never;
    }

    /// <summary>Writes BLOCKED frames as long as they fit.</summary>
    public void Write(ref DatagramWriter writer, long now)
    {
        if (!lanes.HasBlocked)
            return;
        for (var i = 0; i < lanes.Count; i++)
        {
            var lane = lanes[i];
            if (!IsUnreported(lane))
                continue;
            if (!writer.TryBlocked((byte)i, (ulong)lane.SendLimit))
                return;
            lane.ReportedLimit = lane.SendLimit;
            _interval = Math.Min(Math.Max(_interval * 2, loss.ProbeTimeout(0)), Math.Max(MaximumInterval, loss.ProbeTimeout(0)));
            Due = now + _interval;
        }
    }

    private static bool IsUnreported(LaneSender lane) => lane.ReportedLimit != lane.SendLimit && lane.IsBlocked;
}
