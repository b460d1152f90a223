using System.Net;
using ActorUdp.Cli.Clusters;
using ActorUdp.Cli.Demo;
using ActorUdp.TestKit;

namespace ActorUdp.Specs.MultiProcess.Support;

/// <summary>A node of the demo. Its process can be restarted.</summary>
/// <param name="name">The name of the member.</param>
/// <param name="hasRelay">Whether the others reach it only through a <see cref="UdpRelay"/>.</param>
internal sealed class ClusterMember(string name, bool hasRelay) : IDisposable
{
    private readonly IPEndPoint _listen = new(IPAddress.Loopback, Ports.Reserve());
    private readonly int _relayPort = Ports.Reserve();
    private UdpRelay? _relay;

    // On a busy machine, processes pause for longer than the demo accepts, and would down each other.
    public Member Node => field ??= new(
        name, DemoHost.Options(heartbeatPause: 8, Settings()) with { Port = _listen.Port, Limit = ControlledNode.TimeLimit });

    /// <summary>Waits until all of them see all of them as up.</summary>
    public static Task AllUp(ClusterMember[] all) => Member.AllSeeAsync(all.Select(m => m.Node), all.Select(m => m.Node));

    public Task Start(ClusterMember? seed)
    {
        Dispose();
        _relay = hasRelay ? new UdpRelay(_listen, _relayPort) : null;
        return Node.StartAsync(seed?.Node);
    }

    private string Settings()
    {
        // Akka logs an error if this takes longer.
        const string Sharding = "akka.cluster.sharding.waiting-for-state-timeout = 20 s\n";

        // The relay carries nothing but UDP. It tells the nodes apart by the port that they send from.
        return !hasRelay ? Sharding : Sharding + $$"""
            akka.remote {
              enabled-transports = ["akka.remote.actor-udp"]
              actor-udp {
                transport-class = "ActorUdp.Remote.UdpAddressTransport, ActorUdp.Remote"
                hostname = "{{_listen.Address}}"
                port = {{_listen.Port}}
                public-port = {{_relayPort}}
              }
            }
            actor-udp.send-socket = shared
            """;
    }

    /// <summary>Starts the process again, at the same address.</summary>
    public async Task StartAgain(ClusterMember seed)
    {
        (var address, var uid) = (Node.Address, Node.Uid);
        await Start(seed);
        Assert.Equal(address, Node.Address);
        Assert.NotEqual(uid, Node.Uid);
    }

    /// <summary>Cuts the connections that these members dial to it, and no others.</summary>
    public void CutOff(ClusterMember[] others) => _relay!.IsCutOff = peer => others.Any(o => o._listen.Equals(peer));

    public void Dispose()
    {
        Node.Dispose();
        _relay?.Dispose();
    }
}
