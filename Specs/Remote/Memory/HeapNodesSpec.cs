using System.Collections.Concurrent;
using ActorUdp.Endpoints;
using ActorUdp.Remote;
using Akka.Actor.Setup;
using Akka.Serialization;

namespace ActorUdp.Specs.Remote;

/// <summary>A spec whose nodes have a heap, allocations or sockets of its choice.</summary>
public abstract class HeapNodesSpec : IAsyncLifetime
{
    /// <summary>TCP would carry the messages to a node whose datagrams are dropped.</summary>
    private protected const string UdpOnly = """
        akka.remote.enabled-transports = ["akka.remote.actor-udp"]
        akka.remote.actor-udp {
          transport-class = "ActorUdp.Remote.UdpAddressTransport, ActorUdp.Remote"
          hostname = "127.0.0.1", port = 0, connection-timeout = 2 m
        }

        """;

    private protected static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(60);

    private readonly List<RemoteNode> _nodes = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Task.WhenAll(_nodes.Select(node => node.DisposeAsync().AsTask()));

    private protected static MemoryBudget BudgetOf(RemoteNode node) => NodeWiring.Of(node.System)!.Local.Services.Memory;

    private protected static ConcurrentQueue<T> Collect<T>(RemoteNode node)
    {
        ConcurrentQueue<T> all = [];
        Subscriber.Add<T>(node, all.Enqueue);
        return all;
    }

    private protected static Task Warns(ConcurrentQueue<Warning> warnings, string text) => Eventually.Holds(
        () => warnings.Any(warning => $"{warning.Message}".Contains(text, StringComparison.Ordinal)),
        () => $"No warning says '{text}': {string.Join('\n', warnings.Select(warning => warning.Message))}");

    private protected RemoteNode Start(
        string settings, TransportEnvironment? environment = null, Remoting remoting = Remoting.Udp)
    {
        const string Quick = "akka.log-dead-letters = off, actor-udp.shutdown-flush-timeout = 100 ms";
        var config = ConfigurationFactory.ParseString($"akka.remote.flush-wait-on-shutdown = 100 ms\n{settings}")
            .WithFallback(ConfigurationFactory.ParseString(Quick))
            .WithFallback(RemoteNode.Configuration(remoting, port: 0, isClustered: false));

        // Only this setup gets the system before its remoting starts. Akka calls it again when its settings change.
        var early = SerializationSetup.Create(system =>
        {
            if (environment is not null && !ReferenceEquals(TransportEnvironment.Of(system), environment))
                UdpTransport.UseEnvironment(system, environment);
            return [];
        });
        var node = RemoteNode.Start("shop", ActorSystemSetup.Create(BootstrapSetup.Create().WithConfig(config), early));
        _nodes.Add(node);
        return node;
    }
}
