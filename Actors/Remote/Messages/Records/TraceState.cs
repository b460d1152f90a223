namespace ActorUdp.Remote.Messages;

/// <summary>The limits of the header <c>tracestate</c>, from W3C's Trace Context.</summary>
internal static class TraceState
{
    /// <summary>The length that must be passed on.</summary>
    public const int MaximumLength = 512;

    // Longer entries are removed first.
    private const int LongEntry = 128;

    /// <summary>Whether it may travel. HTTP clients copy it into a header.</summary>
    public static bool IsValid(string state) =>
        state.Length <= MaximumLength && !state.Replace('\t', ' ').AsSpan().ContainsAnyExceptInRange(' ', '~');

    /// <summary>The part that may travel; empty: none.</summary>
    public static string Fit(string? state)
    {
        if (state is null)
            return "";
        var fitting = state.Length > MaximumLength ? Shorten(state) : state;
        return IsValid(fitting) ? fitting : "";
    }

    /// <summary>Removes whole entries until the rest fits: first the long ones, and then others, each from the end.</summary>
    private static string Shorten(string state)
    {
        List<string> entries = [.. state.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)];
        var length = entries.Sum(entry => entry.Length + 1) - 1;
        RemoveLongerThan(LongEntry);
        RemoveLongerThan(0);
        return string.Join(',', entries);

        void RemoveLongerThan(int limit)
        {
            for (var i = entries.Count - 1; i >= 0 && length > MaximumLength; i--)
            {
                if (entries[i].Length <= limit)
                    continue;
                length -= entries[i].Length + 1;
                entries.RemoveAt(i);
            }
        }
    }
}
