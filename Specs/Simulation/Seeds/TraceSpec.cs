using ActorUdp.Simulation.Runs;

namespace ActorUdp.Specs.Simulation.Seeds;

/// <summary>The seed determines the whole run, so any run can be replayed.</summary>
public class TraceSpec
{
    [Fact]
    public void A_seed_gives_the_same_trace_twice()
    {
        for (var seed = 0; seed < 12; seed++)
        {
            var once = Trace(seed);
            Assert.True(once.Count > 20, $"{once.Count} lines");
            AssertSame(once, Trace(seed));
        }
    }

    [Fact]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    public async Task Parallel_runs_do_not_affect_a_trace()
    {
        var alone = Enumerable.Range(20, 8).Select(Trace).ToArray();
        var together = await Task.WhenAll(Enumerable.Range(20, 8).Select(seed => Task.Run(() => Trace(seed))));
        for (var i = 0; i < alone.Length; i++)
            AssertSame(alone[i], together[i]);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void Tracing_does_not_affect_a_run()
    {
        for (var seed = 40; seed < 60; seed++)
        {
            var plain = SimulationRun.Execute(seed).Counters;
            var traced = SimulationRun.Execute(seed, _ => { }).Counters;
            Assert.Equal(
                (plain.DatagramsSent, plain.MessagesDelivered, plain.BytesDelivered, plain.VirtualTime),
                (traced.DatagramsSent, traced.MessagesDelivered, traced.BytesDelivered, traced.VirtualTime));
        }
    }

    [Fact]
    public void Different_seeds_give_different_traces() => Assert.NotEqual(Trace(1), Trace(2));

    [Fact]
    [Trait("Category", "Slow")]
    public void The_number_of_threads_does_not_affect_the_counters()
    {
        var one = SimulationBatch.Run(100, 40, 1);
        var four = SimulationBatch.Run(100, 40, 4);
        Assert.Null(one.Failure);
        Assert.Equal(Figures(one), Figures(four));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void A_cancelled_batch_returns_its_results()
    {
        using var cancellation = new CancellationTokenSource();
        var summary = SimulationBatch.Run(
            200,
            1_000_000,
            2,
            done =>
            {
                if (done == 3)
                    cancellation.Cancel();
            },
            cancellation.Token);
        Assert.Null(summary.Failure);
        Assert.InRange(summary.Counters.Seeds, 3, 5);
    }

    // Assert.Equal is slow, but shows the difference.
    private static void AssertSame(List<string> expected, List<string> actual)
    {
        if (!expected.SequenceEqual(actual))
            Assert.Equal(expected, actual);
    }

    private static List<string> Trace(int seed)
    {
        var lines = new List<string>();
        var result = SimulationRun.Execute(seed, lines.Add);
        Assert.Null(result.Failure);
        return lines;
    }

    private static string Figures(SimulationSummary summary) => string.Join(
        ' ',
        typeof(SimulationCounters).GetProperties().Select(p => $"{p.Name}={p.GetValue(summary.Counters)}"));
}
