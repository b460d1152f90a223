using System.CommandLine;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Application;
using ActorUdp.Cli.Console;

namespace ActorUdp.Workbench.Bench.Deploy;

/// <summary><c>actorudp bench deploy</c>: counts the commands that are lost while the nodes of a cluster are replaced.</summary>
/// <param name="plan">What each transport does.</param>
/// <param name="isVerbose">Whether the result has the timelines also if ActorUdp made no fault.</param>
internal sealed class DeployVerb(DeployPlan plan, bool isVerbose) : IBenchReport
{
    private const int DefaultReplacements = 25;

    private DeployResult _actorUdp = null!;
    private DeployResult? _dotNetty;

    private string Journal =>
        plan.Postgres is null ? $"files, {FileJournal.CallTime.TotalMilliseconds} ms for each call" : "PostgreSQL";

    private IEnumerable<(string Name, DeployResult Result)> Results =>
        _dotNetty is null ? [("ActorUdp", _actorUdp)] : [("ActorUdp", _actorUdp), ("DotNetty", _dotNetty)];

    public static BenchVerb Create()
    {
        var defaults = new BenchOptions { Kind = BenchKind.Region, Rivals = [Subject.Akka] };
        var replacements = Verb.Number(
            "--replacements", $"How often a node is replaced. Each fourth time, two are. Default: {DefaultReplacements}.", "N", 1,
            1_000);
        var shards = Verb.Number("--shards", $"For each type of entity. Default: {DeployPlan.DefaultShards}.", "N", 3, 10_000);
        var rate = Verb.Number("--rate", $"Commands per second. Default: {DeployPlan.DefaultRate}.", "N", 100, 100_000);
        var remembers = new Option<bool>("--remember-entities")
        {
            Description = "Shards remember their entities. With ddata, each node also writes them to its disk.",
        };
        var rivals = ListOption.Create(
            "--vs", "The transport to compare with, or none", SubjectNames.NameOf(Subject.Akka), "RIVAL", defaults.Rivals,
            SubjectNames.NameOf, canBeNone: true);
        var stateStore = ListOption.OneOf(
            "--state-store", "Where the shard coordinator keeps its state: ddata or persistence. Default: ddata.", "MODE",
            "ddata", "persistence");
        var postgres = new Option<string>("--postgres")
        {
            Description = "The nodes use Akka.Persistence.Sql on this PostgreSQL, in a temporary schema. Default: files.",
            HelpName = "CONNECTION-STRING",
        };
        var verbose = new Option<bool>("--verbose")
        {
            Description = "Lists the steps, warnings, faults and long waits with their times. A fault of ActorUdp does, too.",
        };
        return new BenchVerb(
            "deploy", "Counts the commands to persistent entities that are lost, repeated or overtaken while nodes are replaced.",
            defaults, "--set") { replacements, shards, rate, remembers, rivals, stateStore, postgres, verbose }.Does(
                async session =>
            {
                var plan = new DeployPlan(
                    session.Parsed.GetValue(replacements) ?? DefaultReplacements, Enum.GetValues<Traffic>(),
                    session.Parsed.GetValue(stateStore) ?? "ddata", session.Options.Settings, session.Parsed.GetValue(postgres))
                {
                    Shards = session.Parsed.GetValue(shards) ?? DeployPlan.DefaultShards,
                    Rate = session.Parsed.GetValue(rate) ?? DeployPlan.DefaultRate,
                    Remembers = session.Parsed.GetValue(remembers),
                };
                var report = new DeployVerb(plan, session.Parsed.GetValue(verbose));
                await session.MeasureAsync(
                    plan.Replacements * session.Options.Subjects.Count(), progress => report.RunAsync(session, progress),
                    "replacing nodes").ConfigureAwait(false);
                if (session.IsJson)
                    Output.Json(report.ToJson());
                return report._actorUdp.IsFlawless ? ExitCode.Success : ExitCode.Failure;
            });
    }

