using ActorUdp.Remote;
using Akka.Actor.Setup;

namespace ActorUdp.Specs.Remote;

/// <summary>An actor system that other nodes can reach. Disposing terminates it.</summary>
internal sealed class RemoteNode : IAsyncDisposable
{
    /// <summary>
    /// Each thread of DotNetty uses processor time, also while it is idle or ends. A tuned DotNetty isn't replaced.
    /// </summary>
    public const string FewThreads = """
        akka.remote.dot-netty.tcp.server-socket-worker-pool { pool-size-min = 1, pool-size-max = 1 }
        akka.remote.dot-netty.tcp.client-socket-worker-pool { pool-size-min = 1, pool-size-max = 1 }

        """;

    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    private readonly AkkaTestKit _kit;

    private RemoteNode(ActorSystem system)
    {
        System = system;
        _kit = new AkkaTestKit(system);
    }

    public ActorSystem System { get; }

    public Address Address => Provider.DefaultAddress;

    public int Uid => AddressUidExtension.Uid(System);

    public RemoteActorRefProvider Provider => (RemoteActorRefProvider)((ExtendedActorSystem)System).Provider;

    /// <summary>Starts a node on 127.0.0.1.</summary>
    /// <param name="name">The name of the actor system.</param>
    /// <param name="remoting">The remoting.</param>
    /// <param name="settings">HOCON that overrides the settings of all specs.</param>
    /// <param name="port">The port; 0: any.</param>
    /// <param name="isClustered">Whether the node has Akka.Cluster.</param>
    /// <param name="firewall">Drops the node's datagrams; null: none.</param>
    public static RemoteNode Start(
        string name,
        Remoting remoting = Remoting.Udp,
        string settings = "",
        int port = 0,
        bool isClustered = false,
        Firewall? firewall = null)
    {
        var config = ConfigurationFactory.ParseString(settings).WithFallback(Configuration(remoting, port, isClustered));
        var setup = ActorSystemSetup.Create(BootstrapSetup.Create().WithConfig(config));
        return Start(name, firewall is null ? setup : setup.And(firewall.Setup));
    }

    /// <summary>Starts a node with a whole configuration.</summary>
    public static RemoteNode Start(string name, Config config) =>
        Start(name, ActorSystemSetup.Create(BootstrapSetup.Create().WithConfig(config)));

    public static RemoteNode Start(string name, ActorSystemSetup setup) => new(ActorSystem.Create(name, setup));

    public static Config Configuration(Remoting remoting, int port, bool isClustered)
    {
        var provider = remoting switch
        {
            Remoting.DotNetty => isClustered ? "cluster" : "remote",
            _ => $"ActorUdp.Remote.Udp{(isClustered ? "Cluster" : "Remote")}ActorRefProvider, ActorUdp.Remote",
        };
        return ConfigurationFactory.ParseString($$"""
            {{(remoting == Remoting.Udp ? Harness.TestThreads.Settings : FewThreads)}}
            akka {
              loglevel = INFO
              stdout-loglevel = OFF
              loggers = ["Akka.TestKit.TestEventListener, Akka.TestKit"]
              actor.provider = "{{provider}}"
              remote.dot-netty.tcp {
                hostname = "127.0.0.1"
                port = {{(port == 0 ? Ports.Reserve() : port)}}
              }
              cluster.jmx.multi-mbeans-in-same-jvm = on
            }
            """);
    }

    /// <summary>Creates an actor that replies with each message.</summary>
    public IActorRef Echo(string name) => System.ActorOf(Props.Create(() => new EchoActor()), name);

    /// <summary>
    /// Waits until the name of a stopped actor can be used again. Its parent may hear of the end after its watchers.
    /// </summary>
    public Task HasFreeName(string name) =>
        Eventually.Holds(
            () => !Provider.Guardian.Cell.ChildrenContainer.TryGetByName(name, out _), () => $"{name} is still in use.");

    /// <summary>Returns a reference to an actor of another node.</summary>
    public async Task<IActorRef> Resolve(RemoteNode other, string name) =>
        await System.ActorSelection(new RootActorPath(other.Address) / "user" / name).ResolveOne(_timeout);

    /// <summary>Waits until messages to a node arrive. After a failed connection, Akka.Remote sends none for a while.</summary>
    public async Task Reaches(RemoteNode other)
    {
        var guardian = Provider.ResolveActorRef($"{other.Address}/user");
        var probe = Probe();
        await Eventually.Holds(
            () =>
            {
                guardian.Tell(new Identify(0), probe);
                return probe.HasMessages && probe.ExpectMsg<ActorIdentity>(_timeout).Subject is not (null or Nobody);
            },
            () => $"{Address} doesn't reach {other.Address}.");
    }

    public TestProbe Probe(string? name = null) => _kit.CreateTestProbe(name);

    /// <summary>A probe that receives the events of a type.</summary>
    public TestProbe Subscribe(Type type)
    {
        var probe = Probe();
        System.EventStream.Subscribe(probe, type);
        return probe;
    }

    /// <summary>Waits until messages to a node take a path.</summary>
    public Task HasPath(Address node, RemotePath path) =>
        Eventually.Holds(() => PathTo(node) == path, () => $"Messages from {Address} to {node} take {PathTo(node)}, not {path}.");

    public RemotePath PathTo(Address node) =>
        RemotePeerStatus.Of(System).FirstOrDefault(peer => peer.Address.Equals(node))?.Path ?? RemotePath.None;

    /// <summary>Closes the node's sockets, so that it sends and receives nothing more. Its actors continue to run.</summary>
    public async Task Vanish()
    {
        NodeWiring.Of(System)?.Local.Core.Dispose();
        await Provider.Transport.Shutdown().WaitAsync(_timeout);
    }

    public async ValueTask DisposeAsync() => await System.Terminate().WaitAsync(_timeout);

    /// <summary>Replies with each message.</summary>
    public sealed class EchoActor : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(message);
    }
}
