using ActorUdp.Judge.Results;
using ActorUdp.Judge.Runs;

namespace ActorUdp.Specs.Workbench.Parity;

/// <summary>The rules of <c>parity --simulated</c>. Each text is a run, with its outcomes that aren't 0.</summary>
public sealed class JudgeSpec
{
    [Theory]
    [InlineData("timeouts=440", "timeouts=430", "")]
    [InlineData("timeouts=70", "", "timeouts")]
    [InlineData("half-done=30", "lost=500 half-done=3", "half-done")]
    [InlineData("wait=4 ending=20", "wait=1 ending=3", "")]
    [InlineData("wait=6 timeouts=1", "wait=1", "wait")]
    [InlineData("ending=30 killed=1", "ending=12", "killed ending")]
    public void Outcomes_are_judged_one_by_one_and_only_time_can_be_traded(string ours, string akka, string worse) =>
        Assert.Equal(worse, Names(new Comparison([Run(ours)], [Run(akka)]).AgainstAkka()));

    [Theory]
    [InlineData("twice")]
    [InlineData("repeated")]
    [InlineData("overtaken")]
    [InlineData("downed")]
    [InlineData("second-cluster")]
    public void A_single_case_in_one_seed_is_a_fault_unless_Akka_has_it_too(string outcome)
    {
        Figures[] once = [Run($"{outcome}=1"), .. Enumerable.Repeat(Run(""), 12)];

        Assert.Equal(outcome, Names(new Comparison(once, [Run("")]).AgainstAkka()));
        Assert.Empty(new Comparison(once, once).AgainstAkka());
    }

    [Fact]
    public void A_fault_in_a_third_of_the_seeds_counts_although_the_median_hides_it() =>
        Assert.Equal("lost", Names(new Comparison([Run(""), Run("lost=90"), Run("")], [Run("")]).AgainstAkka()));

    [Theory]
    [InlineData(5, 4, "")]
    [InlineData(5, 2, "lost")]
    [InlineData(8, 4, "lost")]
    public void Medians_that_differ_by_chance_are_no_fault(int ourBadRuns, int akkasBadRuns, string worse)
    {
        Assert.Equal(worse, Names(new Comparison(NineRuns(ourBadRuns), NineRuns(akkasBadRuns)).AgainstAkka()));

        static Figures[] NineRuns(int bad) => [.. Enumerable.Range(0, 9).Select(run => Run(run < bad ? "lost=300" : ""))];
    }

    [Theory]
    [InlineData("lost=30,lost=40,lost=35", ",,", true)]
    [InlineData("lost=30,lost=40,lost=35", "lost=31,lost=38,lost=35", true)]
    [InlineData("lost=30,,lost=35", ",,", false)]
    [InlineData("twice=1,,", ",,", false)]
    public void Whether_a_cell_needs_more_seeds_does_not_depend_on_who_leads(string one, string other, bool isClear)
    {
        Figures[] first = [.. one.Split(',').Select(Run)];
        Figures[] second = [.. other.Split(',').Select(Run)];

        Assert.Equal(isClear, new Comparison(first, second).IsClear);
        Assert.Equal(isClear, new Comparison(second, first).IsClear);
    }

    [Theory]
    [InlineData("lost=30", "lost=31", true)]
    [InlineData("lost=30", "", false)]
    [InlineData("ending=9", "ending=3", true)]
    [InlineData("ending=9 timeouts=1", "ending=3", false)]
    public void Whether_one_seed_is_enough_does_not_depend_on_who_leads(string one, string other, bool areAlike)
    {
        Assert.Equal(areAlike, new Comparison([Run(one)], [Run(other)]).AreAlike);
        Assert.Equal(areAlike, new Comparison([Run(other)], [Run(one)]).AreAlike);
    }

    [Theory]
    [InlineData(17, 11, 1, "timeouts")]
    [InlineData(17, 0, 12, "")]
    [InlineData(13, 16, 0, "")]
    [InlineData(1, 11, 17, "")]
    public void A_small_difference_counts_if_most_cells_of_a_column_have_it(int worse, int same, int better, string faults)
    {
        Comparison[] cells = [.. Cells(worse, timeouts: 77), .. Cells(same, timeouts: 76), .. Cells(better, timeouts: 75)];

        Assert.All(cells, cell => Assert.Empty(cell.AgainstAkka()));
        Assert.Equal(faults, Names(new Column("seed-restart", cells).Faults));

        static IEnumerable<Comparison> Cells(int count, int timeouts) =>
            Enumerable.Repeat(new Comparison([Run($"timeouts={timeouts}")], [Run("timeouts=76")]), count);
    }

    [Theory]
    [InlineData("timeouts=150", "")]
    [InlineData("timeouts=151", "timeouts")]
    [InlineData("timeouts=150 lost=20", "lost")]
    public void An_excuse_only_covers_its_outcomes_up_to_their_limits(string ours, string remaining)
    {
        var comparison = new Comparison([Run(ours)], [Run("timeouts=99")]);

        var sorted = SortedFaults.Of(
            [.. comparison.AgainstAkka()], comparison, [KnownCell.Parse("*/crash timeouts*1.5: a reason")]);

        Assert.Equal(remaining, Names(sorted.Faults));
    }

    [Fact]
    public void The_limit_of_an_excuse_also_applies_to_the_worst_run() => Assert.False(
        KnownCell.Parse("*/crash lost*2: a reason")
            .Covers(new(Outcome.Lost, IsAgainstAkka: true), new([Run(""), Run(""), Run("lost=90")], [Run("")])));

    [Theory]
    [InlineData("timeouts")]
    [InlineData("timeouts*Infinity")]
    public void An_excuse_needs_a_limit(string outcome) =>
        Assert.Throws<FormatException>(() => KnownCell.Parse($"*/crash {outcome}: a reason"));

    [Fact]
    public void A_gain_over_Akka_does_not_excuse_a_step_back()
    {
        var comparison = new Comparison([Run("lost=1 wait=4.5")], [Run("lost=30")]);

        Assert.Equal("wait", Names(comparison.AgainstTable(Run("wait=1"))));
        Assert.Equal("lost", Names(comparison.AgainstPromise(Run("wait=1"))));
    }

    [Fact]
    public void The_applications_only_know_Akka() => Assert.All(
        Directory.GetFiles(Path.Combine(Readme.Repository, "Hosts", "Judge", "Applications")),
        file => Assert.DoesNotMatch("actor-udp|ActorUdp(?!.Judge.Applications;)", File.ReadAllText(file)));

    private static string Names(IEnumerable<Fault> faults) => string.Join(' ', faults.Select(fault => fault.Outcome.Name()));

    private static Figures Run(string text) => Figures.Of(text.Split(' ', StringSplitOptions.RemoveEmptyEntries)
        .Select(figure => figure.Split('='))
        .ToDictionary(
            parts => Outcomes.Parse(parts[0]), parts => double.Parse(parts[1], System.Globalization.CultureInfo.InvariantCulture))
        .GetValueOrDefault);
}
