using System.Net;
using ActorUdp.Messaging;
using ActorUdp.Remote.Messages;
using K4os.Compression.LZ4;

namespace ActorUdp.Specs.Remote;

/// <summary>Akka's messages with compressed payloads.</summary>
public sealed class CompressionSpec : NodesSpec
{
    // Path MTU probes would count as sent bytes.
    private const string Lz4 = "actor-udp { compression = lz4, maximum-datagram-size = 1200 B }";
    private const string Off = "actor-udp { compression = off, maximum-datagram-size = 1200 B }";

    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(Lz4, true)]
    [InlineData(Off, false)]
    public async Task Messages_are_compressed_if_both_nodes_allow_it(string receiver, bool isCompressed)
    {
        RemoteNode a = Start("a", Remoting.Udp, Lz4), b = Start("b", Remoting.Udp, receiver);
        b.Echo("echo");
        var probe = a.Probe();
        string[] texts = [.. Enumerable.Range(0, 50).Select(i => string.Concat(Enumerable.Repeat($"text {i} ", i * 500)))];

        // The first messages wait until the nodes are connected.
        var echo = a.Provider.ResolveActorRef($"{b.Address}/user/echo");
        foreach (var text in texts)
            echo.Tell(text, probe);
        foreach (var text in texts)
            Assert.Equal(text, await probe.ExpectMsgAsync<string>(_timeout));
        var length = texts.Sum(text => (long)text.Length);
        Assert.Equal(isCompressed, UdpTransport.Get(a.System).Counters.BytesSent < length / 2);
    }

    [Fact]
    public async Task A_message_above_the_receivers_limit_becomes_a_dead_letter_even_if_it_shrinks()
    {
        RemoteNode a = Start("a", Remoting.Udp, Lz4),
            b = Start("b", Remoting.Udp, Lz4 + "\nactor-udp.maximum-message-size = 1 MiB");
        b.Echo("echo");
        TestProbe probe = a.Probe(), deadLetters = a.Subscribe(typeof(DeadLetter));
        var echo = a.Provider.ResolveActorRef($"{b.Address}/user/echo");
        echo.Tell("first", probe);
        Assert.Equal("first", await probe.ExpectMsgAsync<string>(_timeout));

        echo.Tell(new byte[2 << 20], probe);
        echo.Tell("after", probe);

        Assert.Equal("after", await probe.ExpectMsgAsync<string>(_timeout));
        Assert.IsType<byte[]>((await deadLetters.ExpectMsgAsync<DeadLetter>(_timeout)).Message);
    }

    [Theory]
    [InlineData(Lz4, 0, true)]
    [InlineData(Lz4, 1, false)]
    [InlineData(Lz4, -1, false)]
    [InlineData(Lz4, 100_000_000, false)]
    [InlineData(Off, 0, false)]
    public async Task Only_valid_compressed_messages_are_delivered(string settings, int wrong, bool isValid)
    {
        var node = Start("node", Remoting.Udp, settings);
        TestProbe probe = node.Probe("probe"), dropped = node.Subscribe(typeof(MessageDropped));
        using var peer = new HostilePeer(new IPEndPoint(IPAddress.Loopback, node.Address.Port!.Value));
        Assert.True(peer.Connect());
        var path = probe.Ref.Path.ToStringWithAddress(node.Address);
        byte[] content = new byte[100_000], head = new byte[CompressedFormat.MaximumHeader], compressed = new byte[100_000];
        var length = CompressedFormat.WriteHeader(head, (byte)WireRecordKind.Compressed, content.Length + wrong);
        compressed = compressed[..LZ4Codec.Encode(content, compressed)];

        peer.SendRecord([.. head[..length], .. Records.Message(path, null, compressed)]);
        peer.SendRecord(Records.Message(path, null, "after"u8));

        if (isValid)
            Assert.Equal(content, await probe.ExpectMsgAsync<byte[]>(_timeout));
        else
            Assert.Equal(MessageDropReason.BadEnvelope, (await dropped.ExpectMsgAsync<MessageDropped>(_timeout)).Reason);
        Assert.Equal("after"u8.ToArray(), await probe.ExpectMsgAsync<byte[]>(_timeout));
    }
}
