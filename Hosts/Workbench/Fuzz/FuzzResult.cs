using ActorUdp.Cli.Console;

namespace ActorUdp.Workbench.Fuzz;

/// <summary>An input that broke an invariant. It was minimized and written to a file.</summary>
internal sealed record FuzzFailure(string Target, string Invariant, string Detail, int Worker, long Case, int Bytes, string File)
{
    /// <summary>The command that runs it again.</summary>
    public string Replay => $"./actorudp fuzz --replay {File}";
}

/// <summary>The figures of all workers for a target.</summary>
internal sealed record TargetResult(
    string Name, long Cases, int Behaviours, int Discovered, int Written, Dictionary<string, long> Outcomes)
{
    public long Inputs => Outcomes.Values.Sum();
}

/// <summary>The result of a run of the fuzzer. Its properties are the keys of <c>--json</c>.</summary>
internal sealed record FuzzResult(
    ulong Seed, int Workers, double Seconds, bool IsInterrupted, TargetResult[] Targets, FuzzFailure? Failure)
{
    public string Status => Failure is not null ? "Failed" : IsInterrupted ? "Interrupted" : "Clean";

    public long Inputs => Targets.Sum(t => t.Inputs);

    public long Cases => Targets.Sum(t => t.Cases);

    public long InputsPerSecond => (long)(Inputs / Seconds);

    /// <summary>Lists the most frequent outcomes.</summary>
    public static string Text(Dictionary<string, long> outcomes) =>
        string.Join(", ", outcomes.OrderByDescending(o => o.Value).Take(4).Select(o => $"{o.Key} {Human.Count(o.Value)}"));

    public void Print()
    {
        foreach (var t in Targets)
            Output.Line($"{t.Name,-18} {Human.Count(t.Inputs),14} inputs {t.Behaviours,6} behaviours  {Text(t.Outcomes)}");
        if (Failure is { } failure)
        {
            Output.Line(
                $"FAILED: {failure.Target}, seed {Seed}, worker {failure.Worker}, case {Human.Count(failure.Case)}: "
                    + $"{failure.Invariant}");
            Output.Line(Human.Clean(failure.Detail).Replace("\\x0a", "\n", StringComparison.Ordinal));
            Output.Line($"{failure.Bytes} bytes in {failure.File}");
            Output.Line($"replay: {failure.Replay}");
        }
        var ended = Failure is not null ? "failed" : IsInterrupted ? "interrupted, clean so far" : "clean";
        Output.Line($"{Human.Count(Inputs)} inputs in {Seconds:0.0} s ({Human.Count(InputsPerSecond)} a second)"
            + $" on {Workers} threads, seed {Seed}: {ended}");
    }
}
