using ActorUdp.Specs.TestKit.Support;
using Xunit.Abstractions;

namespace ActorUdp.Specs.TestKit.Deployments;

/// <summary>
/// The seed determines an application and the nodes that leave. Each runs with <c>lossless-hand-off</c> and without.
/// <see cref="RandomDeploymentsSpec"/> says how to choose other seeds.
/// </summary>
[Trait("Category", "Slow")]
public sealed class RandomApplicationsSpec(ITestOutputHelper output)
{
    [Fact]
    public async Task The_hand_off_keeps_its_promises_and_is_no_worse_than_Akka_elsewhere()
    {
        List<string> faults = [];
        List<(int On, int Off)> unfinished = [], halfDone = [];
        foreach (var seed in RandomDeploymentsSpec.Seeds)
        {
            var application = Application.Draw(new(seed));
            var on = await ApplicationRun.Of(application, seed, isOn: true, RandomOrder.Applies(seed));
            var off = await ApplicationRun.Of(application, seed, isOn: false, RandomOrder.Applies(seed));
            output.WriteLine($"seed {seed}: guaranteed {application.IsGuaranteed}, successors {application.Successors} of "
                + $"{application.Stages.Length}; unfinished {on.Unfinished} ({off.Unfinished} without), half done {on.HalfDone} "
                + $"({off.HalfDone}), {on.Duration:0.0} s ({off.Duration:0.0} s)");
            if (!application.IsGuaranteed)
            {
                unfinished.Add((on.Unfinished, off.Unfinished));
                halfDone.Add((on.HalfDone, off.HalfDone));
            }
            if (FaultOf(application, on) is { } fault)
                faults.Add($"seed {seed}: {fault}\n{application.Describe()}\n{string.Join('\n', on.Warnings.Take(5))}");
        }

        Assert.True(faults is [], string.Join("\n\n", faults));
        Assert.InRange(unfinished.Sum(one => one.On), 0, unfinished.Sum(one => one.Off));
        Assert.InRange(halfDone.Sum(one => one.On), 0, halfDone.Sum(one => one.Off));
    }

    private static string? FaultOf(Application application, ApplicationRun run) => run switch
    {
        { Duplicates: [var first, ..] } => $"{first}",
        { HasRepeated: true } => "An order was repeated.",
        { Unfinished: > 0 } when application.IsGuaranteed => $"{run.Unfinished} orders are unfinished.",
        { Unfinished: 0, Warnings: not [] } when application.IsGuaranteed => "Nothing is lost, but a node warns.",
        _ when run.Waited() > application.GracePeriod / 3.0 => $"A node has waited for {run.Waited()} s.",
        _ when application.Successors == 0 && run.Waited(phases: 2) > 0.3 => "A node has waited without a successor.",
        _ when run.LosingStages.FirstOrDefault(stage => !run.Warnings.Any(line => line.Contains(stage, StringComparison.Ordinal)))
            is { } stage => $"No warning names {stage}.",
        _ => null,
    };
}
