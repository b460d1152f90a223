using System.Text.Json.Nodes;
using ActorUdp.Cli.Console;

namespace ActorUdp.Workbench.Lab.Messages;

/// <summary>The figures of a transport: with all traffic of the scenario, and after the competing flows have ended.</summary>
internal sealed record AkkaFigures(PeriodFigures Measured, PeriodFigures? AfterFlows)
{
    internal IEnumerable<string> Problems => Measured.Problems.Union(AfterFlows?.Problems ?? []);
}

/// <summary>The results for a scenario. The properties are the keys of <c>--json</c>.</summary>
internal sealed record AkkaReport(
    AkkaScenario Scenario, LabConditions Conditions, JsonObject? Forwarder, AkkaFigures ActorUdp, AkkaFigures? DotNetty)
{
    private static readonly string[] _columns =
    [
        "transport", "goodput", "of the rate", "dropped", "TCP flows", "of fair share", "slowest/fastest", "Ask p50", "Ask p99",
    ];

    public string Status => ActorUdp.Problems.Any() ? "Failed" : "Ok";

    /// <summary>False if a transport has lacked processor time.</summary>
    public bool IsValid => !ActorUdp.Measured.LackedProcessorTime && DotNetty?.Measured.LackedProcessorTime != true;

    /// <summary>Prints a row for each transport and period, without the columns that don't apply.</summary>
    public void Print(bool isMarkdown)
    {
        string[][] rows = [.. Rows("ActorUdp", ActorUdp), .. Rows("DotNetty", DotNetty)];
        int[] used = [.. Enumerable.Range(0, _columns.Length).Where(i => rows.Any(row => row[i] != ""))];
        Output.Line($"{Scenario}");
        ResultTable.Print(used.Select(i => _columns[i]), rows.Select(row => used.Select(i => row[i]).ToArray()), isMarkdown);
        foreach (var problem in ActorUdp.Problems.Union(DotNetty?.Problems ?? []))
            Output.Line($"not valid: {problem}");
        if (!IsValid)
            Output.Line("not valid: the processors were nearly always busy, so the machine may be the limit instead of the path");
    }

    private static string Rates(params double[] bytesPerSecond) =>
        bytesPerSecond is [] ? "" : string.Join(", ", bytesPerSecond.Select(rate => $"{rate / 1e6:0.00}")) + " MB/s";

    private IEnumerable<string[]> Rows(string name, AkkaFigures? figures)
    {
        if (figures is not null)
            yield return Row(name, figures.Measured);
        if (figures?.AfterFlows is { } after)
            yield return Row($"{name}, {Scenario.AfterFlowsSeconds} s after the flows", after);
    }

    private string[] Row(string name, PeriodFigures of) =>
    [
        name, Rates(of.GoodputBytesPerSecond), $"{of.ShareOfRate:0.00}", $"{100 * of.DroppedShare:0.0} %",
        Rates(of.FlowsBytesPerSecond), $"{of.RatioToFairShare:0.00}", Scenario.Senders > 1 ? $"{of.SlowestToFastest:0.00}" : "",
        $"{of.Asks.P50Ms:0.00} ms",
        $"{of.Asks.P99Ms:0.00} ms" + (of.Asks.Unanswered > 0 ? $" ({of.Asks.Unanswered} unanswered)" : ""),
    ];
}
