using ActorUdp.Remote;

namespace ActorUdp.Specs.Remote.Clusters;

/// <summary>Akka.Cluster over ActorUdp, and together with nodes that don't use it.</summary>
public sealed class ClusterSpec : IAsyncLifetime
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    private readonly ClusterOfNodes _cluster = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [Theory]
    [InlineData(Remoting.Udp, Remoting.Udp, Remoting.Udp)]
    [InlineData(Remoting.DotNetty, Remoting.Udp, Remoting.Udp)]
    [InlineData(Remoting.Udp, Remoting.DotNetty, Remoting.DotNetty)]
    public async Task Three_nodes_form_a_cluster(Remoting first, Remoting second, Remoting third)
    {
        Remoting[] kinds = [first, second, third];
        foreach (var remoting in kinds)
            await _cluster.Add(remoting);
        await AssertPaths(kinds);
        _cluster.AssertAlwaysReachable();
    }

    [Fact]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    public async Task Nodes_are_upgraded_one_at_a_time_and_downgraded_again()
    {
        for (var i = 0; i < 3; i++)
            await _cluster.Add(Remoting.DotNetty);
        foreach (var remoting in (Remoting[])[Remoting.Udp, Remoting.DotNetty])
        {
            for (var i = 0; i < 3; i++)
            {
                // The oldest member leaves. Messages flow between the others.
                RemoteNode[] stay = [.. _cluster.Members.Skip(1)];
                var meanwhile = NumberedMessages.BothWays(stay[0], stay[1]);
                Array.ForEach(meanwhile, messages => messages.Pace());
                var replaced = await _cluster.Replace(_cluster.Members[0], remoting);
                await Task.WhenAll(meanwhile.Select(messages => messages.Stop()));
                foreach (var other in stay)
                {
                    await Task.WhenAll(replaced.Reaches(other), other.Reaches(replaced));
                    await Task.WhenAll(NumberedMessages.BothWays(replaced, other).Select(messages => messages.Stop()));
                }
            }
            await AssertPaths([remoting, remoting, remoting]);
        }
        _cluster.AssertAlwaysReachable();
    }

    private async Task AssertPaths(Remoting[] kinds)
    {
        RemoteNode[] members = [.. _cluster.Members];
        var ofSwitched = kinds.Contains(Remoting.DotNetty) ? RemotePath.Tcp : RemotePath.Udp;
        for (var from = 0; from < members.Length; from++)
        {
            for (var to = 0; to < members.Length; to++)
            {
                if (from != to && kinds[from] == Remoting.Udp)
                {
                    var path = kinds[to] == Remoting.Udp ? ofSwitched : RemotePath.AkkaRemote;
                    await members[from].HasPath(members[to].Address, path);
                }
            }
        }
    }
}
