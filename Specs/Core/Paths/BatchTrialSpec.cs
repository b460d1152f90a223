using ActorUdp.Protocol;

namespace ActorUdp.Specs.Core.Paths;

public sealed class BatchTrialSpec
{
    private const int Bursts = 20_000;

    [Theory]
    [InlineData(1.0, 0.0)]
    [InlineData(1.0, 0.1)]
    [InlineData(0.3, 0.0)]
    public void Batches_that_are_damaged_much_more_often_are_hardly_sent(double ofBatches, double ofOthers)
    {
        for (var seed = 0; seed < 20; seed++)
            Assert.InRange(Run(seed, ofBatches, ofOthers).Batches, 1, Bursts / 5);
    }

    [Theory]
    [InlineData(0.01)]
    [InlineData(0.2)]
    [InlineData(1.0)]
    public void Damage_to_all_bursts_is_not_blamed_on_batches(double share)
    {
        for (var seed = 0; seed < 20; seed++)
        {
            var (batches, wasBlamed) = Run(seed, share, share);
            Assert.False(wasBlamed, $"seed {seed}");
            Assert.InRange(batches, 0.95 * Bursts, Bursts);
        }
    }

    private static (int Batches, bool WasBlamed) Run(int seed, double ofBatches, double ofOthers)
    {
        var random = new Random(seed);
        var trial = new BatchTrial((ulong)random.NextInt64());
        var batches = 0;
        var wasBlamed = false;
        for (var burst = 0; burst < Bursts; burst++)
        {
            var now = burst * MonotonicNanos.PerMillisecond;
            var kind = trial.Choose(now);
            var isBatch = kind is BurstKind.Batch or BurstKind.DrawnBatch;
            batches += isBatch ? 1 : 0;
            if (random.NextDouble() < (isBatch ? ofBatches : ofOthers))
                wasBlamed |= trial.OnLost(kind, now, now);
            else
                trial.OnArrived(kind, now, now);
        }
        return (batches, wasBlamed);
    }
}
