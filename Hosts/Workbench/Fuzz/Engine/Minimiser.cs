using System.Diagnostics;

namespace ActorUdp.Workbench.Fuzz.Engine;

/// <summary>
/// Minimizes an input that breaks an invariant. It removes parts, beginning with large ones, and then replaces bytes by zeros. It
/// keeps each change after which the same invariant breaks (delta debugging, Zeller and Hildebrandt 2002).
/// </summary>
internal static class Minimiser
{
    private static readonly TimeSpan _timeLimit = TimeSpan.FromSeconds(10);

    public static byte[] Minimise(FuzzTarget target, byte[] input, string invariant)
    {
        var trail = new FuzzTrail();
        var started = Stopwatch.GetTimestamp();
        for (var before = int.MaxValue; input.Length < before;)
        {
            before = input.Length;
            for (var size = Math.Max(1, input.Length / 2); size > 0; size /= 2)
            {
                for (var at = 0; at < input.Length;)
                    at += TryKeep(input.Splice(at, size, [])) ? 0 : size;
            }
        }
        for (var at = 0; at < input.Length; at++)
            TryKeep(input.Overwrite(at, [0]));
        return input;

        bool TryKeep(byte[] candidate)
        {
            var breaks = Stopwatch.GetElapsedTime(started) < _timeLimit && target.Check(candidate, trail)?.Invariant == invariant;
            input = breaks ? candidate : input;
            return breaks;
        }
    }
}
