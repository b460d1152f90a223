using System.Globalization;
using ActorUdp.Workbench.Parity.Scenarios;

namespace ActorUdp.Workbench.Parity;

/// <summary>A step that programs see differently.</summary>
/// <param name="Step">The step.</param>
/// <param name="ActorUdp">An outcome over ActorUdp.</param>
/// <param name="DotNetty">An outcome over DotNetty.</param>
/// <param name="Times">How many of the repeats had it.</param>
/// <param name="Repeats">The number of repeats.</param>
internal sealed record Difference(Step Step, Outcome ActorUdp, Outcome DotNetty, int Times, int Repeats)
{
    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture,
        $"{Step}: {Text(ActorUdp)} over ActorUdp ({Times} of {Repeats}), {Text(DotNetty)} over DotNetty");

    private static string Text(Outcome outcome) => string.Create(
        CultureInfo.InvariantCulture,
        $"{outcome.Text}{(outcome.Note.Length > 0 ? $" [{outcome.Note}]" : "")} after {outcome.Seconds:0.0} s");
}
