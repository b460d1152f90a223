using Akka.Cluster;

namespace ActorUdp.Specs.Remote;

/// <summary>The members of one cluster, each an actor system of this process. Disposing terminates them.</summary>
/// <param name="pause">How long a member may be silent until it is unreachable. A busy machine pauses for seconds.</param>
internal sealed class ClusterOfNodes(string pause = "30 s") : IAsyncDisposable
{
    // Gossip is fast, so that a spec takes seconds.
    private readonly string _settings = $$"""
        akka.cluster {
          gossip-interval = 100 ms
          leader-actions-interval = 100 ms
          periodic-tasks-initial-delay = 100 ms
          failure-detector.acceptable-heartbeat-pause = {{pause}}
        }
        """;

    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    private readonly List<RemoteNode> _members = [];
    private readonly List<TestProbe> _unreachable = [];

    public IReadOnlyList<RemoteNode> Members => _members;

    /// <summary>Starts a node and waits until all members see it as up.</summary>
    public async Task<RemoteNode> Add(Remoting remoting, int port = 0, string settings = "")
    {
        var node = RemoteNode.Start("cluster", remoting, $"{_settings}\n{settings}", port, isClustered: true);
        _members.Add(node);
        var cluster = Cluster.Get(node.System);
        var events = node.Probe();
        cluster.Subscribe(events, ClusterEvent.InitialStateAsEvents, typeof(ClusterEvent.UnreachableMember));
        _unreachable.Add(events);
        await cluster.JoinAsync(_members[0].Address).WaitAsync(_timeout);
        await AllSeeAll();
        return node;
    }

    /// <summary>Terminates a member and starts another one on its port.</summary>
    public async Task<RemoteNode> Replace(RemoteNode member, Remoting remoting)
    {
        var port = member.Address.Port!.Value;
        _members.Remove(member);
        await member.DisposeAsync();
        await AllSeeAll();
        return await Add(remoting, port);
    }

    /// <summary>Checks that no member was ever unreachable for another one.</summary>
    public void AssertAlwaysReachable() => Assert.All(_unreachable, events => Assert.False(events.HasMessages));

    public async ValueTask DisposeAsync() => await Task.WhenAll(_members.Select(member => member.DisposeAsync().AsTask()));

    /// <summary>Waits until each member sees exactly the others, and all of them are up.</summary>
    private async Task AllSeeAll()
    {
        HashSet<UniqueAddress> expected = [.. _members.Select(member => Cluster.Get(member.System).SelfUniqueAddress)];
        foreach (var member in _members)
        {
            var cluster = Cluster.Get(member.System);
            await Eventually.Holds(
                () => cluster.State.Members is var members
                    && members.All(m => m.Status == MemberStatus.Up)
                    && expected.SetEquals(members.Select(m => m.UniqueAddress)),
                () => $"{member.Address} sees {string.Join(", ", cluster.State.Members)}, not {string.Join(", ", expected)}.");
        }
    }
}
