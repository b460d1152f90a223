using System.Diagnostics;
using ActorUdp.Cli.Application;
using ActorUdp.Workbench.Bench.Deploy;

namespace ActorUdp.Specs.Workbench.Bench;

/// <summary>The timeline of <c>bench deploy</c>.</summary>
public sealed class TimelineSpec
{
    [Fact]
    public void Long_waits_that_overlap_are_one_period()
    {
        var (timeline, now, second) = (new Timeline(), Stopwatch.GetTimestamp(), Stopwatch.Frequency);
        Entry Waits(int from, int until) =>
            new(Step.Handled, now + until * second, "b", "x", new(Traffic.Orders, "a", 1, Source.Id, "x", now + from * second));

        timeline.AddWaits([Waits(0, 3), Waits(2, 7), Waits(8, 8), Waits(10, 12)]);

        Assert.Collection(
            timeline.ToLines().Where(line => !line.EndsWith("END", StringComparison.Ordinal)),
            line => Assert.Contains("BEGIN: 2 commands", line, StringComparison.Ordinal),
            line => Assert.Contains("ENDS: 5.00 s", line, StringComparison.Ordinal),
            line => Assert.Contains("BEGIN: 1 commands", line, StringComparison.Ordinal),
            line => Assert.Contains("ENDS: 2.00 s", line, StringComparison.Ordinal));
    }
}
