using Akka.Actor.Setup;
using Akka.Cluster.Sharding;
using Akka.Cluster.Tools.Client;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Cluster.Tools.Singleton;

namespace ActorUdp.Specs.Remote.Json;

/// <summary>Akka serializes messages inside others itself, with the same serializer.</summary>
public sealed class InnerMessagesSpec : IAsyncLifetime
{
    private readonly ExtendedActorSystem _ours = Start("");
    private readonly ExtendedActorSystem _akkas =
        Start("akka.actor.serializers.json = \"Akka.Serialization.NewtonSoftJsonSerializer, Akka\"");

    public static TheoryData<string> Containers => [.. Messages(new Line("a", 1, 2.5)).Keys];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _ours.Terminate();
        await _akkas.Terminate();
    }

    [Theory]
    [Trait("Category", "Slow")]
    [MemberData(nameof(Containers))]
    public void A_message_inside_another_one_has_the_same_bytes(string container)
    {
        var message = Messages(new Line("a", 1, 2.5))[container];
        var serializer = _ours.Serialization.FindSerializerFor(message);
        var bytes = _ours.Serialization.Serialize(message);

        Assert.Equal(_akkas.Serialization.Serialize(message), bytes);
        Assert.IsNotAssignableFrom<Akka.Serialization.NewtonSoftJsonSerializer>(serializer);

        var manifest = Akka.Serialization.Serialization.ManifestFor(serializer, message);
        var read = _akkas.Serialization.Deserialize(bytes, serializer.Identifier, manifest);
        Assert.Equal(ObjectText.Of(read), ObjectText.Of(_ours.Serialization.Deserialize(bytes, serializer.Identifier, manifest)));
    }

    private static Dictionary<string, object> Messages(object inner) => new()
    {
        ["sharding"] = new ShardingEnvelope("entity", inner),
        ["selection"] = new ActorSelectionMessage(inner, [new SelectChildName("user"), new SelectChildName("a")]),
        ["publish"] = new Publish("topic", inner),
        ["send"] = new Send("/user/a", inner),
        ["send to all"] = new SendToAll("/user/a", inner),
        ["success"] = new Status.Success(inner),
    };

    private static ExtendedActorSystem Start(string settings)
    {
        var config = ConfigurationFactory.ParseString(settings)
            .WithFallback(RemoteNode.Configuration(Remoting.Udp, 0, isClustered: true))
            .WithFallback(ClusterSharding.DefaultConfig())
            .WithFallback(DistributedPubSub.DefaultConfig())
            .WithFallback(ClusterClientReceptionist.DefaultConfig())
            .WithFallback(ClusterSingleton.DefaultConfig());
        return (ExtendedActorSystem)ActorSystem.Create("s", ActorSystemSetup.Create(BootstrapSetup.Create().WithConfig(config)));
    }
}
