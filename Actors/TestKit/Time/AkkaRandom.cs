using ActorUdp.Remote.Internals;

namespace ActorUdp.TestKit.Time;

/// <summary>
/// Replaces Akka's <c>ThreadLocalRandom</c>, from which it draws UIDs and partners for gossip. The numbers begin anew at each
/// point in time, so an additional draw doesn't change the rest of a run.
/// </summary>
internal sealed class AkkaRandom(SimulatedClock clock, Random seed) : Random(0)
{
    private readonly ulong _seed = (ulong)seed.NextInt64();
    private long _at = -1;
    private ulong _state;

    /// <summary>Akka uses these numbers on this thread until the result is disposed.</summary>
    public Usage Use()
    {
        var usage = new Usage(TestKitInternals.Randoms?.Value);
        TestKitInternals.Randoms?.Value = this;
        return usage;
    }

    public override int Next() => Next(int.MaxValue);

    public override int Next(int minValue, int maxValue) => (int)NextInt64(minValue, maxValue);

    public override void NextBytes(byte[] buffer) => NextBytes(buffer.AsSpan());

    // SplitMix64.
    protected override double Sample()
    {
        if (clock.Now is var now && now != _at)
            (_at, _state) = (now, Mix(_seed + (ulong)now));
        return (Mix(Interlocked.Add(ref _state, 0x9E3779B97F4A7C15)) >> 11) / (double)(1L << 53);
    }

    private static ulong Mix(ulong bits)
    {
        bits = (bits ^ (bits >> 30)) * 0xBF58476D1CE4E5B9;
        bits = (bits ^ (bits >> 27)) * 0x94D049BB133111EB;
        return bits ^ (bits >> 31);
    }

    /// <summary>Restores the thread's previous numbers when disposed.</summary>
    public readonly struct Usage(Random? previous) : IDisposable
    {
        public void Dispose() => TestKitInternals.Randoms?.Value = previous!;
    }
}
