using ActorUdp.Remote;
using ActorUdp.Remote.Messages;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Google.Protobuf.WellKnownTypes;

namespace ActorUdp.Specs.Remote;

/// <summary>A message that fails doesn't end the fast way for its type.</summary>
public sealed class DirectProtobufSpec
{
    [Fact]
    public async Task The_next_message_takes_the_fast_way_and_a_type_that_always_fails_is_seldom_tried()
    {
        await using var node = RemoteNode.Start("a");
        var (remoting, value, failing) = (NodeWiring.Of(node.System)!, new Int64Value { Value = 1 }, new Written(fails: true));
        var direct = remoting.Encoder.Protobuf;
        var akkas = node.System.Serialization.FindSerializerFor(value);
        var type = new InboundPart([.. direct.TryWrite(value, akkas, new byte[10], out _)!.Bytes]);
        type.Deserialize(node.System, direct, value.ToByteArray());

        Assert.False(type.TryRead([0xFF], out _));
        Assert.True(type.TryRead(value.ToByteArray(), out _));
        Assert.Null(direct.TryWrite(failing, akkas, [], out _));
        Assert.NotNull(direct.TryWrite(new Written(fails: false), akkas, [], out _));
        for (var i = 0; i < 10_000; i++)
            direct.TryWrite(failing, akkas, [], out _);
        Assert.InRange(failing.Attempts, 3, 20);
    }

    private sealed class Written(bool fails) : IBufferMessage
    {
        public int Attempts { get; private set; }

        public MessageDescriptor Descriptor => Empty.Descriptor;

        public int CalculateSize() => 0;

        public void InternalWriteTo(ref WriteContext ctx)
        {
            Attempts++;
            if (fails)
                throw new InvalidOperationException();
        }

        public void InternalMergeFrom(ref ParseContext ctx) => throw new NotSupportedException();

        public void MergeFrom(CodedInputStream input) => throw new NotSupportedException();

        public void WriteTo(CodedOutputStream output) => throw new NotSupportedException();
    }
}
