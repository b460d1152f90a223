using System.Globalization;
using System.Text;

namespace ActorUdp.Cli.Console;

/// <summary>Formats figures for people, and makes text from others safe to print.</summary>
internal static class Human
{
    private static readonly string[] _units = ["B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB"];

    /// <summary>Formats bytes with a binary unit and three significant digits, for example <c>1.46 MiB</c>.</summary>
    public static string Bytes(double bytes)
    {
        var unit = 0;
        while (bytes >= 1024 && unit < _units.Length - 1)
        {
            bytes /= 1024;
            unit++;
        }
        var format = unit == 0 || bytes >= 100 ? "0" : bytes >= 10 ? "0.0" : "0.00";
        return string.Create(
            CultureInfo.InvariantCulture, $"{bytes.ToString(format, CultureInfo.InvariantCulture)} {_units[unit]}");
    }

    /// <summary>Formats bytes per second. Shorter durations than a microsecond count as a microsecond.</summary>
    public static string Rate(long bytes, TimeSpan duration) => Bytes(PerSecond(bytes, duration)) + "/s";

    public static double PerSecond(double amount, TimeSpan duration) => amount / Math.Max(duration.TotalSeconds, 1e-6);

    /// <summary>Formats a duration, for example <c>83.0 µs</c>, <c>1.20 ms</c> or <c>3.40 s</c>.</summary>
    public static string Duration(TimeSpan duration)
    {
        var microseconds = duration.TotalMicroseconds;
        (var value, var unit) = microseconds switch
        {
            < 1_000 => (microseconds, "µs"),
            < 1_000_000 => (microseconds / 1_000, "ms"),
            _ => (microseconds / 1_000_000, "s"),
        };
        var format = value >= 100 ? "0" : value >= 10 ? "0.0" : "0.00";
        return value.ToString(format, CultureInfo.InvariantCulture) + " " + unit;
    }

    public static string Count(long count) => count.ToString("#,0", CultureInfo.InvariantCulture);

    /// <summary>
    /// Replaces control characters. Otherwise, text from a peer or a file name could move the cursor of a terminal, or look like
    /// lines of this program.
    /// </summary>
    public static string Clean(string text)
    {
        if (!text.Any(char.IsControl))
            return text;
        var clean = new StringBuilder(text.Length);
        foreach (var c in text)
            _ = char.IsControl(c) ? clean.Append(CultureInfo.InvariantCulture, $"\\x{(int)c:x2}") : clean.Append(c);
        return clean.ToString();
    }
}
