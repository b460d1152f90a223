using System.Collections.Concurrent;
using ActorUdp.Remote;
using Akka.Cluster;

namespace ActorUdp.Specs.Remote.AkkaSettings;

/// <summary>
/// Durations that are too long for a timer of .NET, or for nanoseconds in 64 bits. DotNetty shows that Akka accepts them.
/// </summary>
public sealed class LongDurationsSpec
{
    private const string DotNetty = "dotnetty";

    // Such a node always has ActorUdp's own TCP transport.
    private const string WithSecret = "tcp with a secret";

    private static readonly TimeSpan _timeLimit = TimeSpan.FromSeconds(30);

    // Just above 2^31 ms, 2^32 ms, 2^62 ns and 2^63 ns, and far above.
    private static readonly int[] _days = [25, 50, 53_400, 106_800, 1_000_000];

    private static readonly string[] _keys =
    [
        "remote.dot-netty.tcp.connection-timeout",
        "remote.handshake-timeout",
        "remote.retry-gate-closed-for",
        "remote.initial-system-message-delivery-timeout",
        "remote.flush-wait-on-shutdown",
        "remote.prune-quarantine-marker-after",
        "remote.transport-failure-detector.acceptable-heartbeat-pause",
        "remote.watch-failure-detector.acceptable-heartbeat-pause",
        "remote.watch-failure-detector.heartbeat-interval",
        "cluster.failure-detector.acceptable-heartbeat-pause",
        "cluster.split-brain-resolver.stable-after",
        "cluster.down-removal-margin",
        "coordinated-shutdown.phases.cluster-exiting.timeout",
        "coordinated-shutdown.phases.before-actor-system-terminate.timeout",
    ];

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(DotNetty, 106_800)]
    [InlineData("udp", 106_800)]
    [InlineData("tcp", 106_800)]
    [InlineData(WithSecret, 50)]
    public Task A_cluster_works_if_all_durations_are_long(string path, int days) =>
        Works(path, _keys.Select(key => $"akka.{key} = {days} d"));

    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [InlineData(DotNetty)]
    [InlineData("auto")]
    [InlineData("udp")]
    [InlineData("tcp")]
    [InlineData(WithSecret)]
    public async Task A_cluster_works_with_drawn_durations(string path)
    {
        var random = new Random((int)SpecSeed.Value);
        for (var i = 0; i < 4; i++)
        {
            var drawn = _keys.Where(_ => random.Next(3) > 0).Select(key => $"akka.{key} = {_days[random.Next(_days.Length)]} d");

            // Akka itself passes this one to a CancellationTokenSource.
            await Works(path, [.. drawn, $"akka.remote.shutdown-timeout = {random.Next(25, 50)} d"]);
        }
    }

    [Theory]
    [InlineData("106800 d", "infinite")]
    [InlineData("10675199 d", "10675199 d")]
    public async Task The_longest_times_stay_long(string connection, string delivery)
    {
        var settings = $"""
            akka.remote.dot-netty.tcp.connection-timeout = {connection}
            akka.remote.initial-system-message-delivery-timeout = {delivery}
            """;

        await using var node = RemoteNode.Start("a", Remoting.Udp, settings);

        var local = NodeWiring.Of(node.System)!.Local;
        var year = (long)TimeSpan.FromDays(365).TotalNanoseconds;
        Assert.InRange(local.Timeouts.Answer, year, long.MaxValue / 16);
        Assert.InRange(local.Timeouts.System, year, long.MaxValue / 16);
        Assert.InRange(local.Tcp.Timeout, TimeSpan.FromDays(1), TimeSpan.FromMilliseconds(int.MaxValue));
    }

    private static async Task Works(string path, IEnumerable<string> durations)
    {
        using var folder = new TempFolder();
        var secret = folder["secret"].Replace('\\', '/');
        await File.WriteAllTextAsync(secret, Secrets.Create());
        var own = path switch
        {
            DotNetty => "",
            WithSecret => $"actor-udp {{ path = tcp, tls.secret-file = \"{secret}\" }}",
            "auto" => "actor-udp { fast-failover = on, busy-node-patience = 60 s }",
            _ => $"actor-udp.path = {path}",
        };

        // A second attempt would hide that the first one was lost.
        var settings = string.Join('\n', [.. durations, own, "akka.cluster.retry-unsuccessful-join-after = 1 h"]);
        try
        {
            await JoinTalkAndLeave(path == DotNetty ? Remoting.DotNetty : Remoting.Udp, settings).WaitAsync(_timeLimit);
        }
        catch (Exception e)
        {
            Assert.Fail($"{e.Message}\nwith these settings:\n{settings}\n{e}");
        }
    }

    private static async Task JoinTalkAndLeave(Remoting remoting, string settings)
    {
        await using var cluster = new ClusterOfNodes();
        var stayer = await cluster.Add(remoting, settings: settings);
        var leaver = await cluster.Add(remoting, settings: settings);
        var local = stayer.Echo("echo");
        var echo = await leaver.Resolve(stayer, "echo");
        var text = new string('x', 100_000);
        Assert.Equal(text, await echo.Ask<string>(text));

        var watcher = leaver.Probe();
        await watcher.WatchAsync(echo);
        stayer.System.Stop(local);
        await watcher.ExpectTerminatedAsync(echo, _timeLimit);

        var errors = new Errors();
        leaver.System.EventStream.Subscribe(errors, typeof(LogEvent));
        await CoordinatedShutdown.Get(leaver.System).Run(CoordinatedShutdown.ClrExitReason.Instance);

        // DotNetty may lose the leaver's last gossip. Its removal then waits for the failure detector.
        await Eventually.Holds(
            () => Cluster.Get(stayer.System).State.Members.Count(member => member.Status == MemberStatus.Up) == 1,
            () => "The leaver is still up.");
        Assert.Empty(errors.Found);

        // Otherwise, the stayer's own leave would then wait for that failure detector.
        Cluster.Get(stayer.System).Down(leaver.Address);
    }

    /// <summary>Collects the errors of timers and sums. Unlike an actor, it outlives its system.</summary>
    private sealed class Errors : MinimalActorRef
    {
        public ConcurrentQueue<Exception> Found { get; } = [];

        public override ActorPath Path { get; } = new RootActorPath(Address.AllSystems, "/errors");

        public override IActorRefProvider Provider => throw new NotSupportedException();

        protected override void TellInternal(object message, IActorRef sender)
        {
            if (((LogEvent)message).Cause?.GetBaseException() is { } cause and (ArgumentException or OverflowException))
                Found.Enqueue(cause);
        }
    }
}
