using System.CommandLine;
using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Console;
using ActorUdp.Cli.Processes;
using ActorUdp.Workbench.Bench.Figures;

namespace ActorUdp.Workbench.Bench.Costs;

/// <summary><c>actorudp bench cost</c>: the processor time and the allocations for one message.</summary>
internal sealed class CostVerb(CostVerb.Row[] rows) : IBenchReport
{
    private static readonly TimeSpan _patience = TimeSpan.FromMinutes(1);

    public static BenchVerb Create()
    {
        var release = new Option<string?>("--vs-release")
        {
            Description = "Also measures a release, or this version again ('this'). Their processes take turns.",
            HelpName = "VERSION",
        };
        var defaults = new BenchOptions { Kind = BenchKind.Peers, Runs = 4, Time = TimeSpan.FromSeconds(15) };
        return new BenchVerb(
            "cost",
            "Measures the processor time and the allocations for one record from Tell to the mailbox, without waiting threads: "
                + "direct, through a router, and through a shard region.",
            defaults with { WarmUp = TimeSpan.FromSeconds(12) }, "--runs", "--seconds", "--warm-up") { release }.Reports(
                (session, progress) => RunAsync(session.Parsed.GetValue(release), session, progress));
    }

    public void Print()
    {
        Output.Line("The cost of one message for both nodes and the simulated network; the median of all batches");
        ResultTable.Print(
            ["way", "version", "ns", "ActorUdp : this one", "bytes"],
            rows.Select(row => (string[])[row.Way, row.Version, $"{row.Nanoseconds:#,0}", $"{row.Ratio}", $"{row.Bytes:#,0}"]));
    }

    public JsonObject ToJson() => new() { ["rows"] = JsonSerializer.SerializeToNode(rows, JsonSerializerOptions.Web) };

    private static async Task<IBenchReport> RunAsync(string? version, BenchSession session, IWorkProgress progress)
    {
        var own = await ReleaseProgram.CreateAsync(ReleaseProgram.This, session.Cancelled) with { Name = "ActorUdp" };
        BenchRelease[] programs = version is null ? [own] : [own, await ReleaseProgram.CreateAsync(version, session.Cancelled)];

        // Compiled code and the layout of the heap differ between processes, so each run has its own.
        List<ILookup<(int Way, int Program), MessageCost>> runs = [];
        while (runs.Count < session.Options.Runs)
        {
            runs.Add(await MeasureAsync(programs, session));
            progress.Report(runs.Count);
        }
        return new CostVerb([.. from way in CostNodes.Ways.Index() from program in programs.Index() select RowOf(way, program)]);

        Row RowOf((int Index, string Name) way, (int Index, BenchRelease Release) program) => new(
            way.Name, program.Release.Name, TimesOf(way.Index, program.Index).Average(),
            Median.Of(runs.SelectMany(run => run[(way.Index, program.Index)]).Select(cost => cost.Bytes)),
            program.Index == 0 ? null : Ratio.Of(TimesOf(way.Index, 0), TimesOf(way.Index, program.Index)));

        double[] TimesOf(int way, int program) =>
            [.. runs.Select(run => Median.Of(run[(way, program)].Select(cost => cost.Nanoseconds)))];
    }

    /// <summary>The speed of a machine changes within seconds, so the programs take turns with each batch.</summary>
    private static async Task<ILookup<(int Way, int Program), MessageCost>> MeasureAsync(
        BenchRelease[] programs, BenchSession session)
    {
        var processes = Array.ConvertAll(
            programs, program => NodeProcess.Start(program.Name, NodeProcess.Dotnet(program.Program, CostNodes.VerbName)));
        try
        {
            await Task.WhenAll(processes.Select(process => TakeTurnsAsync([process], session.Options.WarmUp, session.Cancelled)));
            return await TakeTurnsAsync(processes, session.Options.Time, session.Cancelled);
        }
        finally
        {
            Array.ForEach(processes, process => process.Dispose());
        }
    }

    private static async Task<ILookup<(int Way, int Program), MessageCost>> TakeTurnsAsync(
        NodeProcess[] processes, TimeSpan time, CancellationToken cancelled)
    {
        List<(int Way, int Program, MessageCost Cost)> batches = [];
        for (var clock = Stopwatch.StartNew(); batches.Count == 0 || clock.Elapsed < time;)
        {
            for (var way = 0; way < CostNodes.Ways.Length; way++)
            {
                foreach (var (program, process) in processes.Index())
                {
                    var cost = await process.AskAsync("send", _patience, cancelled, ("way", way));
                    batches.Add((way, program, cost.Deserialize<MessageCost>()!));
                }
            }
        }
        return batches.ToLookup(batch => (batch.Way, batch.Program), batch => batch.Cost);
    }

    /// <summary>The cost on one way with one version. The ratio is this version's time, divided by that one's.</summary>
    internal sealed record Row(string Way, string Version, double Nanoseconds, double Bytes, Ratio? Ratio);
}
