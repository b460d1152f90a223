using System.Collections.Concurrent;
using ActorUdp.TestKit;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Sharding;
using Akka.Cluster.Tools.Singleton;

namespace ActorUdp.Specs.VirtualClock.Paths;

/// <summary>A cluster whose nodes keep asking sharded entities and a singleton. One can send a transfer to another.</summary>
internal sealed class BusyCluster(SimulatedNetwork network, string settings)
{
    private const int Entities = 8;
    private const string Singleton = "singleton";

    private static readonly TimeSpan _limit = TimeSpan.FromMinutes(3);
    private static readonly string[] _ids = [.. Enumerable.Range(0, Entities).Select(number => $"{number}"), Singleton];

    private readonly ConcurrentDictionary<(string Node, string Id), TimeSpan> _answeredAt = [];
    private readonly ConcurrentDictionary<string, bool> _downed = [];
    private readonly ConcurrentDictionary<string, bool> _unreachable = [];

    public static string[] Names { get; } = ["a", "b", "c", "d"];

    /// <summary>The nodes that any node has seen as down or removed.</summary>
    public IEnumerable<string> Downed => _downed.Keys.Order();

    /// <summary>The nodes that any node has seen as unreachable.</summary>
    public IEnumerable<string> Unreachable => _unreachable.Keys.Order();

    /// <summary>The first node gets the singleton and the coordinator of the shards.</summary>
    public async Task Start(string[] order)
    {
        foreach (var name in order)
        {
            var config = $"akka {{ actor.provider = cluster, loggers = [], log-dead-letters = off }}\n{settings}";
            var cluster = Cluster.Get(network.CreateNode(name, config, system => Populate(name, system)).System);
            await network.Until(() => cluster.SelfMember.Status == MemberStatus.Up, _limit);
        }
        await network.Advance(TimeSpan.FromSeconds(3));
        await AllAnswer(Names);
    }

    /// <summary>Sends so many bytes a second, for a time.</summary>
    public Task BeginTransfer(string from, string to, int rate, TimeSpan length) => network[from].Run(() =>
    {
        var system = network[from].System;
        var sink = system.ActorSelection($"{Cluster.Get(network[to].System).SelfAddress}/user/sink");
        var interval = TimeSpan.FromMilliseconds(100);
        system.Scheduler.ScheduleTellRepeatedlyCancelable(TimeSpan.Zero, interval, sink, new byte[rate / 10], ActorRefs.NoSender)
            .CancelAfter(length);
        return Task.CompletedTask;
    });

    /// <summary>Waits until each of these nodes has a new answer from all entities and the singleton.</summary>
    public Task AllAnswer(string[] nodes)
    {
        var since = network.Elapsed;
        return network.Until(() => nodes.All(node => _ids.All(id => _answeredAt.GetValueOrDefault((node, id)) > since)), _limit);
    }

    private void Populate(string name, ActorSystem system)
    {
        var echo = Handler.Of((request, sender) => sender.Tell(request));
        var extractor = HashCodeMessageExtractor.Create(Entities, message => message as string);
        var region = ClusterSharding.Get(system).Start("echo", echo, ClusterShardingSettings.Create(system), extractor);
        system.ActorOf(ClusterSingletonManager.Props(echo, ClusterSingletonManagerSettings.Create(system)), "manager");
        var proxy = system.ActorOf(ClusterSingletonProxy.Props("/user/manager", ClusterSingletonProxySettings.Create(system)));
        system.ActorOf(Handler.Of((_, _) => { }), "sink");

        var caller = system.ActorOf(Handler.Of((message, _) => OnMessage(name, message)));
        Cluster.Get(system).Subscribe(caller, typeof(ClusterEvent.IClusterDomainEvent));
        var second = TimeSpan.FromSeconds(1);
        foreach (var id in _ids)
            system.Scheduler.ScheduleTellRepeatedly(second, second, id == Singleton ? proxy : region, id, caller);
    }

    private void OnMessage(string node, object message)
    {
        // A node that was given up during a pause sees all others leave.
        if (_downed.ContainsKey(node))
            return;
        switch (message)
        {
            case string id:
                _answeredAt[(node, id)] = network.Elapsed;
                break;
            case ClusterEvent.MemberDowned or ClusterEvent.MemberRemoved:
                _downed[((ClusterEvent.IMemberEvent)message).Member.Address.Host!] = true;
                break;
            case ClusterEvent.UnreachableMember unreachable:
                _unreachable[unreachable.Member.Address.Host!] = true;
                break;
            default:
                break;
        }
    }
}
