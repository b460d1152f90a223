using System.Reflection;
using System.Runtime.Serialization;
using ActorUdp.Workbench.Bench;
using ActorUdp.Workbench.Bench.Records;
using ActorUdp.Workbench.Compare.Network;
using Akka.Actor;
using Akka.Serialization;
using Shop;

namespace ActorUdp.Specs.Workbench.Compare;

public sealed class MessageFilterSpec
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_node_reads_only_the_messages_of_the_comparison(bool isUdp)
    {
        using var system = CompareSystem.Create(new(isUdp ? Subject.AkkaUdp : Subject.Akka, "127.0.0.1", 0, IsListener: true))
            .System;
        Assert.True(system.Settings.Config.GetBoolean("akka.remote.untrusted-mode"));
        Assert.Equal("127.0.0.1", system.Settings.Config.GetString("akka.remote.dot-netty.tcp.hostname"));
        var serialization = system.Serialization;

        Assert.IsType<Order>(Copy(Order.Create(OrderNumber.Of(0))));
        Assert.IsType<Identify>(Copy(new Identify("")));
        object[] others = [new Line("lamp", 1), Order.Create(1), PoisonPill.Instance, new Identify(new Line("lamp", 1))];
        Assert.All(others, other => Assert.Throws<SerializationException>(() => Copy(other)));

        // A later version of Akka may have more serializers.
        var readers = typeof(Serialization).GetField("_serializersById", BindingFlags.Instance | BindingFlags.NonPublic)!;
        var byId = (IDictionary<int, Serializer>)readers.GetValue(serialization)!;
        Assert.All(byId.Values, one => Assert.IsType<MessageFilter>(one));

        object Copy(object message)
        {
            var writer = serialization.FindSerializerFor(message);
            var manifest = Serialization.ManifestFor(writer, message);
            return serialization.Deserialize(writer.ToBinary(message), writer.Identifier, manifest);
        }
    }
}
