using System.Globalization;

namespace ActorUdp.Workbench.Lab;

/// <summary>Reads the values of options. Invalid ones are null.</summary>
internal static class LabText
{
    /// <summary>With more, most connections can't be established.</summary>
    public const double MaximumLossPercent = 50;

    /// <summary>Longer than any real path.</summary>
    public const double MaximumRttMs = 2_000;

    private static readonly (string, double)[] _bytes =
        [("KiB", 1024), ("MiB", 1 << 20), ("kB", 1e3), ("MB", 1e6), ("B", 1), ("", 1)];

    /// <summary>Reads bits per second in the notation of tc(8), such as <c>100mbit</c>. <c>none</c> is 0.</summary>
    public static long? Rate(string text) => text.Equals("none", StringComparison.OrdinalIgnoreCase) ? 0
        : Amount(text, ("gbit", 1e9), ("mbit", 1e6), ("kbit", 1e3), ("bit", 1)) is >= 1 and < 1e18 and double bits ? (long)bits
        : null;

    /// <summary>Reads <c>65536</c>, <c>64KiB</c>, <c>20ms</c>, <c>bdp</c> or <c>0.5bdp</c>.</summary>
    public static QueueSize? Queue(string text) =>
        Amount(text == "bdp" ? "1bdp" : text, ("bdp", 1)) is > 0 and double products ? new QueueSize(Bdps: products)
        : Amount(text, _bytes) is > 0 and double bytes ? new QueueSize(bytes)
        : DurationText.TryParse(text, out var time) ? new QueueSize(Milliseconds: time.TotalMilliseconds)
        : null;

    /// <summary>Reads <c>25MB/s</c>, <c>200mbit</c> or <c>20000pps</c>.</summary>
    public static Policer? Policer(string text) =>
        Amount(text, ("pps", 1)) is >= 10 and <= 1e8 and double packets ? new Policer((long)packets, CountsPackets: true)
        : (text.EndsWith("B/s", StringComparison.Ordinal) ? Amount(text[..^2], _bytes) : Rate(text) / 8)
            is >= 15_000 and <= 1e10 and double bytes ? new Policer((long)bytes)
        : null;

    /// <summary>Reads <c>deep</c>, <c>shallow</c>, <c>64kB</c>, <c>5packets</c> or <c>20ms</c>.</summary>
    public static BucketSize? Bucket(string text) => text == "deep" ? BucketSize.Deep
        : text == "shallow" ? BucketSize.Shallow
        : Amount(text, [("packets", Lab.Policer.Mtu), .. _bytes]) is { } bytes ? (bytes is > 0 and <= 1e9 ? new(bytes) : null)
        : DurationText.TryParse(text, out var time) && time.TotalSeconds is > 0 and <= 10 ? new(0, time.TotalMilliseconds)
        : null;

    /// <summary>Reads a size that the setting <c>socket-receive-buffer</c> allows, such as <c>208KiB</c>.</summary>
    public static long? ReceiveBuffer(string text) =>
        Amount(text, _bytes) is >= 64 * 1024 and <= 1 << 30 and double bytes ? (long)bytes : null;

    /// <summary>
    /// Reads several paths: <c>0,1,5x1,20</c> is each loss of 0, 1 and 5 % with each round trip of 1 and 20 ms.
    /// </summary>
    public static (double LossPercent, double RttMs)[]? Matrix(string text) =>
        text.Split('x').Select(side => side.Split(',').Select(n => Amount(n, ("", 1)))).ToArray() is [var losses, var rtts]
        && losses.All(loss => loss <= MaximumLossPercent) && rtts.All(rtt => rtt <= MaximumRttMs)
            ? [.. from loss in losses from rtt in rtts select (loss.Value, rtt.Value)]
            : null;

    private static double? Amount(string text, params (string Suffix, double Factor)[] units) =>
        units.FirstOrDefault(unit => text.EndsWith(unit.Suffix, StringComparison.OrdinalIgnoreCase)) is ({ } suffix, var factor)
        && double.TryParse(text[..^suffix.Length], NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var value)
            ? value * factor
            : null;
}
