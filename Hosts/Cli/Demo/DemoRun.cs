using System.Diagnostics;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Application;
using ActorUdp.Cli.Clusters;
using ActorUdp.Cli.Console;
using static ActorUdp.Cli.Clusters.ProcessCluster;

namespace ActorUdp.Cli.Demo;

/// <summary>
/// The demo: an Akka cluster of three processes is upgraded to ActorUdp, carries large messages, loses a node and gets it back.
/// Every step is verified. Disposing kills the processes.
/// </summary>
internal sealed class DemoRun : IDisposable
{
    // Requests per second that B sends during the crash, and never repeats.
    private const int CrashRate = 500;

    // .NET compiles the code for those requests meanwhile.
    private static readonly TimeSpan _beforeCrash = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan _quietTime = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan _largeTime = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan _checkLimit = TimeSpan.FromSeconds(20);

    // Requests beside large messages take milliseconds, or tenths of a second if other programs use the processors.
    private static readonly TimeSpan _requestLimit = TimeSpan.FromSeconds(1);

    private readonly DemoCrash _crash = DemoCrash.OfThisSystem;
    private readonly DemoReport _report;
    private readonly ProcessCluster _cluster;
    private readonly Member _a;
    private readonly Member _b;
    private readonly Member _c;
    private readonly DemoComparison _comparison;
    private string _interruption = "";
    private string _lost = "";

    /// <param name="report">Runs and prints the steps.</param>
    /// <param name="cancelled">Ends the demo early.</param>
    public DemoRun(DemoReport report, CancellationToken cancelled)
    {
        _report = report;
        _cluster = new ProcessCluster(DemoHost.Options(heartbeatPause: 3, _crash.Setting), cancelled, hasLedger: true);
        _a = _cluster.Add("A");
        _b = _cluster.Add("B");
        _c = _cluster.Add("C", options => options with { UsesActorUdp = false });
        _comparison = new DemoComparison(cancelled);
    }

    private Member[] Cluster => [.. _cluster.Members];

    /// <exception cref="CommandException">A step failed. The message says why.</exception>
    public async Task RunAsync()
    {
        _report.Print($"""
            ActorUdp carries the messages of Akka.NET clusters over UDP. This demo takes one or two minutes.
            It runs a cluster of three nodes (A, B and C), each a process on this machine. The cluster has
            {DemoHost.Service.Entities} actors that are distributed over the nodes (sharded entities), and one that exists only
            once (a singleton). All nodes keep sending requests to these actors. Every step is verified.
            """);
        await _report.ExplainAsync(Cluster.Concat(_comparison.Members), async () =>
        {
            await _report.StepAsync("Start the cluster. A and B use ActorUdp, C Akka's own transport (DotNetty).", StartAsync);
            await _report.StepAsync("Upgrade C to ActorUdp while the cluster works.", UpgradeAsync);
            await _report.StepAsync("Send messages of 10 MB from A to B.", SendLargeAsync);
            await _report.StepAsync(_crash.Title, KillAsync);
            var comparisonStarted = _comparison.StartAsync();
            await _report.StepAsync("Start A again.", RestartAsync);
            await _report.StepAsync("Compare the speed with DotNetty: records to sharded entities.", async () =>
            {
                await comparisonStarted;
                _cluster.Dispose();
                return await _comparison.MeasureRecordsAsync();
            });
            await _report.StepAsync("The same with byte arrays.", _comparison.MeasureBytesAsync);
            await _report.StepAsync("Compare both while they also send messages of 10 MB.", _comparison.MeasureBesideLargeAsync);
            await _report.StepAsync(
                $"Replace a node of each, as a deployment does, during {Human.Count(DemoComparison.Rate)} requests per second.",
                _comparison.MeasureReplacementAsync);
        });

        _report.Print($"""
            {DemoComparison.Method}

            All steps succeeded, in {Human.Duration(_report.Time)}. What this run has measured, on {Environment.ProcessorCount} cores:
            - With DotNetty, a request with a record took {_comparison.RecordRatio:0.0} times as much processor time, and one with a byte array {_comparison.BytesRatio:0.0} times.
              That was over loopback, before .NET had optimized all code. `./actorudp compare` measures more exactly.
            - A crash interrupted requests for {_interruption} ({_crash.Setting}), and lost {_lost}.
            - A deployment lost {_comparison.Lost}.

            To switch your cluster, call WithActorUdp(), and restart one node after the other. Your actors stay as they are.
            """);
    }

    public void Dispose()
    {
        _cluster.Dispose();
        _comparison.Dispose();
    }

    private async Task<string> StartAsync()
    {
        await _cluster.StartAsync(Cluster);
        await _cluster.AllDoAsync("request");
        var check = await HasPathAsync("AkkaRemote", "messages to C should use Akka's own transport, but use");
        return $"After {_report.StepTime}, all actors answer all nodes. "
            + $"A has {check.EntitiesOn(_a)} entities and the singleton, B {check.EntitiesOn(_b)}, C {check.EntitiesOn(_c)}.";
    }

    private async Task<string> UpgradeAsync()
    {
        await _cluster.LeaveAsync(_c);
        _c.Options = _c.Options with { UsesActorUdp = true };
        await _cluster.StartAsync(_c);
        await _c.DoAsync("request");
        var time = _report.StepTime;
        var check = await CheckAsync(_a, _b);
        await HasPathAsync("Udp", "C uses ActorUdp, but messages to it use");
        var repeated = check.Repeated == 0 ? ""
            : $" {Human.Count(check.Repeated)} had to be repeated. A node without ActorUdp can lose requests when it leaves.";
        return $"After {time}, it was back. "
            + $"A and B got answers to all of their {Human.Count(check.Answered)} requests meanwhile.{repeated}";
    }

