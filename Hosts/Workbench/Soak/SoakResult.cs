using ActorUdp.Cli.Console;

namespace ActorUdp.Workbench.Soak;

/// <summary>How many clients were started, got an answer, and were killed while they were connected.</summary>
internal sealed record ClientCounts(int Started, int Answered, int Killed);

/// <summary>The result of a soak test. Its properties are the keys of <c>--json</c>.</summary>
/// <param name="Seed">Has determined the faults.</param>
/// <param name="Seconds">How long it took.</param>
/// <param name="IsInterrupted">Whether it was ended early.</param>
/// <param name="Messages">What has happened to the messages.</param>
/// <param name="Clients">What has happened to the clients.</param>
/// <param name="Faults">How often each kind of fault happened.</param>
/// <param name="Events">How often the nodes have reported each event.</param>
/// <param name="Growth">How much each quantity of each process has grown.</param>
/// <param name="Problems">All other problems.</param>
/// <param name="Folder">The folder with the plot and the samples.</param>
internal sealed record SoakResult(
    int Seed, double Seconds, bool IsInterrupted, SoakAccounts Messages, ClientCounts Clients,
    IReadOnlyDictionary<string, int> Faults, IReadOnlyDictionary<string, long> Events,
    Growth[] Growth, string[] Problems, string Folder)
{
    public bool IsClean => Messages.IsClean && Problems.Length == 0 && !Growth.Any(g => g.Excessive);

    public string Status => !IsClean ? "Failed" : IsInterrupted ? "Interrupted" : "Clean";

    public void Print()
    {
        var a = Messages;
        Output.Line(
            $"{Human.Count(a.Accepted)} messages accepted, {Human.Count(a.Delivered)} delivered; "
                + $"{Human.Count(a.Doubled)} doubled, {Human.Count(a.OutOfOrder)} out of order, "
                + $"{Human.Count(a.Damaged)} damaged, {Human.Count(a.LostInSilence)} lost without report");
        Output.Line(
            $"{Human.Count(a.Reported)} reported as undelivered, {Human.Count(a.ReportedWithoutCause)} of them to a peer that "
                + $"was never restarted; {Human.Count(a.LostWithTheSender)} lost with a killed sender");
        Output.Line(
            $"{Human.Count(Clients.Started)} clients, {Human.Count(Clients.Answered)} answered, "
                + $"{Human.Count(Clients.Killed)} killed");
        Output.Line($"faults: {string.Join(", ", Faults.Select(f => $"{f.Value} {f.Key}"))}");
        foreach (var growth in Growth.Where(g => g.Excessive || Growth.Length <= 20))
            Output.Line($"{growth}{(growth.Excessive ? " — grows too much" : "")}");
        if (Growth.Length == 0)
            Output.Line("growth: not judged; that needs the samples of two minutes");
        foreach (var problem in Problems)
            Output.Line($"PROBLEM: {problem}");
        var ended = !IsClean ? "NOT clean" : IsInterrupted ? "interrupted, clean so far" : "clean";
        Output.Line($"{Seconds / 60:0.0} min, seed {Seed}: {ended}; see {Path.Combine(Folder, SoakRun.PlotName)}");
    }
}
