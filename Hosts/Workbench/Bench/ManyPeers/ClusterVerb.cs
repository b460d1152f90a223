using ActorUdp.Workbench.Bench.Records;
using ActorUdp.Workbench.Bench.Remote;

namespace ActorUdp.Workbench.Bench.ManyPeers;

/// <summary><c>actorudp bench cluster</c>.</summary>
internal static class ClusterVerb
{
    // Linux usually allows no more. With this setting, the result doesn't depend on the machine's limit.
    private const string UsualBuffer = "actor-udp.socket-receive-buffer = 208 KiB\n";

    // A lane releases its memory after about 20 s without messages.
    private static readonly TimeSpan _usualRest = TimeSpan.FromSeconds(22);

    /// <summary>What is measured without options.</summary>
    public static BenchOptions Defaults { get; } = new()
    {
        Kind = BenchKind.Cluster,
        Main = Subject.AkkaUdp,
        Rivals = [Subject.Akka],
        Format = MessageFormat.Default.Name,
        Runs = 10,
        Time = TimeSpan.FromSeconds(0.5),
        WarmUp = TimeSpan.FromSeconds(1),
        Settings = RemoteBench.Ethernet + UsualBuffer,
    };

    public static BenchVerb Create()
    {
        var peers = ListOption.Create<int>(
            "--peers", "The numbers of peers", "3,10,30", "COUNTS", [2, 3, 5, 10, 20, 30, 50], count => $"{count}");
        var rest = Verb.Duration(
            "--rest", $"How long the node rests before its memory is measured. Default: {_usualRest.TotalSeconds}s.");
        var verb = new BenchVerb(
            "cluster",
            "Compares a node with many peers over ActorUdp and over DotNetty: thin traffic, a request to all peers, a broadcast, "
                + "and memory. Datagrams have Ethernet's size, and ActorUdp's receive buffer has 208 KiB.",
            Defaults, "--runs", "--seconds", "--warm-up", "--set", "--tls") { peers, rest };
        return verb.Runs(async session =>
        {
            var bench = new ClusterBench(
                session.Options, session.Parsed.GetValue(peers) ?? [3, 10, 30], session.Parsed.GetValue(rest) ?? _usualRest);
            var report = await session.MeasureAsync(
                bench.Runs,
                progress => BenchRun.RunAsync(run => bench.RunAsync(run, session.Cancelled), progress, session.Cancelled));
            return report.ToJson();
        });
    }
}
