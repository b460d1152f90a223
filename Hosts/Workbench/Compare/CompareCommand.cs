using System.CommandLine;
using ActorUdp.Cli.Application;
using ActorUdp.Cli.Console;
using ActorUdp.Workbench.Bench;
using ActorUdp.Workbench.Bench.Deploy;
using ActorUdp.Workbench.Bench.Everyday;
using ActorUdp.Workbench.Bench.Failover;
using ActorUdp.Workbench.Bench.Nodes;
using ActorUdp.Workbench.Bench.Rates;
using ActorUdp.Workbench.Bench.Records;
using ActorUdp.Workbench.Bench.Remote;
using ActorUdp.Workbench.Compare.Network;

namespace ActorUdp.Workbench.Compare;

/// <summary><c>actorudp compare</c>: a short selection of the benches, with the settings that users have.</summary>
internal static class CompareCommand
{
    private static readonly BenchOptions _options = RemoteBench.Defaults with
    {
        Runs = 5,
        Time = TimeSpan.FromSeconds(1),
        WarmUp = TimeSpan.FromSeconds(0.5),
        Settings = RemoteBench.Ethernet,
    };

    public static Command Create()
    {
        const int Port = CompareAddress.DefaultPort;
        var listen = AddressOption(
            "--listen",
            minimumPort: 0,
            "Waits at this address of this machine for one run of --peer, and then ends. ADDRESS is host or host:port; "
                + $"the default port is {Port}. Uses that port (TCP), the next one (UDP and TCP), and the one after it (TCP). "
                + "There is no authentication, so use it only in a network that you trust.");
        var peer = AddressOption(
            "--peer",
            minimumPort: 1,
            "Measures the network to the machine that runs --listen with this address, with DotNetty as the only rival. "
                + "Takes about 2 minutes. "
                + $"That machine must reach this one at the port after the given one (UDP and TCP), by default {Port + 1}.");
        var plot = new Option<string?>("--plot")
        {
            Description = "Without --listen and --peer: also draws the rates of sharded entities into this file.",
            HelpName = "FILE.svg",
        };
        var command = new Command(
            "compare",
            "Compares ActorUdp with DotNetty, Orleans and Proto.Actor on this machine, and prints a page in Markdown. "
                + "Takes about 16 minutes. "
                + "With --listen on one machine and --peer on another, it measures the network between them.")
        {
            listen,
            peer,
            plot,
        };
        command.Validators.Add(result =>
        {
            if (result.GetResult(listen) is not null && result.GetResult(peer) is not null)
                result.AddError("--listen and --peer can't be used together; use each on its own machine");
            else if (result.GetResult(plot) is not null && (result.GetResult(listen) ?? result.GetResult(peer)) is not null)
                result.AddError("--plot can't be used with --listen or --peer, which measure no sharded entities");
        });
        command.Runs(json: null, async (parsed, interrupted) =>
        {
            WebSettings.Apply();
            await RunAsync(parsed.GetValue(listen), parsed.GetValue(peer), parsed.GetValue(plot), interrupted);
            return ExitCode.Success;
        });
        return command;
    }

    private static Option<CompareAddress?> AddressOption(string name, int minimumPort, string description) => new(name)
    {
        Description = description,
        HelpName = "ADDRESS",
        CustomParser = result =>
        {
            try
            {
                return CompareAddress.Parse(result.Tokens[0].Value, minimumPort);
            }
            catch (FormatException e)
            {
                result.AddError($"invalid address '{result.Tokens[0].Value}' for {name}; {e.Message}");
                return null;
            }
        },
    };

