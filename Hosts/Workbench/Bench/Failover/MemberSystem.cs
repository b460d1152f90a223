using System.Text.Json.Nodes;
using ActorUdp.Cli.Node;
using ActorUdp.Cli.Processes;
using ActorUdp.Remote;
using Akka.Cluster;
using Akka.Cluster.Sharding;

namespace ActorUdp.Workbench.Bench.Failover;

/// <summary>The actor system in the process of a <see cref="FailoverMember"/>.</summary>
internal static class MemberSystem
{
    private static readonly TimeSpan _interval = TimeSpan.FromMilliseconds(100);

    /// <summary>Starts an actor system that reports its log and the cluster's events to the parent process.</summary>
    /// <param name="settings">HOCON.</param>
    /// <param name="seed">The address of the member to join. Null or empty: the system begins a cluster.</param>
    /// <param name="logged">The types of log events that it reports.</param>
    public static ActorSystem Join(string settings, string? seed, params Type[] logged)
    {
        var system = ActorSystem.Create("shop", $$"""
            {{StderrLogger.Settings}}
            akka { loglevel = ERROR, actor.provider = cluster, cluster.sharding.state-store-mode = ddata }
            {{settings}}
            """);
        var events = system.ActorOf(Props.Create<Reporter>());
        foreach (var type in logged.Append(typeof(MemberEnded)))
            system.EventStream.Subscribe(events, type);
        var cluster = Cluster.Get(system);
        cluster.Subscribe(
            events, ClusterEvent.InitialStateAsEvents, typeof(ClusterEvent.IMemberEvent), typeof(ClusterEvent.UnreachableMember));
        cluster.JoinSeedNodes(seed is { Length: > 0 } ? [Address.Parse(seed)] : [cluster.SelfAddress]);
        return system;
    }

    /// <summary>Waits until the coordinator knows so many regions.</summary>
    public static async Task RegionsAsync(IActorRef region, int count)
    {
        while (true)
        {
            var asked = region.Ask<CurrentRegions>(GetCurrentRegions.Instance, 10 * _interval);
            await Task.WhenAny(asked).ConfigureAwait(false);
            if (asked.IsCompletedSuccessfully && (await asked.ConfigureAwait(false)).Regions.Count == count)
                return;
            await Task.Delay(_interval).ConfigureAwait(false);
        }
    }

    private sealed class Reporter : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            var (name, text) = message switch
            {
                MemberEnded ended => (nameof(MemberEnded), ended.Member.Address.ToString()),
                ClusterEvent.IMemberEvent happened => (message.GetType().Name, happened.Member.Address.ToString()),
                ClusterEvent.UnreachableMember lost => (message.GetType().Name, lost.Member.Address.ToString()),
                Akka.Event.LogEvent { Cause: { } cause } entry => ("Log", $"{entry.Message}: {cause.Message}"),
                _ => ("Log", $"{(message as Akka.Event.LogEvent)?.Message}"),
            };
            ProcessCommands.Tell(new JsonObject { ["event"] = name, ["text"] = text });
        }
    }
}
