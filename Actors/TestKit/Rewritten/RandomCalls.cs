using ActorUdp.TestKit.Time;

namespace ActorUdp.TestKit.Rewritten;

/// <summary>Inside the simulation, the seed determines these numbers, such as the jitter of a retry.</summary>
[Replaces(typeof(Random))]
internal static class RandomCalls
{
    private static readonly AmbientRandom _shared = new();

    public static Random GetShared() => _shared;

    public static Random New() => Turns.Simulating is { } turns ? new(turns.ApplicationRandom.Next()) : new();

    /// <summary>Code may keep it in a static field, so it decides anew at each call.</summary>
    private sealed class AmbientRandom : Random
    {
        private static Random Current => Turns.Simulating?.ApplicationRandom ?? Shared;

        public override int Next() => Current.Next();

        public override int Next(int maxValue) => Current.Next(maxValue);

        public override int Next(int minValue, int maxValue) => Current.Next(minValue, maxValue);

        public override long NextInt64() => Current.NextInt64();

        public override long NextInt64(long maxValue) => Current.NextInt64(maxValue);

        public override long NextInt64(long minValue, long maxValue) => Current.NextInt64(minValue, maxValue);

        public override float NextSingle() => Current.NextSingle();

        public override double NextDouble() => Current.NextDouble();

        public override void NextBytes(byte[] buffer) => Current.NextBytes(buffer);

        public override void NextBytes(Span<byte> buffer) => Current.NextBytes(buffer);
    }
}
