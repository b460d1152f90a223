using System.Text;
using Akka.Cluster.Sharding;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Serialization;
using static ActorUdp.Specs.Remote.Json.LostValues;

namespace ActorUdp.Specs.Remote.Json;

/// <summary>Between two nodes, a message in the default format arrives with the values that were sent.</summary>
public sealed class ArrivingValuesSpec : NodesSpec
{
    // Code for a type is compiled after 200 messages.
    private const int Copies = 300;

    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    private static readonly Two<Options, Memory<byte>> _message = new(new() { SendsMail = false }, new byte[] { 1, 2, 3 });

    [Fact]
    public async Task False_and_memory_arrive_from_the_first_message_on()
    {
        RemoteNode a = Start("a", Remoting.Udp), b = Start("b", Remoting.Udp);
        var probe = b.Probe();
        var recipient = a.Provider.ResolveActorRef(probe.Ref.Path.ToSerializationFormatWithAddress(b.Address));

        foreach (var message in (object[])[_message, _message.First])
        {
            for (var i = 0; i < Copies; i++)
                recipient.Tell(message);
            for (var i = 0; i < Copies; i++)
                Assert.Equal(ObjectText.Of(message), ObjectText.Of(await probe.ExpectMsgAsync<object>(_timeout)));
        }
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task So_they_do_inside_Akkas_messages()
    {
        await using RemoteNode a = StartWithTools("a"), b = StartWithTools("b");
        var probe = b.Probe();
        var selection = a.System.ActorSelection(probe.Ref.Path.ToStringWithAddress(b.Address));
        var recipient = await selection.ResolveOne(_timeout);
        object[] messages = [new ShardingEnvelope("a", _message), new Publish("a", _message), new Status.Success(_message)];

        foreach (var message in messages)
        {
            recipient.Tell(message);
            selection.Tell(message);

            Assert.Equal(ObjectText.Of(message), ObjectText.Of(await probe.ExpectMsgAsync<object>(_timeout)));
            Assert.Equal(ObjectText.Of(message), ObjectText.Of(await probe.ExpectMsgAsync<object>(_timeout)));
        }
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(Remoting.DotNetty, "")]
    [InlineData(Remoting.Udp, "akka.actor.serializers.json = \"Akka.Serialization.NewtonSoftJsonSerializer, Akka\"")]
    public async Task A_node_with_Akkas_reader_gets_what_it_always_got(Remoting remoting, string settings)
    {
        RemoteNode a = Start("a", Remoting.Udp), b = Start("b", remoting, settings);
        var probe = b.Probe();
        var selection = a.System.ActorSelection(probe.Ref.Path.ToStringWithAddress(b.Address));

        selection.Tell(new Options { SendsMail = false, Retries = 7 });

        Assert.Equal(ObjectText.Of(new Options { Retries = 7 }), ObjectText.Of(await probe.ExpectMsgAsync<Options>(_timeout)));
    }

    [Fact]
    public async Task The_receiver_of_a_refused_message_logs_the_member()
    {
        RemoteNode a = Start("a", Remoting.Udp), b = Start("b", Remoting.Udp);
        b.Echo("echo");
        var echo = await a.Resolve(b, "echo");
        var log = b.Subscribe(typeof(LogEvent));

        echo.Tell(new ChangedValuesSpec.Titled("a"));

        await log.FishForMessageAsync(line => line.ToString()!.Contains("Titled.Name", StringComparison.Ordinal), _timeout);
    }

    [Fact]
    public async Task What_the_application_serializes_keeps_Akkas_bytes()
    {
        var settings = $$"""
            akka.actor.serializers.signed = "{{typeof(SignedSerializer).FullName}}, ActorUdp.Specs.Remote"
            akka.actor.serialization-bindings { "{{typeof(Signed).FullName}}, ActorUdp.Specs.Remote" = signed }
            """;
        RemoteNode a = Start("a", Remoting.Udp, settings), b = Start("b", Remoting.Udp, settings);
        var akkas = Encoding.UTF8.GetString(new NewtonSoftJsonSerializer((ExtendedActorSystem)a.System).ToBinary(_message));
        var probe = b.Probe();
        var selection = a.System.ActorSelection(probe.Ref.Path.ToStringWithAddress(b.Address));

        (await selection.ResolveOne(_timeout)).Tell(new Signed());
        selection.Tell(new Signed());
        selection.Tell(new Status.Success(new Signed()));
        selection.Tell(new Hashed { Serialization = a.System.Serialization });

        await probe.ExpectMsgAsync(akkas, _timeout);
        await probe.ExpectMsgAsync(akkas, _timeout);
        Assert.Equal(akkas, (await probe.ExpectMsgAsync<Status.Success>(_timeout)).Status);
        Assert.Equal(akkas, (await probe.ExpectMsgAsync<Hashed>(_timeout)).Text);
        Assert.Equal(akkas, Encoding.UTF8.GetString(a.System.Serialization.Serialize(_message)));
    }

    private static RemoteNode StartWithTools(string name)
    {
        var config = RemoteNode.Configuration(Remoting.Udp, 0, isClustered: true)
            .WithFallback(ClusterSharding.DefaultConfig())
            .WithFallback(DistributedPubSub.DefaultConfig());
        return RemoteNode.Start(name, config);
    }

    public sealed class Signed;

    /// <summary>Delivers the JSON of the message as a text.</summary>
    public sealed class SignedSerializer(ExtendedActorSystem system) : Serializer(system)
    {
        public override int Identifier => 4_711;

        public override bool IncludeManifest => false;

        public override byte[] ToBinary(object obj) => system.Serialization.Serialize(_message);

        public override object FromBinary(byte[] bytes, Type type) => Encoding.UTF8.GetString(bytes);
    }

    public sealed class Hashed
    {
        [Newtonsoft.Json.JsonIgnore]
        public Serialization? Serialization { get; init; }

        public string? Text
        {
            get => Serialization is null ? field : Encoding.UTF8.GetString(Serialization.Serialize(_message));
            set;
        }
    }
}
