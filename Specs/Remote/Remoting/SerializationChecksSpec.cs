using System.Net;
using System.Net.Sockets;
using ActorUdp.Remote;

namespace ActorUdp.Specs.Remote;

/// <summary>
/// Akka's checks whether messages and the arguments of actors can be serialized, which specs of applications turn on.
/// </summary>
public sealed class SerializationChecksSpec : NodesSpec
{
    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("akka.actor.serialize-creators = on")]
    [InlineData("akka.actor.serialize-messages = on")]
    public async Task The_transport_works_while_they_are_on(string settings)
    {
        RemoteNode a = Start("a", Remoting.Udp, settings), b = Start("b", Remoting.Udp, settings);
        await a.Reaches(b);
        await a.HasPath(b.Address, RemotePath.Udp);
        await b.Reaches(a);
        await b.HasPath(a.Address, RemotePath.Udp);
    }

    /// <summary>Otherwise its datagrams would take TCP, and its next process would get its first answers after seconds.</summary>
    [Fact]
    public async Task A_node_that_is_gone_does_not_count_as_reachable_over_TCP()
    {
        using var mute = new TcpListener(IPAddress.Loopback, 0);
        mute.Start();
        const string Settings = "akka.actor.serialize-messages = on, akka.remote.dot-netty.tcp.connection-timeout = 2 m"
            + ", akka.remote.retry-gate-closed-for = 2 m";
        var node = Start("a", Remoting.Udp, Settings);
        var remoting = NodeWiring.Of(node.System)!;
        var other = Address.Parse($"akka.tcp://b@{mute.LocalEndpoint}");
        var guardian = node.Provider.ResolveActorRef($"{other}/system");
        guardian.Tell("waits");

        // The first answer is that of the dead letters. If it counts as "no supervisor", the second one decides.
        await Eventually.Holds(
            () =>
            {
                foreach (var question in remoting.Links.Questions.Keys)
                {
                    remoting.Local.Core.Supervisor.Tell(
                        new ActorIdentity($"{question} {other}/system/actor-udp", ActorRefs.Nobody));
                    remoting.Local.Core.Supervisor.Tell(new ActorIdentity($"{question} {other}/system", guardian));
                }
                Assert.NotEqual(true, remoting.Peers.Find(other)?.Snapshot.Link?.UsesTcp);
                return node.PathTo(other) == RemotePath.AkkaRemote;
            },
            () => "The answer counts as one of the node.");
    }
}
