using System.Buffers.Text;
using ActorUdp.Protocol;
using Microsoft.Win32.SafeHandles;

namespace ActorUdp.Remote;

/// <summary>Reads for how long the garbage collector and the limit of a Linux container have stopped this process.</summary>
internal static class ProcessStops
{
    private const string Root = "/sys/fs/cgroup";

    // The kernel makes the content in memory, so reading doesn't block.
    private static readonly SafeFileHandle? _statistics = OperatingSystem.IsLinux() ? Open() : null;

    public static StoppedTimes Read() => new(MonotonicNanos.ToNanos(GC.GetTotalPauseDuration()), Throttled(_statistics) ?? 0);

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

    private static long? Throttled(SafeFileHandle? file)
    {
        Span<byte> text = stackalloc byte[1024];
        try
        {
            return file is null ? null : ThrottledIn(text[..RandomAccess.Read(file, text, 0)]);
        }
        catch (IOException)
        {
            // The process was moved, and its group is gone.
            return null;
        }
    }

    private static SafeFileHandle? Open()
    {
        try
        {
            foreach (var path in FilesOf(File.ReadAllLines("/proc/self/cgroup")).Where(File.Exists))
            {
                var file = File.OpenHandle(path);
                if (Throttled(file) is not null)
                    return file;
                file.Dispose();
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Throttling then counts as a blocked pool, or as a pause.
        }
        return null;
    }
}
