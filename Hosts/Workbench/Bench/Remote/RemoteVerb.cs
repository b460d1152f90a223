using System.CommandLine;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Console;
using ActorUdp.Workbench.Bench.Everyday;
using ActorUdp.Workbench.Bench.Rates;
using ActorUdp.Workbench.Bench.Records;
using ActorUdp.Workbench.Compare;

namespace ActorUdp.Workbench.Bench.Remote;

/// <summary><c>actorudp bench remote</c>.</summary>
internal static class RemoteVerb
{
    private const string Latency = "latency";
    private const int PeerRate = 4_000;

    public static BenchVerb Create()
    {
        var formats = ListOption.Create(
            "--format", "Only the record, with these formats over ActorUdp", "all",
            "FORMATS", MessageFormat.All, format => format.Name);
        var parts = ListOption.Create<string>(
            "--part", $"Only the record, and only these parts. The part {EverydayBench.Part} only runs if it is the only one",
            "all", "PARTS",
            [.. RecordPart.All.Select(part => part.Name), Latency, EverydayBench.Part], name => name);
        var traces = Verb.Number(
            "--trace-every", "Turns traces on for the record, and samples one of so many messages one way.", "N", 1, 1 << 30);
        var rates = ListOption.Create(
            "--rate", "The records per second of the part latency, beside two that depend on DotNetty's highest rate",
            "all", "RATES",
            RateBench.UsualRates, rate => $"{rate}", canBeNone: true);
        var plot =
            new Option<string?>("--plot") { Description = "Draws the part latency into this file.", HelpName = "FILE.svg" };
        var web =
            new Option<bool>("--web") { Description = "All processes get the settings of a new web project, as with compare." };
        var peers = Verb.Number("--peers", "Only measures what a record costs a node that has so many peers.", "N", 1, 64);
        var peerRate = Verb.Number(
            "--peer-rate", $"With --peers: the records per second for each. Default: {PeerRate}.", "N", 1, 1 << 20);
        var pool = Verb.Number("--pool-threads", "With --peers: the node's thread pool starts so many threads.", "N", 1, 4_096);
        var release = new Option<string?>("--vs-release")
        {
            Description = "Only compares the record's rates with those of a release, or of this version ('this'). "
                + "The default of --format is then 'default'.",
            HelpName = "VERSION",
        };
        return new BenchVerb(
            "remote",
            "Compares messages between Akka actors over ActorUdp and over DotNetty. "
                + "First a record with several serializers, also with Orleans: one way, through a shard region, "
                + "and there and back. Then small Protobuf messages, also with Proto.Actor. "
                + "Then the record's latency at fixed rates, in Akka's default format. "
                + "Then byte arrays over UDP and TCP, also beside messages of 10 MB. Datagrams have Ethernet's size. "
                + $"Latencies and --peers have {RemoteBench.LongRuns.Runs} runs of {RemoteBench.LongRuns.Time.TotalSeconds}s by "
                + "default.",
            RemoteBench.Defaults with { Settings = RemoteBench.Ethernet }, "--runs", "--seconds", "--warm-up", "--set", "--tls")
        {
            formats, parts, traces, rates, plot, web, peers, peerRate, pool, release,
        }.Runs(async session =>
        {
            if (session.Parsed.GetValue(web))
                WebSettings.Apply();
            var longRuns = session.Options with
            {
                Runs = session.Parsed.GetValue<int?>("--runs") ?? RemoteBench.LongRuns.Runs,
                Time = session.Parsed.GetValue<TimeSpan?>("--seconds") ?? RemoteBench.LongRuns.Time,
            };
            if (session.Parsed.GetValue(peers) is { } count)
            {
                if (((Option[])[formats, parts, traces, rates, plot, release]).Any(
                    other => session.Parsed.GetResult(other) is not null))
                {
                    throw new CommandException(
                        "--peers can't be used with --format, --part, --trace-every, --rate, --plot or --vs-release");
                }
                var exchange = new ExchangeBench(
                    count, session.Parsed.GetValue(peerRate) ?? PeerRate, session.Parsed.GetValue(pool) ?? 0);
                return (await session.MeasureAsync(1, _ => exchange.RunAsync(longRuns, session.Cancelled))).ToJson();
            }
            (var someFormats, var someParts) = (session.Parsed.GetValue(formats), session.Parsed.GetValue(parts));
            if (someParts is [EverydayBench.Part])
            {
                if (((Option[])[formats, traces, rates, plot]).Any(other => session.Parsed.GetResult(other) is not null))
                {
                    throw new CommandException(
                        "--part everyday can't be used with --format, --trace-every, --rate or --plot", ExitCode.Usage);
                }
                return await MeasureEverydayAsync(session, longRuns, session.Parsed.GetValue(release));
            }
            if (someParts?.Contains(EverydayBench.Part) == true)
                throw new CommandException("--part everyday can't be used with other parts", ExitCode.Usage);
            var isAll = someFormats is null && someParts is null;
            var options = session.Options with { SampleEvery = session.Parsed.GetValue(traces) ?? 0 };
            RecordPart[] chosen = [.. RecordPart.All.Where(part => someParts?.Contains(part.Name) ?? true)];
            if (session.Parsed.GetValue(release) is { } version)
            {
                if (someParts?.Contains(Latency) == true
                    || (session.Parsed.GetResult(rates) ?? session.Parsed.GetResult(plot)) is not null)
                {
                    throw new CommandException(
                        "--vs-release only compares rates, so it can't be used with --part latency, --rate or --plot",
                        ExitCode.Usage);
                }
                var rival = await ReleaseProgram.CreateAsync(version, session.Cancelled);
                var both = new RecordBench(options with { Release = rival }, someFormats ?? [MessageFormat.Default], chosen);
                if (both.Runs == 0)
                {
                    throw new CommandException(
                        "these parts have none of these formats; entities use default and messagepack", ExitCode.Usage);
                }
                return (await MeasureAsync(session, $"comparing with {rival.Name}, runs", both.Runs, both.RunAsync)).ToJson();
            }
            var bench = new RecordBench(options, someFormats ?? MessageFormat.All, chosen);
            var result = await MeasureAsync(session, "measuring a record, runs", bench.Runs, bench.RunAsync)
                .ConfigureAwait(false);
            var json = result.ToJson();
            if (someParts?.Contains(Latency) ?? isAll)
            {
                var someRates = session.Parsed.GetValue(rates) ?? RateBench.UsualRates;
                var paced = longRuns with { SampleEvery = options.SampleEvery };
                var latency = await MeasureAsync(
                    session, "measuring latency, runs", RateBench.RunsOf(paced, someRates),
                    run => RateBench.RunAsync(run, paced, someRates))
                    .ConfigureAwait(false);
                json[Latency] = latency.ToJson();
                if (session.Parsed.GetValue(plot) is { } file)
                    latency.Draw().Write(file);
            }
            if (!isAll)
                return json;
            var bytes = await MeasureAsync(
                session, "measuring byte arrays, runs", RemoteBench.RunsOf(session.Options, longRuns),
                run => RemoteBench.RunAsync(run, session.Options, longRuns)).ConfigureAwait(false);
            var all = bytes.ToJson();
            (all["records"], all[Latency]) = (json["records"]!.DeepClone(), json[Latency]!.DeepClone());
            return all;
        });
    }

    private static async Task<JsonObject> MeasureEverydayAsync(BenchSession session, BenchOptions options, string? release)
    {
        var rival = release is null ? null : await ReleaseProgram.CreateAsync(release, session.Cancelled);
        var bench = new EverydayBench(options with { Release = rival }, EverydayBench.UsualRates, hasSecret: true);
        var report = await session.MeasureAsync(bench.Runs, progress => bench.RunAsync(progress, session.Cancelled));
        return report.ToJson();
    }

    private static Task<T> MeasureAsync<T>(BenchSession session, string title, int runs, Func<BenchRun, Task<T>> measure)
        where T : IBenchReport =>
        session.MeasureAsync(runs, progress => BenchRun.RunAsync(measure, progress, session.Cancelled), title);
}
