using ActorUdp.Remote.Internals;
using ActorUdp.TestKit.Time;
using Akka.Util.Internal;

namespace ActorUdp.TestKit.Rewritten;

/// <summary>
/// Distributed Data numbers its changes with one counter for the whole process. The numbers decide how long its messages are, and
/// so when they arrive. Therefore, each network counts for itself.
/// </summary>
[Replaces(typeof(AtomicCounterLong))]
internal static class VersionCalls
{
    public static long GetAndIncrement(AtomicCounterLong counter)
    {
        // The real counter always runs, so it is never behind that of a network.
        var real = counter.GetAndIncrement();
        if (!ReferenceEquals(counter, TestKitInternals.VersionCounter.Value))
            return real;
        return Turns.Simulating?.Versions.Next() ?? VersionCounter.NoteOutside(real);
    }
}

/// <summary>
/// The versions of one network. They also stay above those that its test has made outside the nodes. Thread-safe.
/// </summary>
internal sealed class VersionCounter
{
    private static long _latestOutside;

    private readonly Lock _lock = new();
    private readonly long _outsideBefore = Volatile.Read(ref _latestOutside);
    private long _latest;

    public static long NoteOutside(long version)
    {
        Volatile.Write(ref _latestOutside, version);
        return version;
    }

    public long Next()
    {
        lock (_lock)
        {
            var outside = Volatile.Read(ref _latestOutside);
            if (outside != _outsideBefore)
                _latest = Math.Max(_latest, outside);
            return ++_latest;
        }
    }
}
