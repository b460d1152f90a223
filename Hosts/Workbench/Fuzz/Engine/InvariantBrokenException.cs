using System.Diagnostics.CodeAnalysis;

namespace ActorUdp.Workbench.Fuzz.Engine;

/// <summary>An input has broken an invariant. The message is the same for all inputs that break it.</summary>
internal sealed class InvariantBrokenException(string invariant, string? detail = null)
    : Exception(detail is null ? invariant : $"{invariant} ({detail})")
{
    public string Invariant { get; } = invariant;
}

/// <summary>Checks invariants.</summary>
internal static class Must
{
    public static void Hold([DoesNotReturnIf(false)] bool condition, string invariant)
    {
        if (!condition)
            throw new InvariantBrokenException(invariant);
    }

    /// <summary>As <see cref="Hold(bool, string)"/>, with details that are created only if needed.</summary>
    public static void BeAtMost(long value, long bound, string invariant)
    {
        if (value > bound)
            throw new InvariantBrokenException(invariant, $"{value} > {bound}");
    }

    public static void Equal<T>(T expected, T actual, string invariant)
        where T : IEquatable<T>
    {
        if (!expected.Equals(actual))
            throw new InvariantBrokenException(invariant, $"{expected} became {actual}");
    }
}
