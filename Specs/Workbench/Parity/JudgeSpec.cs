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
        .ToDictionary(parts => Outcomes.Parse(parts[0]), parts => double.Parse(parts[1], System.Globalization.CultureInfo.InvariantCulture))
        .GetValueOrDefault);
}
