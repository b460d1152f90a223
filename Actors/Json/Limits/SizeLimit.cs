namespace ActorUdp.Json;

/// <summary>
/// Says when the writer of a message gives up. Shared objects can make a message grow without an end. Each method gets
/// <c>actor-udp.maximum-message-size</c>, or the highest number if the bytes aren't for a node. Thread-safe.
/// </summary>
internal static class SizeLimit
{
    // What a writer may add between two checks without a larger buffer.
    private const int Margin = 64 << 10;

    // While a buffer grows, it exists twice.
    private static readonly long _longestInHeap = (GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 4) - Margin;

    /// <summary>Whether one of Akka's serializers writes a message to another node on this thread.</summary>
    [field: ThreadStatic]
    public static bool IsForNode { get; set; }

    /// <summary>After so many bytes, writers give up. Until then, the report of a large message can name its size.</summary>
    public static long LongestWritten(int maximum) => maximum == int.MaxValue ? maximum : Math.Min(2L * maximum, _longestInHeap);

    /// <summary>The size to which a buffer grows at most, unless a single value needs more.</summary>
    public static int LargestBuffer(int maximum) => (int)Math.Min(LongestWritten(maximum) + Margin, Array.MaxLength);

    /// <summary>Whether a writer must give up. If not, its stream is kept from doubling beyond the limit.</summary>
    public static bool IsReached(Stream written, int maximum)
    {
        var longest = LongestWritten(maximum);
        if (written.Position <= longest / 2)
            return false;
        if (written.Position > longest)
            return true;
        if (written is MemoryStream buffer && buffer.Capacity < longest)
            buffer.Capacity = LargestBuffer(maximum);
        return false;
    }

    /// <summary>For a writer that has reached <see cref="LongestWritten"/>.</summary>
    public static MessageLimitException TooLarge(int maximum)
    {
        var written = LongestWritten(maximum);
        var limit = written < maximum
            ? "a quarter of this process's heap. Send less, or give it more memory"
            : $"actor-udp.maximum-message-size = {maximum}. Raise it on both nodes";
        return new($"more than {written} bytes exceed {limit}") { IsSize = true };
    }
}