    public void Print()
    {
        foreach (var (name, result) in Results.Where(run => HasTimeline(run.Result)))
        {
            System.Console.WriteLine($"{name}: the replacement, the time since it began, and the event. Node 0 is the proxy.");
            System.Console.WriteLine($"{string.Join('\n', result.Timeline.ToLines())}\n");
        }
        System.Console.WriteLine(
            $"{DeployRun.Workers} nodes and a proxy in processes, {plan.Entities} persistent entities. "
            + $"Replacements: {plan.Replacements}; journal: {Journal}; state store: {plan.StateStore}");
        foreach (var (name, result) in Results)
        {
            Output.Line($"{name}: {result.Rate:#,0} orders a second, {result.LongWaits} waits above {Timeline.LongWait:%s} s");
            Output.Line($"{name}: the longest leave: {Time(result.LongestLeaveSeconds(ofPairs: false))}; "
                + $"of pairs: {Time(result.LongestLeaveSeconds(ofPairs: true))}");
        }
        System.Console.WriteLine(
            $"{string.Join(" and ", plan.Kinds.Where(TrafficRules.HasRule))} break the rules of docs/guide/deployments.md. "
            + "Their losses don't change the exit code.");
        ResultTable.Print(
            [
                "", "sent", .. _actorUdp.Verdict.Harms.Select(harm => harm.Name),
                $"above {DeployResult.Timeout:%s} s", "longest wait", "with pairs",
            ],
            Results.SelectMany(run => run.Result.Kinds, (run, kind) => (string[])
            [
                $"{run.Name}: {kind.Key}", Human.Count(kind.Value.Sent),
                .. kind.Value.Harms.Select(harm => Human.Count(harm.Entries.Count)),
                Human.Count(run.Result.LateOf(kind.Value)),
                Time(run.Result.LongestWaitSeconds(kind.Value, ofPairs: false)),
                Time(run.Result.LongestWaitSeconds(kind.Value, ofPairs: true)),
            ]));
    }

    public JsonObject ToJson() => JsonResult.Of(new
    {
        plan.Replacements,
        plan.StateStore,
        plan.Shards,
        plan.Remembers,
        Journal,
        ActorUdp = FiguresOf(_actorUdp),
        DotNetty = _dotNetty is null ? null : FiguresOf(_dotNetty),
    });

    private static string Time(double seconds) => seconds == 0 ? "-" : $"{seconds:0.00} s";

    private object FiguresOf(DeployResult result) => new
    {
        Commands = result.Verdict.Sent,
        PerSecond = result.Rate,
        Lost = result.Verdict.Lost.Count,
        Repeated = result.Verdict.Repeated.Count,
        Overtaken = result.Verdict.Overtaken.Count,
        SequenceNumbersWrittenTwice = result.Verdict.Conflicts.Count,
        result.LongWaits,
        result.Late,
        LongestWaitSeconds = result.LongestWaitSeconds(result.Verdict),
        LongestLeaveSeconds = result.LongestLeaveSeconds(ofPairs: false),
        LongestLeaveOfPairsSeconds = result.LongestLeaveSeconds(ofPairs: true),
        Traffic = result.Kinds.Select(kind => new
        {
            Kind = $"{kind.Key}",
            kind.Value.Sent,
            Harm = kind.Value.Harms.ToDictionary(harm => harm.Name, harm => harm.Entries.Count),
            Late = result.LateOf(kind.Value),
            LongestWaitSeconds = result.LongestWaitSeconds(kind.Value, ofPairs: false),
            LongestWaitWithPairsSeconds = result.LongestWaitSeconds(kind.Value, ofPairs: true),
        }),
        Timeline = HasTimeline(result) ? result.Timeline.ToLines() : null,
    };

    private bool HasTimeline(DeployResult result) => isVerbose || (result == _actorUdp && !result.IsFlawless);

    private async Task<DeployVerb> RunAsync(BenchSession session, IWorkProgress progress)
    {
        var replaced = 0;
        Task<DeployResult> MeasureAsync(bool isUdp) =>
            DeployRun.MeasureAsync(plan, isUdp, () => progress.Report(++replaced), session.Cancelled);
        _actorUdp = await MeasureAsync(isUdp: true).ConfigureAwait(false);
        if (session.Options.Rivals.Count > 0)
            _dotNetty = await MeasureAsync(isUdp: false).ConfigureAwait(false);
        return this;
    }
}
