using System.Text.Json.Nodes;
using ActorUdp.Cli.Application;
using ActorUdp.Cli.Node;
using ActorUdp.Cli.Processes;
using ActorUdp.Remote;
using Akka;
using Akka.Cluster;

namespace ActorUdp.Cli.Clusters;

/// <summary>Reports to the parent process: the cluster's events, the log, dead requests and the shutdown.</summary>
internal static class MemberEvents
{
    private static readonly string[] _phases =
    [
        CoordinatedShutdown.PhaseClusterShardingShutdownRegion,
        CoordinatedShutdown.PhaseClusterLeave,
        CoordinatedShutdown.PhaseClusterExiting,
        CoordinatedShutdown.PhaseClusterExitingDone,
        CoordinatedShutdown.PhaseClusterShutdown,
        CoordinatedShutdown.PhaseBeforeActorSystemTerminate,
    ];

    public static void Start(ActorSystem system)
    {
        var events = system.ActorOf(Props.Create<Port>(new Action<object>(message => Report(system, message))));
        Type[] types = [typeof(LogEvent), typeof(MemberEnded), typeof(AllDeadLetters)];
        foreach (var type in types)
            system.EventStream.Subscribe(events, type);
        Cluster.Get(system).Subscribe(
            events, ClusterEvent.InitialStateAsEvents, typeof(ClusterEvent.IMemberEvent), typeof(ClusterEvent.UnreachableMember));
        foreach (var phase in _phases)
        {
            CoordinatedShutdown.Get(system).AddTask(phase, "report", () =>
            {
                Tell("Phase", phase);
                return Task.FromResult(Done.Instance);
            });
        }
        _ = system.WhenTerminated.ContinueWith(_ => Tell("Terminated"), TaskScheduler.Default);
    }

    public static void Tell(string name, string text = "", int uid = 0) =>
        ProcessCommands.Tell(new JsonObject { ["event"] = name, ["text"] = text, ["uid"] = uid });

    private static void Report(ActorSystem system, object message)
    {
        var name = message.GetType().Name;
        if (((message as ClusterEvent.IMemberEvent)?.Member ?? (message as ClusterEvent.UnreachableMember)?.Member) is { } member)
            Tell(name, $"{member.Address}", member.UniqueAddress.Uid);
        else if (message is MemberEnded ended)
            Tell(name, $"{ended.Member.Address}");
        else if (message is LogEvent entry && entry.LogLevel() >= system.EventStream.LogLevel)
            Tell("Log", entry.Cause is null ? $"{entry.Message}" : $"{entry.Message}: {entry.Cause.Message}");
        else if (message is AllDeadLetters dead && WrappedMessage.Unwrap(dead.Message) is Request)
            Tell("DeadCommand", $"{name} at {dead.Recipient.Path.ToStringWithoutAddress()} {(dead as Dropped)?.Reason}");
    }
}
