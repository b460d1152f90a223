using ActorUdp.Remote;

namespace ActorUdp.Specs.Remote.Paths;

/// <summary>
/// Nodes of one machine without a hostname. Their address is 0.0.0.0, which no datagram can be sent to on all systems.
/// </summary>
public sealed class UnnamedNodesSpec : NodesSpec
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(30);

    public static TheoryData<Remoting, string> Hosts => new()
    {
        { Remoting.DotNetty, "" },
        { Remoting.Udp, "" },
        { Remoting.Udp, "::" },
    };

    [Theory]
    [MemberData(nameof(Hosts))]
    public async Task Requests_and_those_that_another_node_passes_on_are_answered(Remoting remoting, string hostname)
    {
        var settings = $"akka.remote.dot-netty.tcp.hostname = \"{hostname}\"";
        RemoteNode a = Start("a", remoting, settings), b = Start("b", remoting, settings), c = Start("c", remoting, settings);
        c.Echo("echo");
        var echo = b.Provider.ResolveActorRef($"{c.Address}/user/echo");
        b.System.ActorOf(Props.Create(() => new Forwarder(echo)), "forwarder");

        for (var i = 0; i < 2; i++)
        {
            Assert.Equal(i, await a.Provider.ResolveActorRef($"{b.Address}/user/forwarder").Ask<int>(i, _timeout));
            Assert.Equal(i, await a.Provider.ResolveActorRef($"{c.Address}/user/echo").Ask<int>(i, _timeout));
            if (remoting == Remoting.Udp)
            {
                // The first messages may take TCP.
                await Task.WhenAll(
                    a.HasPath(b.Address, RemotePath.Udp),
                    a.HasPath(c.Address, RemotePath.Udp),
                    c.HasPath(a.Address, RemotePath.Udp));
            }
        }
    }

    private sealed class Forwarder(IActorRef to) : UntypedActor
    {
        protected override void OnReceive(object message) => to.Forward(message);
    }
}
