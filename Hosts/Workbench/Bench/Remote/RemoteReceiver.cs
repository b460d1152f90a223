using ActorUdp.Cli.Pings;
using ActorUdp.Workbench.Bench.Rates;
using ActorUdp.Workbench.Bench.Subjects;
using ActorUdp.Workbench.Bench.Subjects.Actors;
using Akka.Cluster;
using Akka.Cluster.Sharding;

namespace ActorUdp.Workbench.Bench.Remote;

/// <summary>The node with the actors that receive: one that counts, others that answer, and those of a shard region.</summary>
internal sealed class RemoteReceiver(BenchOptions options, NodePlace place) : RemoteSystem(options, place), IReceivingEnd
{
    /// <summary>The most clients of a ping-pong. Each has an actor that answers.</summary>
    public const int MaximumClients = 30;

    public const string Region = "carts";

    public ArrivalTally Arrivals { get; } = new();

    public static async Task<RemoteReceiver> StartAsync(BenchOptions options, NodePlace place)
    {
        var end = new RemoteReceiver(options, place);
        var (system, counter, echo) =
            (end.System, Props.Create<CountingActor>(end.Arrivals, options.Grant), Props.Create<EchoActor>());
        if (ExtractorOf(options) is { } extractor)
        {
            await Cluster.Get(system).JoinAsync(Akka.Actor.Address.Parse(options.Seed ?? end.Address));
            var entity = options.Entities > 0 ? Props.Create<AnsweringEntity>(end.Arrivals) : counter;
            await ClusterSharding.Get(system).StartAsync(Region, entity, ClusterShardingSettings.Create(system), extractor);
        }
        system.ActorOf(counter, CountingActor.Recipient);
        system.ActorOf(Props.Create<TimingActor>(), TimingActor.Recipient);
        system.ActorOf(echo, PingResponder.Recipient);
        for (var client = 0; client < MaximumClients; client++)
            system.ActorOf(echo, EchoOf(client));
        var props = options.Kind == BenchKind.PingPong ? echo : counter;
        if (options.HaveOwnParents)
            props = Props.Create<Parent>(props);
        for (var recipient = 0; recipient < options.Recipients; recipient++)
            system.ActorOf(props, NameOf(recipient));
        return end;
    }

    /// <returns>Null if the measurement has no shard region.</returns>
    public static IMessageExtractor? ExtractorOf(BenchOptions options) =>
        options.Entities > 0 ? AnsweringEntity.Extractor : options.Kind == BenchKind.Region ? new CountingRegion() : null;

    /// <summary>The name of the actor that answers a client.</summary>
    public static string EchoOf(int client) => $"echo{client}";

    /// <summary>The path of one of <see cref="BenchOptions.Recipients"/>, below <c>/user</c>.</summary>
    public static string RecipientOf(int recipient, BenchOptions options) =>
        options.HaveOwnParents ? $"{NameOf(recipient)}/{Parent.Child}" : NameOf(recipient);

    private static string NameOf(int recipient) => $"actor{recipient}";

    /// <summary>Has one child, like a <c>BackoffSupervisor</c>.</summary>
    private sealed class Parent : UntypedActor
    {
        public const string Child = "worker";

        public Parent(Props child) => Context.ActorOf(child, Child);

        protected override void OnReceive(object message) => Unhandled(message);
    }
}
