using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Console;
using ActorUdp.Harness;

namespace ActorUdp.Workbench.Bench.Costs;

/// <summary><c>actorudp bench cost</c>: the processor time and the allocations for one message.</summary>
/// <param name="versions">The costs with this version, and then those with a release.</param>
internal sealed class CostVerb(OrderedDictionary<string, MessageCost[]> versions) : IBenchReport
{
    private const string Name = "cost";
    private const string Own = "ActorUdp";

    public static BenchVerb Create()
    {
        var release = new Option<string?>("--vs-release")
        {
            Description = "Also measures a release, or this version again ('this'). Their processes take turns.",
            HelpName = "VERSION",
        };
        return new BenchVerb(
            Name,
            "Measures the processor time and the allocations for one record from Tell to the mailbox, without waiting threads: "
                + "direct, through a router, and through a shard region.",
            new BenchOptions { Kind = BenchKind.Peers, Runs = 3, Time = TimeSpan.FromSeconds(10) },
            "--runs", "--seconds") { release }.Reports(
                (session, progress) => RunAsync(session.Parsed.GetValue(release), session, progress));
    }

    public void Print()
    {
        Output.Line("The cost of one message for both nodes and the simulated network; the lowest of all batches");
        ResultTable.Print(
            ["way", "version", "ns", "bytes"],
            from way in versions[Own].Index()
            from version in versions
            let cost = version.Value[way.Index]
            select (string[])[cost.Way, version.Key, $"{cost.Nanoseconds:#,0}", $"{cost.Bytes:#,0}"]);
    }

    public JsonObject ToJson() => JsonSerializer.SerializeToNode(versions, JsonSerializerOptions.Web)!.AsObject();

    private static async Task<IBenchReport> RunAsync(string? version, BenchSession session, IWorkProgress progress)
    {
        var own = await ReleaseProgram.CreateAsync(ReleaseProgram.This, session.Cancelled) with { Name = Own };
        BenchRelease[] programs = version is null ? [own] : [own, await ReleaseProgram.CreateAsync(version, session.Cancelled)];
        var isSingle = version is null && session.Options.Runs == 1;
        OrderedDictionary<string, MessageCost[]> versions = [];
        for (var run = 1; run <= session.Options.Runs; run++)
        {
            // Compiled code and the layout of the heap differ between processes, so each run has its own.
            foreach (var program in programs)
            {
                var costs = await (isSingle ? MeasureAsync(session) : RunAsync(program, session));
                versions[program.Name] = CostNodes.LowestOf([.. versions.GetValueOrDefault(program.Name, []), .. costs]);
            }
            progress.Report(run);
        }
        return new CostVerb(versions);
    }

    private static async Task<MessageCost[]> MeasureAsync(BenchSession session)
    {
        await using var nodes = new CostNodes();
        return await nodes.MeasureAsync(session.Options.Time, session.Cancelled);
    }

    private static async Task<MessageCost[]> RunAsync(BenchRelease program, BenchSession session)
    {
        var time = $"{(long)session.Options.Time.TotalMilliseconds}ms";
        var call = new ToolCall("dotnet", program.Program, "bench", Name, "--runs", "1", "--seconds", time, "--json");
        var result = await call.TryRunAsync(session.Cancelled);
        return result.IsSuccess
            ? JsonNode.Parse(result.StandardOutput)![Own].Deserialize<MessageCost[]>(JsonSerializerOptions.Web)!
            : throw new CommandException($"{call} has failed: {result.StandardError}", ExitCode.Failure);
    }
}
