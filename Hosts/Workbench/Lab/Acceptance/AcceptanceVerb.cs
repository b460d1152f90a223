using System.CommandLine;
using System.Globalization;
using ActorUdp.Cli.Console;
using ActorUdp.Workbench.Bench;
using ActorUdp.Workbench.Lab.Messages;

namespace ActorUdp.Workbench.Lab.Acceptance;

/// <summary><c>actorudp lab acceptance</c>: measures the <see cref="AcceptanceTable"/>.</summary>
internal static class AcceptanceVerb
{
    private static readonly string[] _columns = ["path", "figure", "value", "limit", "holds"];

    public static Command Create()
    {
        var rows = ListOption.Create("--rows", "Only these rows", "all", "ROWS", AcceptanceTable.Rows, row => row.Name);
        var rtts = ListOption.Create(
            "--rtts", "Only these round-trip times in milliseconds", "all", "MS", AcceptanceTable.RttsMs,
            rtt => rtt.ToString(CultureInfo.InvariantCulture));
        var runs = Verb.Number("--runs", "The number of runs of each path. Default: 3, and 7 for Ask with loss.", "N", 1, 1_000);
        var rivals = ListOption.Create<Subject>(
            "--vs", "The rival whose rate each path must reach, or none", "none", "RIVAL", [Subject.Akka], _ => "dotnetty", true);
        var markdown = LabCommand.MarkdownOption();
        var verb = new BenchVerb(
            "acceptance", "Runs `lab akka` on policed, shared and lossy paths, and prints each figure beside its limit. "
                + "All rows take about an hour. The exit code is 1 if a limit doesn't hold.",
            AkkaMeasurement.Defaults, "--seconds", "--warm-up", "--config", "--set") { rows, rtts, runs, rivals, markdown };
        verb.Validators.Add(LabCommand.CheckSubcommand);
        return verb.Does(session => LabCommand.RunAsync(session, async say =>
        {
            var parsed = session.Parsed;
            var cells = from row in parsed.GetValue(rows) ?? AcceptanceTable.Rows
                        from rtt in parsed.GetValue(rtts) ?? AcceptanceTable.RttsMs
                        from cell in row.CellsOf(rtt)
                        select (row.Name, cell);
            var comparesRates = parsed.GetValue(rivals) is [_, ..];
            List<CellResult> results = [];
            foreach ((var row, var cell) in cells)
            {
                var options = session.Options with
                {
                    Runs = parsed.GetValue(runs) ?? cell.Runs,
                    Rivals = cell.NeedsDotNetty || comparesRates ? [Subject.Akka] : [],
                };
                var measurement = new AkkaMeasurement(cell.Scenario, options, session.Cancelled);
                var report = await measurement.RunAsync(say, needsRival: ours => Misses(cell.Judge(ours)));
                Check[] checks = [.. cell.Judge(report), .. report.ActorUdp.Problems.Select(text => Check.AtMost(text, 1, 0))];
                if (comparesRates)
                    checks = [.. checks.Union(AcceptanceTable.AgainstDotNetty(report))];
                if (Misses(checks))
                    checks = [.. checks, .. OfDotNetty(cell, report)];
                var validity = report.IsValid ? "" : " (not valid: too little processor time)";
                results.Add(new CellResult(row, $"{cell.Scenario}{validity}", checks, report));
                say("  " + string.Join("; ", checks.Select(check => $"{check.Figure} {check.Value:0.00}{Mark(check)}")));
            }
            var holds = !Misses(results.SelectMany(result => result.Checks));
            if (session.IsJson)
                Output.Json(JsonResult.Of(new { Status = holds ? "Ok" : "Failed", Cells = results }));
            else
                ResultTable.Print(_columns, results.SelectMany(Lines), parsed.GetValue(markdown));
            return holds;
        }));
    }

    private static bool Misses(IEnumerable<Check> checks) => checks.Any(check => check.Holds == false);

    private static IEnumerable<Check> OfDotNetty(Cell cell, AkkaReport report) => report.DotNetty is { } rival
        ? cell.Judge(report with { ActorUdp = rival, DotNetty = null })
            .Select(check => new Check($"DotNetty: {check.Figure}", check.Value, ""))
        : [];

    private static string Mark(Check check) => check.Holds == false ? $" (NOT {check.Limit})" : "";

    private static IEnumerable<string[]> Lines(CellResult result) => result.Checks.Select((check, i) => (string[])
    [
        i == 0 ? result.Path : "", check.Figure, $"{check.Value:0.00}", check.Limit,
        check.Holds switch { true => "yes", false => "NO", null => "compare" },
    ]);

    private sealed record CellResult(string Row, string Path, Check[] Checks, AkkaReport Report);
}
