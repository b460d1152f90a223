namespace ActorUdp.Protocol;

/// <summary>The formulas of RFC 9438, in segments and seconds.</summary>
internal static class CubicFunction
{
    /// <summary>How fast the window grows (section 5).</summary>
    public const double C = 0.4;

    /// <summary>The factor applied to the window at a congestion event (section 4.6).</summary>
    public const double Beta = 0.7;

    /// <summary>The increase of the Reno-friendly estimate per round trip (section 4.3): 3 × (1 − β) ÷ (1 + β).</summary>
    public const double Alpha = 3 * (1 - Beta) / (1 + Beta);

    /// <summary>K: the time until the window reaches W_max again (figure 2).</summary>
    public static double K(double maximum, double epochWindow) => Math.Cbrt(Math.Max(0, maximum - epochWindow) / C);

    /// <summary>W_cubic(t) (figure 1).</summary>
    public static double Window(double seconds, double k, double maximum)
    {
        var t = seconds - k;
        return C * t * t * t + maximum;
    }

    /// <summary>The target one round trip ahead: W_cubic(t + RTT), limited to 1 to 1.5 times the window (section 4.2).</summary>
    public static double Target(double seconds, double rtt, double k, double maximum, double window) =>
        Math.Clamp(Window(seconds + rtt, k, maximum), window, 1.5 * window);
}
