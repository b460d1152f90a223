using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using ActorUdp.Specs.Remote.Security;
using ActorUdp.TestKit;
using Akka.Cluster;

namespace ActorUdp.Specs.Remote.Joining;

/// <summary>A spec with seed nodes of several kinds. In real time, like Akka's deadline for seed nodes.</summary>
public abstract class SeedNodesSpec : SecretsSpec, IAsyncLifetime
{
    protected const string Waits = "This node doesn't start a new cluster";

    private readonly ConcurrentBag<IDisposable> _paths = [];
    private readonly ConcurrentBag<RemoteNode> _nodes = [];

    async Task IAsyncLifetime.DisposeAsync()
    {
        await Task.WhenAll(_nodes.Select(node => node.DisposeAsync().AsTask()));
        foreach (var path in _paths)
            path.Dispose();
    }

    private protected static Address[] MembersOf(RemoteNode node) =>
        [.. Cluster.Get(node.System).State.Members.Select(member => member.Address)];

    private protected static async Task<RemoteNode> Found(RemoteNode node)
    {
        await Cluster.Get(node.System).JoinAsync(node.Address).WaitAsync(TimeLimit);
        return node;
    }

    /// <summary>Makes a node the first seed node. Returns the warnings that it logs from now on.</summary>
    private protected static ConcurrentQueue<string> JoinAsFirst(RemoteNode first, params Address[] others)
    {
        ConcurrentQueue<string> warnings = [];
        first.System.EventStream.Subscribe(first.System.ActorOf(Props.Create(() => new Collector(warnings))), typeof(Warning));
        Cluster.Get(first.System).JoinSeedNodes([first.Address, .. others]);
        return warnings;
    }

    /// <summary>Forwards TCP and UDP to a node, with a round trip of some milliseconds.</summary>
    private protected TcpProxy NewPath(bool dropsUdp, int roundTrip = 1)
    {
        while (true)
        {
            var proxy = new TcpProxy { Delay = TimeSpan.FromMilliseconds(roundTrip / 2.0) };
            _paths.Add(proxy);
            try
            {
                var node = new IPEndPoint(IPAddress.Loopback, proxy.NodePort);
                new UdpClient(node).Dispose();
                var relay = new UdpRelay(node, proxy.Port);
                _paths.Add(relay);
                _ = dropsUdp ? relay.BothWays.Blackhole() : relay.BothWays.Delay(proxy.Delay);
                return proxy;
            }
            catch (SocketException e) when (e.SocketErrorCode == SocketError.AddressAlreadyInUse)
            {
                // Another socket has one of these UDP ports.
            }
        }
    }

    private protected RemoteNode StartKind(string kind, string settings = "", string system = "shop", bool isClustered = true)
    {
        var own = kind switch
        {
            "DotNetty" or "plain" => "",
            "another cluster-id" => "actor-udp.cluster-id = other\n",
            "another secret" => Write($"{Guid.NewGuid()}", New),
            _ => Write($"{Guid.NewGuid()}", Old) + $"actor-udp.tls.mode = {kind}\n",
        };

        // Many nodes run at once, and each tick of a scheduler uses processor time.
        const string Common = """
            akka { loglevel = WARNING, loggers = [], scheduler.tick-duration = 50 ms }
            akka.coordinated-shutdown.run-by-actor-system-terminate = off
            akka.remote.flush-wait-on-shutdown = 100 ms
            akka.cluster.downing-provider-class = ""

            """;
        var remoting = kind == "DotNetty" ? Remoting.DotNetty : Remoting.Udp;
        var node = RemoteNode.Start(system, remoting, Common + own + settings, isClustered: isClustered);
        _nodes.Add(node);
        return node;
    }

    private sealed class Collector : ReceiveActor
    {
        public Collector(ConcurrentQueue<string> lines) => Receive<Warning>(warning => lines.Enqueue($"{warning.Message}"));
    }
}
