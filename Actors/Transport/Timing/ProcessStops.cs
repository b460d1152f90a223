using System.Buffers.Text;
using System.Globalization;
using ActorUdp.Protocol;
using Microsoft.Win32.SafeHandles;

namespace ActorUdp.Timing;

/// <summary>Reads for how long the garbage collector and the limit of a Linux container have stopped this process.</summary>
internal static class ProcessStops
{
    private const string Root = "/sys/fs/cgroup";
    private const int MaximumText = 1_024;

    // The kernel makes the content in memory, so reading doesn't block.
    private static readonly (SafeFileHandle? Statistics, long Period) _group = OperatingSystem.IsLinux() ? Open() : default;

    /// <summary>Whether the machine, the container or the heap was nearly full at the last garbage collection.</summary>
    public static bool IsShortOfMemory => GC.GetGCMemoryInfo() is { Index: > 0 } last
        && (last.MemoryLoadBytes >= last.HighMemoryLoadThresholdBytes
            || last.TotalCommittedBytes >= 0.9 * last.TotalAvailableMemoryBytes);

    public static StoppedTimes Read()
    {
        var text = TextOf(_group.Statistics, stackalloc byte[MaximumText]);
        return new(
            MonotonicNanos.ToNanos(GC.GetTotalPauseDuration()),
            ThrottledIn(text) ?? 0,
            MonotonicNanos.ToNanos(Environment.CpuUsage.TotalTime),
            (ValueOf(text, "nr_throttled "u8) ?? 0) * _group.Period);
    }

    /// <summary>The nanoseconds of the scheduler's period, for both versions of control groups. 0: unknown.</summary>
    public static long PeriodIn(string folder) =>
        Array.Find([Path.Combine(folder, "cpu.max"), Path.Combine(folder, "cpu.cfs_period_us")], File.Exists) is { } file
            && long.TryParse(File.ReadAllText(file).Split(' ')[^1], CultureInfo.InvariantCulture, out var micros)
            ? micros * MonotonicNanos.PerMicrosecond
            : 0;

    /// <summary>The nanoseconds in the text of cpu.stat, for both versions of control groups. Null: it has none.</summary>
    public static long? ThrottledIn(ReadOnlySpan<byte> text) =>
        (ValueOf(text, "throttled_usec "u8) * MonotonicNanos.PerMicrosecond) ?? ValueOf(text, "throttled_time "u8);

    /// <summary>
    /// Where cpu.stat may be, by the lines of /proc/self/cgroup. A container may only see its own group, as the root.
    /// </summary>
    public static IEnumerable<string> FilesOf(IEnumerable<string> groups) =>
        from parts in groups.Select(line => line.Split(':', 3))
        where parts.Length == 3 && (parts[1].Length == 0 || parts[1].Split(',').Contains("cpu"))
        from name in (string[])[parts[2].TrimEnd('/'), ""]
        select $"{Root}{(parts[1].Length == 0 ? "" : "/")}{parts[1]}{name}/cpu.stat";

    private static long? ValueOf(ReadOnlySpan<byte> text, ReadOnlySpan<byte> key) =>
        text.IndexOf(key) is >= 0 and var at
            && Utf8Parser.TryParse(text[(at + key.Length)..], out long value, out _) ? value : null;

    private static ReadOnlySpan<byte> TextOf(SafeFileHandle? file, Span<byte> buffer)
    {
        try
        {
            return file is null ? [] : buffer[..RandomAccess.Read(file, buffer, 0)];
        }
        catch (IOException)
        {
            // The process was moved, and its group is gone.
            return [];
        }
    }

    private static (SafeFileHandle?, long) Open()
    {
        try
        {
            foreach (var path in FilesOf(File.ReadAllLines("/proc/self/cgroup")).Where(File.Exists))
            {
                var file = File.OpenHandle(path);
                if (ThrottledIn(TextOf(file, new byte[MaximumText])) is not null)
                    return (file, PeriodIn(Path.GetDirectoryName(path)!));
                file.Dispose();
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Throttling then counts as a blocked pool, or as a pause.
        }
        return default;
    }
}
