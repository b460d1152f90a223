using System.Diagnostics;
using ActorUdp.Workbench.Lab;

namespace ActorUdp.Specs.Workbench.Lab;

public class PingSeriesSpec
{
    private static readonly long _millisecond = Stopwatch.Frequency / 1_000;

    [Fact]
    public async Task Pings_that_were_held_up_count_from_when_they_were_due()
    {
        using var ended = new CancellationTokenSource();

        // The first one blocks for more than five intervals.
        var pings = new PingSeries(_ => ping => Thread.Sleep(ping[0] == 0 ? 70 : 0), ended.Token);
        await Eventually.Holds(() => pings.Log().Sent.Count > 5, () => "too few pings");
        await ended.CancelAsync();

        var sent = pings.Log().Sent;
        Assert.All(Enumerable.Range(2, 4), i => Assert.Equal(10 * _millisecond, sent[i] - sent[i - 1]));
    }

    [Fact]
    public void Only_pings_that_were_sent_in_the_time_asked_for_count_and_those_without_an_answer_have_no_time()
    {
        var figures = Log((1, 900), (10, 12), (15, 0), (20, 24), (30, 39), (40, 900))
            .Between(10 * _millisecond, 40 * _millisecond);

        Assert.Equal((3, 1, 4, 9), (figures.Answered, figures.Unanswered, Math.Round(figures.P50Ms), Math.Round(figures.MaxMs)));
    }

    [Fact]
    public void The_first_answer_after_a_time_may_be_to_an_earlier_ping()
    {
        var log = Log((10, 55), (20, 54), (30, 31), (60, 61));

        Assert.Equal(54 * _millisecond, log.FirstAnswerAfter(40 * _millisecond));
        Assert.Null(log.FirstAnswerAfter(62 * _millisecond));
    }

    private static PingLog Log(params (long Sent, long Answered)[] pings) =>
        new([.. pings.Select(p => p.Sent * _millisecond)], [.. pings.Select(p => p.Answered * _millisecond)]);
}
