using System.Globalization;

namespace ActorUdp.Configuration;

/// <summary>
/// Durations and sizes with the units of the HOCON specification. Akka's own methods don't read all of them, for example
/// <c>250 us</c> and <c>1.5 MiB</c>.
/// </summary>
internal static class SettingUnits
{
    /// <summary>Reads a duration that is not negative; without a unit it is in milliseconds.</summary>
    public static bool TryParseDuration(string text, out TimeSpan value)
    {
        var parsed = TryParse(text, TicksOf, out var ticks);
        value = new TimeSpan((long)decimal.Round(ticks));
        return parsed;
    }

    /// <summary>Reads a size in whole bytes that is not negative; without a unit it is in bytes.</summary>
    public static bool TryParseSize(string text, out long value)
    {
        var parsed = TryParse(text, BytesOf, out var bytes) && decimal.IsInteger(bytes);
        value = (long)bytes;
        return parsed;
    }

    /// <summary>Writes a duration in the largest unit that needs no fraction.</summary>
    public static string Format(TimeSpan value)
    {
        (long Ticks, string Unit)[] units =
        [
            (TimeSpan.TicksPerHour, "h"), (TimeSpan.TicksPerMinute, "m"), (TimeSpan.TicksPerSecond, "s"),
            (TimeSpan.TicksPerMillisecond, "ms"), (TimeSpan.TicksPerMicrosecond, "us"),
        ];
        foreach ((var ticks, var unit) in units)
        {
            if (value.Ticks != 0 && value.Ticks % ticks == 0)
                return string.Create(CultureInfo.InvariantCulture, $"{value.Ticks / ticks} {unit}");
        }
        return string.Create(CultureInfo.InvariantCulture, $"{value.Ticks * 100} ns");
    }

    /// <summary>Writes a size in the largest binary unit that needs no fraction.</summary>
    public static string Format(long bytes)
    {
        (int Shift, string Unit)[] units = [(30, "GiB"), (20, "MiB"), (10, "KiB")];
        foreach ((var shift, var unit) in units)
        {
            if (bytes != 0 && bytes % (1L << shift) == 0)
                return string.Create(CultureInfo.InvariantCulture, $"{bytes >> shift} {unit}");
        }
        return string.Create(CultureInfo.InvariantCulture, $"{bytes} B");
    }

    private static bool TryParse(string text, Func<string, decimal> factorOf, out decimal value)
    {
        var rest = text.AsSpan().Trim();
        var unitAt = rest.Length;
        while (unitAt > 0 && char.IsLetter(rest[unitAt - 1]))
            unitAt--;
        var digits = rest[..unitAt].TrimEnd();
        var factor = factorOf(rest[unitAt..].ToString());
        value = 0;
        if (factor == 0
            || !decimal.TryParse(digits, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var number)
            || number > long.MaxValue / factor)
        {
            return false;
        }

        value = number * factor;
        return true;
    }

    /// <returns>0: there is no such unit.</returns>
    private static decimal TicksOf(string unit) => unit switch
    {
        "ns" or "nano" or "nanos" or "nanosecond" or "nanoseconds" => 0.01m,
        "us" or "micro" or "micros" or "microsecond" or "microseconds" => TimeSpan.TicksPerMicrosecond,
        "" or "ms" or "milli" or "millis" or "millisecond" or "milliseconds" => TimeSpan.TicksPerMillisecond,
        "s" or "second" or "seconds" => TimeSpan.TicksPerSecond,
        "m" or "minute" or "minutes" => TimeSpan.TicksPerMinute,
        "h" or "hour" or "hours" => TimeSpan.TicksPerHour,
        "d" or "day" or "days" => TimeSpan.TicksPerDay,
        _ => 0,
    };

    /// <returns>0: there is no such unit.</returns>
    private static decimal BytesOf(string unit) => unit switch
    {
        "" or "B" or "b" or "byte" or "bytes" => 1,
        "kB" or "kilobyte" or "kilobytes" => 1e3m,
        "MB" or "megabyte" or "megabytes" => 1e6m,
        "GB" or "gigabyte" or "gigabytes" => 1e9m,
        "TB" or "terabyte" or "terabytes" => 1e12m,
        "K" or "k" or "Ki" or "KiB" or "kibibyte" or "kibibytes" => 1L << 10,
        "M" or "m" or "Mi" or "MiB" or "mebibyte" or "mebibytes" => 1L << 20,
        "G" or "g" or "Gi" or "GiB" or "gibibyte" or "gibibytes" => 1L << 30,
        "T" or "t" or "Ti" or "TiB" or "tebibyte" or "tebibytes" => 1L << 40,
        _ => 0,
    };
}
