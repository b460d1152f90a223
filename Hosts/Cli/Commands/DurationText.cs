using System.Globalization;

namespace ActorUdp.Cli.Commands;

/// <summary>Parses durations on the command line.</summary>
internal static class DurationText
{
    /// <summary>Below the maximum of .NET's timers, which is 49 days.</summary>
    private static readonly TimeSpan _maximum = TimeSpan.FromHours(1000);

    private static readonly (string Suffix, double Seconds)[] _units =
        [("ms", 0.001), ("us", 0.000001), ("s", 1), ("m", 60), ("h", 3600)];

    /// <summary>
    /// Parses a positive number with a unit (us, ms, s, m, h), at most 1000 hours. Without a unit, it is a number of seconds, as
    /// for ping(8).
    /// </summary>
    public static bool TryParse(string text, out TimeSpan duration)
    {
        duration = default;
        double factor = 1;
        foreach ((var suffix, var seconds) in _units)
        {
            if (!text.EndsWith(suffix, StringComparison.Ordinal))
                continue;
            text = text[..^suffix.Length];
            factor = seconds;
            break;
        }
        if (!double.TryParse(text.Trim(), NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var value))
            return false;
        var total = value * factor;
        if (!(total > 0) || total > _maximum.TotalSeconds)
            return false;
        duration = TimeSpan.FromSeconds(total);
        return duration > TimeSpan.Zero;
    }
}
