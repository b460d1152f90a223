using System.Text;
using ActorUdp.Remote;
using Akka.Actor.Setup;
using Akka.Serialization;
using Newtonsoft.Json;

namespace ActorUdp.Specs.Remote.Json;

/// <summary>Which serializer a node uses for messages without a serializer of their own.</summary>
public sealed class DefaultSerializerSpec : NodesSpec
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    [Fact]
    public void Nodes_with_ActorUdp_replace_Akkas_default_serializer_under_the_same_identifier()
    {
        var serializer = SerializerOf(Start("a", Remoting.Udp).System);

        Assert.IsType<AkkaJsonSerializer>(serializer);
        Assert.Equal(1, serializer.Identifier);
        Assert.Equal("", Akka.Serialization.Serialization.ManifestFor(serializer, new Line("a", 1, 2)));
    }

    [Theory]
    [InlineData("", 1)]
    [InlineData("serialization-identifiers { \"Akka.Serialization.ByteArraySerializer, Akka\" = 4 }", 1)]
    [InlineData("serialization-identifiers { \"Akka.Serialization.NewtonSoftJsonSerializer, Akka\" = 77 }", 77)]
    public void The_identifier_is_1_unless_the_configuration_has_another(string settings, int identifier)
    {
        using var serializers = new SerializerPair();
        var (system, original) = (serializers.System, serializers.System.Settings.Config);

        // HOCON can't remove a row of Akka's defaults.
        var config = typeof(Settings).GetProperty(nameof(Settings.Config))!;
        config.SetValue(system.Settings, ConfigurationFactory.ParseString($"akka.actor {{ {settings} }}"));
        try
        {
            Assert.Equal(identifier, new AkkaJsonSerializer(system).Identifier);
        }
        finally
        {
            config.SetValue(system.Settings, original);
        }
    }

    [Fact]
    public void Other_nodes_keep_Akkas_default_serializer() =>
        Assert.IsType<NewtonSoftJsonSerializer>(SerializerOf(Start("a", Remoting.DotNetty).System));

    [Fact]
    public void An_application_can_choose_the_default_serializer()
    {
        var node = Start(
            "a", Remoting.Udp, "akka.actor.serializers.json = \"Akka.Serialization.NewtonSoftJsonSerializer, Akka\"");

        Assert.IsType<NewtonSoftJsonSerializer>(SerializerOf(node.System));
    }

    [Fact]
    public void Bindings_of_an_application_remain()
    {
        var node = Start("a", Remoting.Udp, "akka.actor.serialization-bindings { \"System.Object\" = bytes }");

        Assert.IsType<ByteArraySerializer>(SerializerOf(node.System));
    }

    [Fact]
    public async Task Settings_of_an_application_remain()
    {
        var config = ConfigurationFactory.ParseString("akka.actor.serialization-settings.json.encode-type-names = off")
            .WithFallback(RemoteNode.Configuration(Remoting.Udp, 0, false));
        var system = ActorSystem.Create("a", ActorSystemSetup.Create(
            BootstrapSetup.Create().WithConfig(config),
            NewtonSoftJsonSerializerSetup.Create(settings => settings.NullValueHandling = NullValueHandling.Include)));

        var json = Encoding.UTF8.GetString(SerializerOf(system).ToBinary(new Line(null, 1, 0)));
        await system.Terminate();

        Assert.Equal("""{"$id":"1","Count":{"$":"I1"}}""", json);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Nodes_with_both_serializers_understand_each_other()
    {
        var ours = Start("a", Remoting.Udp);
        var akkas = Start(
            "b", Remoting.Udp, "akka.actor.serializers.json = \"Akka.Serialization.NewtonSoftJsonSerializer, Akka\"");
        var probe = ours.Probe();
        var sent = new Envelope(new Line("a", 1, 2.5), probe.Ref, null, null, null);

        akkas.Echo("echo");
        (await ours.Resolve(akkas, "echo")).Tell(sent, probe);

        Assert.Equal(sent, await probe.ExpectMsgAsync<Envelope>(_timeout));
    }

    private static Serializer SerializerOf(ActorSystem system) => system.Serialization.FindSerializerForType(typeof(object));
}
