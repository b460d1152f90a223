using System.CommandLine;
using ActorUdp.Workbench.Bench.Records;
using ActorUdp.Workbench.Bench.Remote;

namespace ActorUdp.Workbench.Bench.Features;

/// <summary><c>actorudp bench features</c>: the rates of Akka's features between two members of a cluster.</summary>
/// <param name="options">The number and length of runs, and the settings. With a release, that is the rival.</param>
/// <param name="features">The features.</param>
/// <param name="formats">The formats, which both transports use.</param>
internal sealed class FeatureBench(BenchOptions options, IReadOnlyList<Feature> features, IReadOnlyList<MessageFormat> formats)
{
    private const int MaximumWarmUps = 100;

    // Timers of the cluster still cause a few compilations in each run.
    private const int FewMethods = 20;

    /// <summary>What is measured without options.</summary>
    public static BenchOptions Defaults { get; } = new()
    {
        Kind = BenchKind.Features,
        Main = Subject.AkkaUdp,
        Runs = 10,
        Time = TimeSpan.FromSeconds(0.15),
        WarmUp = TimeSpan.FromSeconds(0.3),
        Settings = RemoteBench.Ethernet,
    };

    public static IReadOnlyList<MessageFormat> Formats { get; } = [MessageFormat.Default, MessageFormat.Of("hyperion")];

    // Two sizes, and two transports.
    private int Runs => formats.Count * features.Count * 2 * 2 * options.Runs;

    public static BenchVerb CreateVerb()
    {
        var features = ListOption.Create("--only", "The features", "all", "FEATURES", Feature.All, feature => feature.Name);
        var formats = ListOption.Create("--format", "The formats", "all", "FORMATS", Formats, format => format.Name);
        var release = new Option<string?>("--vs-release")
        {
            Description = "Compares with a release instead of DotNetty, or with this version ('this').",
            HelpName = "VERSION",
        };
        var verb = new BenchVerb(
            "features",
            "Compares publish-subscribe, routers, StreamRefs, reliable delivery, DistributedData and ClusterClient over ActorUdp "
                + "and over DotNetty, with small and large records. Datagrams have Ethernet's size.",
            Defaults, "--runs", "--seconds", "--warm-up", "--set", "--tls") { features, formats, release };
        return verb.Runs(async session =>
        {
            var version = session.Parsed.GetValue(release);
            var rival = version is null ? null : await ReleaseProgram.CreateAsync(version, session.Cancelled);
            var bench = new FeatureBench(
                session.Options with { Release = rival }, session.Parsed.GetValue(features) ?? Feature.All,
                session.Parsed.GetValue(formats) ?? Formats);
            var report = await session.MeasureAsync(
                bench.Runs, progress => BenchRun.RunAsync(bench.RunAsync, progress, session.Cancelled));
            return report.ToJson();
        });
    }

    public async Task<FeatureReport> RunAsync(BenchRun run)
    {
        List<FeatureResult> results = [];
        foreach (var format in formats)
        {
            await run.RenewAsync();
            var own = options with { Format = format.Name, Release = null };
            var rival = options.Release is null ? own with { Main = Subject.Akka } : own with { Release = options.Release };
            var pairs = await run.ConnectAsync([own, rival]);
            foreach (var feature in features)
            {
                results.Add(await MeasureAsync(run, pairs, feature, isLarge: false));
                results.Add(await MeasureAsync(run, pairs, feature, isLarge: true));
            }
        }
        return new(options, results);
    }

    private async Task<FeatureResult> MeasureAsync(BenchRun run, SubjectPair[] pairs, Feature feature, bool isLarge)
    {
        if (options.WarmUp > TimeSpan.Zero)
        {
            foreach (var pair in pairs)
                await WarmUpAsync(pair);
        }
        var runs = await run.TakeTurnsAsync(pairs, pair => UseAsync(pair, options.Time));
        return FeatureResult.Of(feature.Name, pairs[0].Options.Format!, isLarge ? "large" : "small", runs[0], runs[1]);

        // Each row runs other code, which .NET optimizes in several steps.
        async Task WarmUpAsync(SubjectPair pair)
        {
            for (var (round, quiet) = (0, 0); round < MaximumWarmUps && quiet < 2; round++)
                quiet = (await UseAsync(pair, options.WarmUp)).Compiled <= FewMethods ? quiet + 1 : 0;
        }

        async Task<FeatureRun> UseAsync(SubjectPair pair, TimeSpan time)
        {
            await pair.AskBothAsync("begin");
            var done = await pair.AskAsync(
                pair.Sender, "feature", ("feature", feature.Name), ("isLarge", isLarge), ("seconds", time.TotalSeconds));
            var used = await pair.EndRunAsync();
            var orders = (long)done["orders"]!;
            return new(
                Rate: orders / (double)done["seconds"]!,
                Microseconds: used.Sum(process => process.Processor.TotalMicroseconds) / orders,
                ThreadMicroseconds: used.Sum(process => process.TransportThread.TotalMicroseconds) / orders,
                Compiled: used.Sum(process => process.Compiled) - (feature.CompiledForEach * orders));
        }
    }
}