    private async Task<string> SendLargeAsync()
    {
        await SettleAsync();

        // The first messages take longer, because .NET compiles the code that they need.
        await _a.DoAsync("send-large", ("to", _b.Address), ("seconds", 0));
        await CheckAsync(_a);
        var sent = await _a.DoAsync("send-large", ("to", _b.Address), ("seconds", _largeTime.TotalSeconds));
        var check = await CheckAsync(_a);
        int intact = (int)sent["intact"]!, damaged = (int)sent["damaged"]!;
        Require(intact > 0 && damaged == 0, $"{damaged} of {intact + damaged} large messages were damaged");
        Require(
            Cluster.All(member => member.Process.Events(e => e.Is("UnreachableMember")) is []),
            "a node became unreachable, although all were alive");
        Require(check.P99 < _requestLimit, $"beside large messages, 1 % of requests took {Human.Duration(check.P99)} or more");
        return $"{intact} messages, {(double)sent["bytesPerSecond"]! / 1e6:0} MB/s. "
            + $"Meanwhile, 99 % of A's requests took at most {Human.Duration(check.P99)}, and no node became unreachable.";
    }

    private async Task<string> KillAsync()
    {
        var before = await CheckAsync(Cluster);
        Require(before.Singleton == _a.Name, $"the singleton should be on A, the oldest node, but is on {before.Singleton}");
        Require(before.EntitiesOn(_a) > 0, "A has no entities");
        await _b.DoAsync("send", ("rate", CrashRate));
        await Task.Delay(_beforeCrash);
        var killed = Stopwatch.GetTimestamp();
        _cluster.Kill(_a);
        await Task.WhenAll(_b.DoAsync("answers"), _c.DoAsync("answers"));
        _interruption = Human.Duration(Stopwatch.GetElapsedTime(killed));
        var after = await CheckAsync(_b, _c);
        await Task.WhenAll(_b.SeesAsync("MemberRemoved", _a), _c.SeesAsync("MemberRemoved", _a));
        Require(after.EntitiesOn(_a) == 0 && after.Singleton != _a.Name, "A is dead, but seems to answer");
        var verdict = Ledger.Judge(await _cluster.SettleAsync(_quietTime))[Traffic.Queries];
        _lost = $"{Human.Count(verdict.Lost.Count)} of {Human.Count(verdict.Sent)}";
        return $"The interruption lasted {_interruption}. Then all actors answered again: {after.Singleton} has the singleton, "
            + $"B and C have A's {before.EntitiesOn(_a)} entities. "
            + $"Meanwhile, B sent {CrashRate} requests per second without repeating them. {_lost} were lost.";
    }

    private async Task<string> RestartAsync()
    {
        await _cluster.StartAsync(_a);
        await _cluster.UntilAsync(
            async () => (await CheckAsync(Cluster)).EntitiesOn(_a) > 0, _checkLimit, () => "A is back, but gets no entities");
        return $"After {_report.StepTime}, it was back in the cluster and had entities again.";
    }

    /// <summary>
    /// Waits until all entities and the singleton have answered these nodes. All answers must name the same node for the
    /// singleton.
    /// </summary>
    private static async Task<Check> CheckAsync(params Member[] members)
    {
        var results = await Task.WhenAll(members.Select(member => member.DoAsync("check")));
        string[] singletons = [.. results.Select(result => (string)result["singleton"]!).Distinct()];
        Require(singletons.Length == 1, $"there is more than one singleton: on {string.Join(" and ", singletons)}");
        return new Check(results);
    }

    /// <summary>
    /// Waits until Akka has stopped moving entities. With any transport, requests to moving entities have to wait.
    /// </summary>
    private async Task SettleAsync()
    {
        var places = "";
        await _cluster.UntilAsync(
            async () =>
            {
                (var before, places) = (places, (await CheckAsync(Cluster)).Places);
                return places == before;
            },
            _checkLimit,
            () => "Akka doesn't stop moving entities",
            1.2 * DemoHost.RebalanceInterval);
    }

    /// <summary>
    /// Waits until messages from A to C use a path. On a busy machine, the path may change after the first answers.
    /// </summary>
    private async Task<Check> HasPathAsync(string path, string problem)
    {
        var check = await CheckAsync(Cluster);
        var current = "";
        await _cluster.UntilAsync(
            async () => (current = (string?)(await _a.DoAsync("paths"))[_c.Address] ?? "None") == path,
            _checkLimit,
            () => $"{problem} {current}");
        return check;
    }

    /// <param name="results">The result of each node.</param>
    private sealed class Check(JsonObject[] results)
    {
        public string Singleton => (string)results[0]["singleton"]!;

        /// <summary>The number of entities on each node, as JSON.</summary>
        public string Places => results[0]["entities"]!.ToJsonString();

        public long Answered => results.Sum(result => (long)result["answered"]!);

        public long Repeated => results.Sum(result => (long)result["repeated"]!);

        public TimeSpan P99 => TimeSpan.FromMicroseconds(results.Max(result => (double)result["p99Microseconds"]!));

        public int EntitiesOn(Member member) => (int?)results[0]["entities"]![member.Name] ?? 0;
    }
}
