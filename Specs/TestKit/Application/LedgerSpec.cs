using System.Diagnostics;
using ActorUdp.Cli.Application;

namespace ActorUdp.Specs.TestKit.Application;

/// <summary>The ledger finds each kind of harm, and no other. The entries of a case are 0.6 s apart.</summary>
public sealed class LedgerSpec
{
    private static readonly Request _first = new(Traffic.Orders, "a", 1, "sender", "x", 0);
    private static readonly Request _second = _first with { Number = 2 };
    private static readonly Request _third = _first with { Number = 3 };
    private static readonly Request _asked = _first with { From = Source.Id };

    [Fact]
    public void Order_counts_only_for_one_sender_and_one_recipient()
    {
        Request[] sent = [_first with { Node = "c" }, _first with { From = "other" }, _second with { To = "y" }, _third];

        var verdict = Finds("", sent, [.. Enumerable.Reverse(sent).Select(request => Handled(request))]);

        Assert.Equal(4, verdict.Sent);
    }

    [Fact]
    public void A_request_that_nobody_handles_is_lost_also_if_it_is_the_first_or_the_last()
    {
        var other = _first with { Node = "c" };

        var verdict = Finds("3 lost", [_first, _second, _third, other], Handled(_second));

        Assert.Equal([_first, _third, other], verdict.Lost.Select(entry => entry.Request));
    }

    [Fact]
    public void A_repeated_request_is_not_overtaken_and_hides_no_loss() =>
        Finds("1 lost, 1 repeated", [_first, _second, _third], Handled(_first), Handled(_second), Handled(_first));

    [Fact]
    public void Each_request_after_a_later_one_is_overtaken() =>
        Finds("2 overtaken", [_first, _second, _third], Handled(_third), Handled(_first), Handled(_second));

    [Fact]
    public void The_order_in_the_journal_counts() =>
        Finds("1 overtaken", [_first, _second], Handled(_first, sequence: 2), Handled(_second, sequence: 1));

    [Fact]
    public void A_sequence_number_that_is_in_use_is_a_conflict()
    {
        Finds("1 written twice", [_first, _second], Handled(_first, sequence: 1), Handled(_second, sequence: 1));
        Finds("1 lost, 1 written twice", [_first], Handled(_first) with { Step = Step.Refused });
    }

    [Fact]
    public void An_answer_must_arrive_once_unless_its_node_ends()
    {
        Finds("", [_asked], Handled(_asked), Answered(_asked));
        Finds("1 repeated", [_asked], Handled(_asked), Answered(_asked), Answered(_asked));
        Finds("1 unanswered", [_asked], Handled(_asked));
        Finds("", [_asked], Handled(_asked), On("a", Step.NodeEnded));
        Finds("1 unanswered", [_asked], Handled(_asked), On("b", Step.NodeEnded), On("a", Step.NodeEnded));
    }

    [Theory]
    [InlineData(5, 1)]
    [InlineData(25, 0)]
    public void An_answer_may_miss_a_node_that_ends_during_a_slow_write(int tenthsOfWrite, int unanswered)
    {
        var stored = Handled(_asked, sequence: 1);
        Entry[] noted =
        [
            new(Step.Sent, 0, _asked.Node, _asked.From, _asked),
            stored with { At = tenthsOfWrite * Stopwatch.Frequency / 10 },
            On("a", Step.NodeEnded) with { At = 2 * Stopwatch.Frequency },
        ];

        var verdict = Ledger.Judge(Ledger.WithJournal(noted, [stored]))[Traffic.Orders];

        Assert.Equal(unanswered, verdict.Unanswered.Count);
    }

    [Fact]
    public void What_has_changed_or_reaches_somebody_else_is_wrong()
    {
        Finds("1 lost, 1 wrong", [_first], Handled(_first) with { Actor = "y" });
        Finds("1 lost, 1 wrong", [_first], Handled(_first with { SentAt = 7 }));
        Finds("1 lost, 1 wrong", [_asked], Answered(_asked));
        Finds("1 unanswered, 1 wrong", [_asked], Handled(_asked), Answered(_asked) with { Node = "c" });
        Finds("1 unanswered, 1 wrong", [_asked], Handled(_asked), Answered(_asked) with { Actor = "y" });
        Finds("1 unanswered, 1 wrong", [_asked], Handled(_asked), Answered(_asked with { Number = 9 }));
    }

    [Fact]
    public void An_actor_runs_twice_if_it_starts_before_it_or_its_node_has_ended()
    {
        Finds("1 ran twice", [_first], On("a", Step.Started), On("b", Step.Started), On("a", Step.Stopped), Handled(_first));
        Finds("", [_first], On("a", Step.Started), On("a", Step.Stopped), On("b", Step.Started), Handled(_first));
        Finds("", [_first], On("a", Step.Started), On("a", Step.NodeEnded), On("b", Step.Started), Handled(_first));
    }

    [Fact]
    public void Harm_to_another_kind_of_traffic_counts_apart() =>
        Finds("", [_first, _second with { Kind = Traffic.Timers }], Handled(_first));

    private static Entry Handled(Request request, long sequence = 0) => new(Step.Handled, 0, "b", request.To, request, sequence);

    private static Entry Answered(Request request) => new(Step.Answered, 0, request.Node, request.To, request);

    private static Entry On(string node, Step step) => new(step, 0, node, "x");

    private static TrafficVerdict Finds(string expected, Request[] sent, params Entry[] later)
    {
        using var temporary = new TempFolder();
        using var folder = new LedgerFolder(temporary.Path);
        var entries = sent.Select(request => new Entry(Step.Sent, 0, request.Node, request.From, request)).Concat(later);
        foreach (var (index, entry) in entries.Index().Reverse())
            folder.Add(entry with { At = index * Stopwatch.Frequency * 6 / 10 });

        var verdict = Ledger.Judge(folder.Read())[Traffic.Orders];

        Assert.Equal(expected, SimulatedService.HarmOf(verdict));
        Assert.Equal(expected is "" or "1 unanswered", verdict.IsFlawless);
        return verdict;
    }
}
