using ActorUdp.Cli.Pings;
using ActorUdp.Workbench.Bench.Rates;
using ActorUdp.Workbench.Bench.Records;
using ActorUdp.Workbench.Bench.Subjects;
using ActorUdp.Workbench.Bench.Subjects.Actors;
using Akka.Cluster;
using Akka.Cluster.Sharding;

namespace ActorUdp.Workbench.Bench.Remote;

/// <summary>The node with the actors that receive: one that counts, others that answer, and those of a shard region.</summary>
internal sealed class RemoteReceiver : IReceivingEnd
{
    /// <summary>The most clients of a ping-pong. Each has an actor that answers.</summary>
    public const int MaximumClients = 30;

    private readonly RemoteSystem _node;

    private RemoteReceiver(RemoteSystem node) => _node = node;

    public string Address => _node.Address;

    public ArrivalTally Arrivals { get; } = new();

    public static async Task<RemoteReceiver> StartAsync(BenchOptions options)
    {
        var node = new RemoteSystem(options, new NodePlace());
        var end = new RemoteReceiver(node);
        if (options.Kind == BenchKind.Region)
        {
            var cluster = Cluster.Get(node.System);
            await cluster.JoinAsync(cluster.SelfAddress).ConfigureAwait(false);
            await ClusterSharding.Get(node.System).StartAsync(
                CountingEntity.Region, Props.Create<CountingEntity>(end.Arrivals, options.Grant), ClusterShardingSettings.Create(node.System),
                new CountingEntity.Extractor()).ConfigureAwait(false);
            return end;
        }
        if (options.Entities > 0)
            await AnsweringEntity.HostAsync(node.System, end.Arrivals, options.Seed).ConfigureAwait(false);
        node.System.ActorOf(Props.Create<CountingActor>(end.Arrivals, options.Grant), CountingActor.Recipient);
        node.System.ActorOf(Props.Create<TimingActor>(), TimingActor.Recipient);
        node.System.ActorOf(Props.Create<EchoActor>(), PingResponder.Recipient);
        for (var client = 0; client < MaximumClients; client++)
            node.System.ActorOf(Props.Create<OrderEcho>(end.Arrivals), EchoOf(client));
        for (var recipient = 0; recipient < options.Recipients; recipient++)
            node.System.ActorOf(Props.Create<ProtobufRecipient>(end.Arrivals, options.Grant), ProtobufRecipient.NameOf(recipient));
        return end;
    }

    /// <summary>The name of the actor that answers a client.</summary>
    public static string EchoOf(int client) => $"echo{client}";

    public Task WhenOnPathAsync(CancellationToken cancellationToken) => _node.WhenOnPathAsync(cancellationToken);

    public string? CheckPath() => _node.CheckPath() ?? Arrivals.Problem;

    public ValueTask DisposeAsync() => _node.DisposeAsync();
}
