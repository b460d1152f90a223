using System.CommandLine;
using ActorUdp.Cli.Console;
using ActorUdp.Workbench.Bench;
using ActorUdp.Workbench.Bench.Failover;
using ActorUdp.Workbench.Bench.Nodes;
using ActorUdp.Workbench.Bench.Rates;
using ActorUdp.Workbench.Bench.Records;
using ActorUdp.Workbench.Bench.Remote;

namespace ActorUdp.Workbench.Compare;

/// <summary><c>actorudp compare</c>: a short selection of the benches, with the settings that users have.</summary>
internal static class CompareCommand
{
    private static readonly BenchOptions _options =
        RemoteBench.Defaults with { Runs = 3, Time = TimeSpan.FromSeconds(1), WarmUp = TimeSpan.FromSeconds(0.5) };

    public static Command Create()
    {
        var command = new Command(
            "compare", "Compares ActorUdp with DotNetty and Orleans on this machine, and prints a page in Markdown. Takes about 4 minutes.");
        command.SetAction(_ => Verb.RunAsync(json: false, async interrupt =>
        {
            System.Console.Write((await MeasureAsync(interrupt.Token).ConfigureAwait(false)).ToMarkdown());
            return ExitCode.Success;
        }));
        return command;
    }

    private static async Task<ComparePage> MeasureAsync(CancellationToken cancelled)
    {
        WebSettings.Apply();
        Output.Note("1 of 3: messages per second; leave the machine idle …");
        RecordReport records;
        RateReport latency;
        string settings;
        await using (var run = new BenchRun(SilentProgress.Instance, cancelled))
        {
            RecordPart[] parts = [RecordPart.OneWay, RecordPart.Region, RecordPart.AskRecord, RecordPart.AskText];
            records = await new RecordBench(_options, [MessageFormat.Default], parts).RunAsync(run).ConfigureAwait(false);
            Output.Note("2 of 3: latency …");
            var highest = records.Results.First(result => result.Transport == Subject.Akka).Figures.Value;
            latency = await RateBench.RunAsync(run, _options, [1_000], highest).ConfigureAwait(false);
            settings = (string)(await run.AskAnyAsync("runtime").ConfigureAwait(false))["text"]!;
        }

        // DotNetty's crashed cluster mostly waits. The idle clusters run meanwhile, both at once, so it affects them equally.
        Output.Note("3 of 3: a crash, and idle clusters …");
        var udpCrash = await FailoverBench.MeasureCrashAsync(isUdp: true, new(), cancelled).ConfigureAwait(false);
        var killed = new TaskCompletionSource();
        var tcpCrash = FailoverBench.MeasureCrashAsync(isUdp: false, killed, cancelled);
        await Task.WhenAny(killed.Task, tcpCrash).ConfigureAwait(false);
        var idle = Task.WhenAll(
            from isUdp in (bool[])[true, false] select IdleCluster.MeasureAsync(ComparePage.IdleNodes, isUdp, ComparePage.IdleTime, cancelled));
        await Task.WhenAll(idle, tcpCrash).ConfigureAwait(false);
        return new ComparePage(
            settings, records, latency, await idle.ConfigureAwait(false), [udpCrash, await tcpCrash.ConfigureAwait(false)]);
    }
}
