using System.Net;
using ActorUdp.Endpoints;

namespace ActorUdp.Specs.Transport;

/// <summary>One node on loopback: an actor system with the transport. Disposing ends it.</summary>
public sealed class Node : IAsyncDisposable
{
    /// <summary>
    /// For a node whose peers are silent when the spec ends. By default, its shutdown waits up to 5 s for them.
    /// </summary>
    public const string ShortShutdown = "shutdown-flush-timeout = 200 ms";

    private Node(ActorSystem system)
    {
        System = system;
        Udp = UdpTransport.Get(system);
    }

    public ActorSystem System { get; }

    public UdpTransport Udp { get; }

    public PeerAddress Address => Udp.LocalAddress;

    /// <summary>Where it listens.</summary>
    public IPEndPoint EndPoint => Udp.Core.Listener.LocalEndPoint;

    /// <summary>A node that listens on a free port of 127.0.0.1, or at a given address.</summary>
    public static Node Start(string name, string settings = "", PeerAddress? at = null) =>
        new(NewSystem(name, settings, at ?? NewAddress(isUnix: false)));

    /// <summary>A node that listens on UDP, or on a unix socket where the system has them.</summary>
    public static Node Start(string name, bool isUnix, string settings = "") => Start(name, settings, NewAddress(isUnix));

    /// <summary>The same, at an address that no other socket takes before a successor starts there.</summary>
    public static Node StartReplaceable(string name, bool isUnix, string settings = "")
    {
        var address = NewAddress(isUnix);
        return Start(name, settings, address.UnixPath is null ? new PeerAddress(address.Host, Ports.Reserve()) : address);
    }

    /// <summary>An address to listen on. The node removes the file of a unix socket.</summary>
    public static PeerAddress NewAddress(bool isUnix) => isUnix && OperatingSystem.IsLinux()
        ? PeerAddress.Parse($"unix:{Path.Combine(Path.GetTempPath(), $"spec-{Guid.NewGuid():N}")}")
        : new PeerAddress("127.0.0.1", 0);

    /// <summary>A node whose system calls fail.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="network">The faults.</param>
    /// <param name="settings">Settings of section <c>actor-udp</c>.</param>
    /// <param name="prepare">Called before the transport starts.</param>
    /// <param name="isUnix">As above.</param>
    internal static Node Start(
        string name, FaultyNetwork network, string settings = "", Action<ActorSystem>? prepare = null, bool isUnix = false)
    {
        var system = NewSystem(name, settings, NewAddress(isUnix));
        prepare?.Invoke(system);
        UdpTransport.UseEnvironment(system, TransportEnvironment.System with { Network = network, Time = network.Time });
        return new Node(system);
    }

    /// <summary>A node with a clock that the spec can put forward.</summary>
    internal static Node Start(string name, FastForwardTime time, string settings, PeerAddress at)
    {
        var system = NewSystem(name, settings, at);
        UdpTransport.UseEnvironment(system, TransportEnvironment.System with { Time = time });
        return new Node(system);
    }

    /// <summary>Skips time on this node's <see cref="SkippingTime"/>. Its transport gets a turn after each small step.</summary>
    /// <param name="time">How much.</param>
    /// <param name="peers">Nodes that get a turn, too, so that they answer in time.</param>
    public async Task Pass(TimeSpan time, params Node[] peers)
    {
        for (var step = TimeSpan.FromMilliseconds(50); time > TimeSpan.Zero; time -= step)
        {
            ((SkippingTime)Udp.Core.Services.Environment.Time).Skip(step);
            foreach (var node in peers.Prepend(this))
                await node.TakeTurn();
        }
    }

    /// <summary>What is sent to a name of this node.</summary>
    public Collector<PeerMessage> Named(string name)
    {
        var collector = new Collector<PeerMessage>(System);
        Udp.Register(name, collector.Ref);
        return collector;
    }

    public Collector<T> Events<T>()
        where T : class => Collector<T>.Events(System);

    public PeerChannel Open(Node other, string recipient, string? replyTo = null) =>
        Udp.Open(other.Address, ChannelKind.Ordinary, recipient, replyTo);

    /// <summary>Stops the node, and checks that it has released all receive buffers.</summary>
    public async ValueTask DisposeAsync()
    {
        await System.Terminate();
        await AssertNothingHeld();
    }

    /// <summary>Waits until all receive buffers are released. Portable sockets release theirs shortly after receiving.</summary>
    public async Task AssertNothingHeld()
    {
        var pool = Udp.Core.Buffers.Pool;

        // Not read again for the assertion: each receive takes a buffer for a moment.
        var held = -1;
        await Task.Run(() => SpinWait.SpinUntil(() => (held = pool.Outstanding) == 0, TimeSpan.FromSeconds(20)));
        Assert.Equal(0, held);
    }

    private async Task TakeTurn()
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        var listener = System.ActorSelection("/system/actor-udp/listener");

        // A node that has just started may not have this actor yet.
        while ((await listener.Ask<ActorIdentity>(new Identify(0), limit.Token)).Subject is null)
            await Task.Delay(10, limit.Token);
    }

    private static ActorSystem NewSystem(string name, string settings, PeerAddress at) =>
        ActorSystem.Create(name, ConfigurationFactory.ParseString($$"""
            akka { loglevel = WARNING, loggers = [], stdout-loglevel = OFF }
            actor-udp { hostname = "{{at.Host}}", port = {{at.Port}} }
            {{Harness.TestThreads.Settings}}
            actor-udp { {{settings}} }
            """));
}
