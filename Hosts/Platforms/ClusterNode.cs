using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Processes;
using ActorUdp.Remote;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Sharding;

namespace ActorUdp.Platforms;

/// <summary>The process of a node with sharded entities.</summary>
internal static class ClusterNode
{
    public const int Entities = 30;

    private const int LargeMessage = 10 << 20;

    private static readonly TimeSpan _limit = TimeSpan.FromMinutes(2);

    /// <param name="seed">The address of a member; "none": the node begins a cluster.</param>
    public static async Task<int> RunAsync(string seed)
    {
        // An emulated process pauses for seconds while it compiles.
        var system = ActorSystem.Create("shop", """
            akka {
              loglevel = WARNING
              actor.provider = "ActorUdp.Remote.UdpClusterActorRefProvider, ActorUdp.Remote"
              remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0, connection-timeout = 60 s }
              cluster {
                min-nr-of-members = 3
                seed-node-timeout = 60 s
                retry-unsuccessful-join-after = 60 s
                failure-detector.acceptable-heartbeat-pause = 60 s
                sharding { state-store-mode = ddata, waiting-for-state-timeout = 60 s, updating-state-timeout = 60 s }
              }
            }
            """);
        var cluster = Cluster.Get(system);
        system.ActorOf(Props.Create<Echo>(), "echo");
        var region = ClusterSharding.Get(system).Start(
            "orders", Props.Create<Echo>(), ClusterShardingSettings.Create(system),
            HashCodeMessageExtractor.Create(Entities, message => message as string));
        cluster.Join(seed == "none" ? cluster.SelfAddress : Address.Parse(seed));
        ProcessCommands.Tell(new JsonObject { ["event"] = "Listening", ["address"] = $"{cluster.SelfAddress}" });
        await new ProcessCommands()
            .On("system", _ => new JsonObject { ["text"] = RuntimeInformation.RuntimeIdentifier })
            .On("entities", _ => AskEntitiesAsync(cluster, region))
            .On("large", command => SendLargeAsync(system, (string)command["node"]!))
            .On("udp", command => UntilAsync(system, (string)command["node"]!, peer => peer.Path == RemotePath.Udp))
            .On("ended", command => UntilAsync(system, (string)command["node"]!, peer => peer.State == RemotePeerState.Ended))
            .RunAsync();

        // Like a crash. Under an emulator, the parent may only know the process of the emulator.
        Process.GetCurrentProcess().Kill();
        return 0;
    }

    private static async Task AskEntitiesAsync(Cluster cluster, IActorRef region)
    {
        await UntilAsync(() => cluster.State.Members.Count(member => member.Status == MemberStatus.Up) == 3, () => "3 members");
        string[] ids = [.. Enumerable.Range(0, Entities).Select(number => $"{number}")];
        var answers = await Task.WhenAll(ids.Select(id => region.Ask<string>(id, _limit)));
        if (!answers.SequenceEqual(ids))
            throw new InvalidDataException("wrong answers");
    }

    private static async Task<JsonObject> SendLargeAsync(ActorSystem system, string node)
    {
        var echo = await system.ActorSelection($"{node}/user/echo").ResolveOne(_limit);
        var sent = new byte[LargeMessage];
        new Random(1).NextBytes(sent);
        var clock = Stopwatch.StartNew();
        var received = await echo.Ask<byte[]>(sent, _limit);
        return received.AsSpan().SequenceEqual(sent)
            ? new JsonObject { ["text"] = $"10 MiB there and back in {clock.Elapsed.TotalSeconds:0.0} s" }
            : throw new InvalidDataException("the message has changed");
    }

    private static async Task UntilAsync(ActorSystem system, string node, Func<RemotePeerStatus, bool> holds)
    {
        await UntilAsync(() => Find() is { } peer && holds(peer), () => $"another state than {Find()}");

        RemotePeerStatus? Find() => RemotePeerStatus.Of(system).FirstOrDefault(peer => $"{peer.Address}" == node);
    }

    private static async Task UntilAsync(Func<bool> holds, Func<string> awaited)
    {
        for (var clock = Stopwatch.StartNew(); !holds(); await Task.Delay(100))
        {
            if (clock.Elapsed > _limit)
                throw new TimeoutException($"This node has waited for {awaited()}.");
        }
    }

    private sealed class Echo : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(message);
    }
}
