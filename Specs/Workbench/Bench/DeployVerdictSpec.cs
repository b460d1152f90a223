using System.Diagnostics;
using ActorUdp.Workbench.Bench.Deploy;

namespace ActorUdp.Specs.Workbench.Bench;

/// <summary>The judge of <c>bench deploy</c>.</summary>
public sealed class DeployVerdictSpec
{
    [Fact]
    public void Order_counts_only_for_one_sender_and_one_entity()
    {
        var verdict = Judge([3, 1], Row("a", 2, number: 1, sender: 1), Row("a", 1, 2), Row("b", 2, 3), Row("b", 1, 1));

        Assert.True(verdict.IsFlawless);
        Assert.Equal(4, verdict.Sent);
    }

    [Fact]
    public void A_command_without_an_event_is_lost_also_if_it_is_the_first_or_the_last()
    {
        var verdict = Judge([3, 1], Row("a", 1, 2));

        Assert.Equal([(0, 1), (0, 3), (1, 1)], verdict.Lost.Select(fault => (fault.Sender, fault.Number)));
        Assert.Equal((3, 0, 0, 0), CountsOf(verdict));
    }

    [Fact]
    public void A_repeated_command_is_not_overtaken_and_hides_no_loss() =>
        Assert.Equal((1, 1, 0, 0), CountsOf(Judge([3], Row("a", 1, 1), Row("a", 2, 2), Row("a", 3, 1))));

    [Fact]
    public void Each_command_after_a_later_one_is_overtaken() =>
        Assert.Equal((0, 0, 2, 0), CountsOf(Judge([3], Row("a", 1, 3), Row("a", 2, 1), Row("a", 3, 2))));

    [Fact]
    public void Two_events_with_one_sequence_number_are_a_conflict() =>
        Assert.Equal((0, 0, 0, 1), CountsOf(Judge([2], Row("a", 1, 2), Row("a", 1, 1))));

    [Fact]
    public void Long_waits_that_overlap_are_one_period()
    {
        var (timeline, now, second) = (new Timeline(), Stopwatch.GetTimestamp(), Stopwatch.Frequency);
        Processed Waits(int from, int until) => new(0, 1, now + from * second, now + until * second);

        timeline.AddWaits([Waits(0, 3), Waits(2, 7), Waits(8, 8), Waits(10, 12)]);

        Assert.Collection(
            timeline.ToLines().Where(line => !line.EndsWith("END", StringComparison.Ordinal)),
            line => Assert.Contains("BEGIN: 2 commands", line, StringComparison.Ordinal),
            line => Assert.Contains("ENDS: 5.00 s", line, StringComparison.Ordinal),
            line => Assert.Contains("BEGIN: 1 commands", line, StringComparison.Ordinal),
            line => Assert.Contains("ENDS: 2.00 s", line, StringComparison.Ordinal));
    }

    private static JournalRow Row(string entity, long sequenceNumber, int number, int sender = 0) =>
        new(entity, sequenceNumber, Processed.Parse(new Processed(sender, number, SentAt: number, number + 1).ToBytes()));

    private static DeployVerdict Judge(int[] sent, params JournalRow[] rows) =>
        DeployVerdict.Of(sent.Index().ToDictionary(), rows);

    private static (int Lost, int Repeated, int Overtaken, int Conflicts) CountsOf(DeployVerdict verdict)
    {
        Assert.False(verdict.IsFlawless);
        return (verdict.Lost.Count, verdict.Repeated.Count, verdict.Overtaken.Count, verdict.Conflicts.Count);
    }
}
