namespace ActorUdp.Protocol;

/// <summary>
/// On short paths, a window grows by a constant for each acknowledged datagram. This class says how fast: as TCP would with the
/// window that it returns. Datagrams and nanoseconds. A name in parentheses is the scenario of the scoreboard that needs a constant.
/// </summary>
/// <remarks>
/// A queue slows TCP down, because its round trip grows. Behind a policer, nothing does, so a flow must grow faster to keep its share.
/// </remarks>
internal static class ScalableGrowth
{
    /// <summary>The growth beside a queue (tcp-lan). It is also the slowest.</summary>
    private const double SlowWindow = 32;

    /// <summary>The growth that keeps up with TCP behind a policer (pol-lan-tcp).</summary>
    private const double FastWindow = 8;

    /// <summary>With this round trip, TCP has so few packets in flight that losses end in timeouts. It is then weak (pol-deep-tcp).</summary>
    private const double WeakTcpRtt = 0.3 * MonotonicNanos.PerMillisecond;

    /// <summary>Tiny windows grow more slowly, which limits the loss (pol-slow). A larger value starves flows (pol-lan-senders).</summary>
    private const double TinyWindowBrake = 10;

    /// <summary>A paced flow loses packets one by one, so it has more reductions than TCP with its bursts. It makes up for them.</summary>
    public const double PolicedGain = 2;

    /// <param name="window">The flow's window.</param>
    /// <param name="rtt">The lowest recent round trip.</param>
    /// <param name="seemsPoliced">Whether packets were lost without a queue.</param>
    public static double Window(double window, double rtt, bool seemsPoliced)
    {
        if (!seemsPoliced)
            return SlowWindow;
        var weakness = WeakTcpRtt / Math.Max(rtt, 1);
        var forTcp = SlowWindow * weakness * weakness;
        var forLoss = TinyWindowBrake / window;
        return Math.Clamp(Math.Max(forTcp, forLoss), FastWindow, SlowWindow);
    }
}
