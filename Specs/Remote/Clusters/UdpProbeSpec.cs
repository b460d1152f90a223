using System.Net.Sockets;
using ActorUdp.Endpoints;
using ActorUdp.Sockets;

namespace ActorUdp.Specs.Remote.Clusters;

/// <summary>The probe with which fast failover asks who has a UDP port.</summary>
public sealed class UdpProbeSpec : NodesSpec
{
    [Fact]
    public async Task It_gets_answers_after_its_socket_has_stopped_receiving()
    {
        var member = Start("member", Remoting.Udp, "actor-udp.path = udp");
        var target = UdpTransport.Get(member.System);
        var sockets = 0;

        // The first socket is that of the listener.
        var network = new FaultyNetwork { Socket = inner => ++sockets == 2 ? new Stopping(inner) : inner };
        using var system = ActorSystem.Create("observer", "akka.loglevel = OFF");
        UdpTransport.UseEnvironment(system, TransportEnvironment.System with { Network = network });
        var answer = new TaskCompletionSource<int?>(TaskCreationOptions.RunContinuationsAsynchronously);
        var core = UdpTransport.Get(system).Core;
        using var probe = new UdpProbe(
            core.ConnectionFactory, core.Sockets, target.LocalAddress, target.Core.Listener.LocalEndPoint,
            uid => answer.TrySetResult(uid?.Value));

        probe.Send();

        Assert.Equal(member.Uid, await answer.Task.WaitAsync(TimeSpan.FromSeconds(30)));
    }

    private sealed class Stopping(IDatagramSocket inner) : FaultySocket(inner)
    {
        public override void Start(IDatagramHandler handler) =>
            handler.OnStopped(new SocketException((int)SocketError.ConnectionAborted));
    }
}