    private static async Task RunAsync(CompareAddress? listen, CompareAddress? peer, string? plot, CancellationToken cancelled)
    {
        if (listen is not null)
        {
            try
            {
                await CompareListener.RunAsync(await listen.ResolveAsync(cancelled), _ => { }, cancelled);
            }
            catch (OperationCanceledException)
            {
                Output.Note("Interrupted. The listener has closed its ports.");
                throw;
            }
        }
        else if (peer is not null)
        {
            var page = await ComparePeer.RunAsync(await peer.ResolveAsync(cancelled), NetworkPlan.Default, cancelled);
            System.Console.Write(page.ToMarkdown());
        }
        else
        {
            var page = await MeasureAsync(cancelled);
            System.Console.Write(page.ToMarkdown());
            if (plot is not null)
                Chart.Write(plot, CompareChart.ToSvg(page.Records));
        }
    }

    private static async Task<ComparePage> MeasureAsync(CancellationToken cancelled)
    {
        Output.Note("1 of 4: messages per second; leave the machine idle …");
        RecordReport records;
        RateReport latency;
        string settings;
        await using (var run = new BenchRun(SilentProgress.Instance, cancelled) { KeepsProcesses = true })
        {
            RecordPart[] parts =
            [
                RecordPart.OneWay, RecordPart.Region, RecordPart.AskRecord, RecordPart.AskText, RecordPart.WithSecret,
                .. RecordPart.WithArrays, .. RecordPart.WithProtobuf,
            ];
            records = await new RecordBench(_options, [MessageFormat.Default], parts).RunAsync(run).ConfigureAwait(false);
            foreach (var part in RecordPart.WithEntities)
            {
                MessageFormat[] formats = [MessageFormat.Default, MessageFormat.Fast];
                var bench = new RecordBench(_options, part.Options(_options).WantsLists ? formats : formats[..1], [part]);
                records = records with { Results = [.. records.Results, .. (await bench.RunAsync(run)).Results] };
            }
            Output.Note("2 of 4: latency …");
            var highest = records.Results.First(result => result.Transport == Subject.Akka).Figures.Value;
            latency = await RateBench.RunAsync(run, _options, [1_000], highest).ConfigureAwait(false);
            settings = (string)(await run.AskAnyAsync("runtime").ConfigureAwait(false))["text"]!;
        }

        var everyday = await new EverydayBench(_options, ComparePage.EverydayRates, hasSecret: false)
            .RunAsync(SilentProgress.Instance, cancelled);

        Output.Note("3 of 4: crashes, and idle clusters …");
        var udpRestart = await FailoverBench.MeasureRestartAsync(isUdp: true, cancelled).ConfigureAwait(false);
        var tcpRestart = await FailoverBench.MeasureRestartAsync(isUdp: false, cancelled).ConfigureAwait(false);

        // DotNetty's crashed cluster mostly waits. The idle clusters warm up meanwhile.
        var udpCrash = await FailoverBench.MeasureCrashAsync(isUdp: true, new(), cancelled).ConfigureAwait(false);
        var killed = new TaskCompletionSource();
        var tcpCrash = FailoverBench.MeasureCrashAsync(isUdp: false, killed, cancelled);
        await Task.WhenAny(killed.Task, tcpCrash).ConfigureAwait(false);
        var idle = Task.WhenAll(
            from isUdp in (bool[])[true, false]
            select IdleCluster.MeasureAsync(ComparePage.IdleNodes, isUdp, IdleCluster.WarmUp, ComparePage.IdleTime, cancelled));
        await Task.WhenAll(idle, tcpCrash).ConfigureAwait(false);

        Output.Note("4 of 4: a node is replaced …");
        List<TrafficVerdict> replacements = [];
        foreach (var isUdp in (bool[])[true, false])
        {
            var plan = new DeployPlan(Replacements: 1, [Traffic.Orders], Settings: RemoteBench.Ethernet)
            {
                Sending = ComparePage.SendingTime,
            };
            var result = await DeployRun.MeasureAsync(plan, isUdp, () => { }, cancelled);
            replacements.Add(result.Verdict);
        }
        return new ComparePage(
            settings, records, latency, everyday, await idle.ConfigureAwait(false),
            [udpCrash, await tcpCrash.ConfigureAwait(false)],
            [udpRestart, tcpRestart], [.. replacements]);
    }
}
