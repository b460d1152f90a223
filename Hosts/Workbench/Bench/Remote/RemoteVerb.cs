using System.CommandLine;
using ActorUdp.Workbench.Bench.Rates;
using ActorUdp.Workbench.Bench.Records;
using ActorUdp.Workbench.Compare;

namespace ActorUdp.Workbench.Bench.Remote;

/// <summary><c>actorudp bench remote</c>.</summary>
internal static class RemoteVerb
{
    private const string Latency = "latency";

    public static BenchVerb Create()
    {
        var formats = ListOption.Create(
            "--format", "Only the record, with these formats over ActorUdp", "all", "FORMATS", MessageFormat.All, format => format.Name);
        var parts = ListOption.Create<string>(
            "--part", "Only the record, and only these parts", "all", "PARTS", [.. RecordPart.All.Select(part => part.Name), Latency], name => name);
        var traces = Verb.Number(
            "--trace-every", "Turns traces on for the record, and samples one of so many messages one way.", "N", 1, 1 << 30);
        var rates = ListOption.Create(
            "--rate", "The records per second of the part latency, beside two that depend on DotNetty's highest rate", "all", "RATES",
            RateBench.UsualRates, rate => $"{rate}", canBeNone: true);
        var plot = new Option<string?>("--plot") { Description = "Draws the part latency into this file.", HelpName = "FILE.svg" };
        var web = new Option<bool>("--web") { Description = "All processes get the settings of a new web project, as with compare." };
        return new BenchVerb(
            "remote", "Compares messages between Akka actors over ActorUdp and over DotNetty. First a record with several serializers, also with "
                + "Orleans: one way, through a shard region, and there and back. Then small Protobuf messages, also with Proto.Actor. "
                + "Then the record's latency at fixed rates, in Akka's default format. "
                + "Then byte arrays over UDP and TCP, also beside messages of 10 MB.",
            RemoteBench.Defaults, "--runs", "--seconds", "--warm-up", "--set", "--tls") { formats, parts, traces, rates, plot, web }.Runs(async session =>
        {
            if (session.Parsed.GetValue(web))
                WebSettings.Apply();
            (var someFormats, var someParts) = (session.Parsed.GetValue(formats), session.Parsed.GetValue(parts));
            var isAll = someFormats is null && someParts is null;
            var options = session.Options with { SampleEvery = session.Parsed.GetValue(traces) ?? 0 };
            var bench = new RecordBench(
                options, someFormats ?? MessageFormat.All, [.. RecordPart.All.Where(part => someParts?.Contains(part.Name) ?? true)]);
            var result = await MeasureAsync(session, "measuring a record, runs", bench.Runs, bench.RunAsync).ConfigureAwait(false);
            var json = result.ToJson();
            if (someParts?.Contains(Latency) ?? isAll)
            {
                var someRates = session.Parsed.GetValue(rates) ?? RateBench.UsualRates;
                var latency = await MeasureAsync(
                    session, "measuring latency, runs", RateBench.RunsOf(options, someRates), run => RateBench.RunAsync(run, options, someRates))
                    .ConfigureAwait(false);
                json[Latency] = latency.ToJson();
                if (session.Parsed.GetValue(plot) is { } file)
                    latency.Draw().Write(file);
            }
            if (!isAll)
                return json;
            var bytes = await MeasureAsync(
                session, "measuring byte arrays, runs", RemoteBench.RunsOf(session.Options), run => RemoteBench.RunAsync(run, session.Options))
                .ConfigureAwait(false);
            var all = bytes.ToJson();
            (all["records"], all[Latency]) = (json["records"]!.DeepClone(), json[Latency]!.DeepClone());
            return all;
        });
    }

    private static Task<T> MeasureAsync<T>(BenchSession session, string title, int runs, Func<BenchRun, Task<T>> measure)
        where T : IBenchReport => session.MeasureAsync(runs, progress => BenchRun.RunAsync(measure, progress, session.Cancelled), title);
}
