using ActorUdp.Workbench.Parity.Scenarios;

namespace ActorUdp.Workbench.Parity;

/// <summary>Intended differences between ActorUdp and DotNetty. docs/internals/workbench.md has the reasons.</summary>
internal static class IntendedDifferences
{
    private const string Lost = "has restarted. Messages that may be lost";

    private static readonly string[] _warnings =
    [
        "in untrusted mode", "has stopped answering",
        "its heartbeats are late", " is busy: ", " is responsive again", "This node has stalled",
    ];

    /// <summary>Whether only ActorUdp logs a warning.</summary>
    public static bool IncludeWarning(Scenario scenario, string line) =>
        _warnings.Any(part => line.Contains(part, StringComparison.Ordinal))
        || (line.Contains(Lost, StringComparison.Ordinal) && scenario.Steps.Any(step => step.Act == Act.Kill))
        || (line.Contains(nameof(RejectReason.WrongAddress), StringComparison.Ordinal)
            && scenario.Steps.Any(step => step.Act == Act.Misname));

    /// <summary>Whether the outcome of a step depends on how long messages wait for a killed node.</summary>
    /// <param name="scenario">The scenario.</param>
    /// <param name="index">The position of the step.</param>
    public static bool IncludeStep(Scenario scenario, int index)
    {
        var step = scenario.Steps[index];
        var stop = scenario.Steps.Take(index).ToList().FindLastIndex(earlier =>
            earlier.Node == step.Peer && IsLifecycle(earlier.Act));
        return stop >= 0 && scenario.Steps[stop].Act == Act.Kill && step.Act switch
        {
            // Only if messages wait for it.
            Act.Quiet => scenario.Steps.Take(index).Skip(stop).Any(later => later.Peer == step.Peer && IsContact(later.Act)),
            _ => IsContact(step.Act),
        };
    }

    /// <summary>Whether nothing depends on the outcome of a step, so that a short wait is enough.</summary>
    /// <param name="scenario">The scenario.</param>
    /// <param name="index">The position of the step.</param>
    public static bool IsUnimportant(Scenario scenario, int index) =>
        IncludeStep(scenario, index)

        // Messages that still wait would reach a system with another name.
        && scenario.Steps.Skip(index).FirstOrDefault(later =>
            later.Node == scenario.Steps[index].Peer && IsLifecycle(later.Act))?.Act != Act.Rename;

    private static bool IsContact(Act act) => act is Act.Identify or Act.Resolve or Act.Lose;

    private static bool IsLifecycle(Act act) => act is Act.Start or Act.Restart or Act.Rename or Act.End or Act.Kill;
}
