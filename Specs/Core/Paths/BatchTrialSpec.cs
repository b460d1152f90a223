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

    [Fact]
    public void A_fault_that_begins_after_a_long_trial_does_not_wait_for_the_end_of_the_rest()
    {
        var trial = new BatchTrial(seed: 1);
        var now = MonotonicNanos.PerSecond;
        trial.OnLost(BurstKind.Batch, sentAt: 0, now: 0);
        trial.OnLost(BurstKind.DrawnSingle, now, now);

        for (var burst = 0; burst < 100; burst++)
        {
            now += MonotonicNanos.PerMillisecond;
            var kind = trial.Choose(now);
            if (kind is BurstKind.Batch or BurstKind.DrawnBatch)
                trial.OnLost(kind, now, now);
        }

        Assert.True(trial.AreLost);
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
