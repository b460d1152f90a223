using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using ActorUdp.Sockets;

namespace ActorUdp.Specs.Transport.Endpoints;

/// <summary>If the socket's send buffer is full, the remaining datagrams are sent next and none is lost.</summary>
public sealed class FullSendBufferSpec
{
    [Theory]
    [InlineData("on")]
    [InlineData("off")]
    public async Task Datagrams_that_do_not_fit_into_the_send_buffer_are_sent_next(string batchIo)
    {
        const int Messages = 400;
        const int Large = 90_000;
        var senders = new SendBuffers();
        var receivers = new SendBuffers();

        // Only large datagrams refer to channel data. A try of TCP would take over those that wait.
        var settings = $"batch-io = {batchIo}, datagram-size = 8000, path = udp";
        await using var a = Node.Start("a", new FaultyNetwork { Socket = inner => new FullSocket(inner, senders) }, settings);
        await using var b = Node.Start("b", new FaultyNetwork { Socket = inner => new FullSocket(inner, receivers) }, settings);
        var inbox = b.Named("inbox");
        await a.Udp.ConnectAsync(b.Address);
        senders.AreFull = receivers.AreFull = true;

        var channel = a.Udp.Open(b.Address, ChannelKind.Ordinary, "inbox");
        for (var i = 0; i < Messages; i++)
        {
            // Every tenth message is large enough to be sent without copying it.
            var message = new byte[i % 10 == 0 ? Large : 5_000];
            message.AsSpan().Fill((byte)i);
            BitConverter.TryWriteBytes(message, i);
            Assert.Equal(SendResult.Accepted, await channel.SendOwnedAsync(message));
        }
        for (var i = 0; i < Messages; i++)
        {
            var message = (await inbox.Next()).Payload;
            Assert.Equal(i, BitConverter.ToInt32(message));
            Assert.Equal(i % 10 == 0 ? Large : 5_000, message.Length);
            Assert.False(message.AsSpan(sizeof(int)).ContainsAnyExcept((byte)i));
        }
        Assert.True(await a.Udp.FlushAsync(b.Address, TimeSpan.FromSeconds(20)));
        Assert.Empty(senders.Lost);
        Assert.Empty(receivers.Lost);
        Assert.True(senders.Gathered > 0);
        Assert.True(a.Udp.Counters.SendsHeldBack > 0);
        Assert.True(b.Udp.Counters.SendsHeldBack > 0);
        Assert.Equal(0, a.Udp.Counters.SendErrors + b.Udp.Counters.SendErrors);
    }

    /// <summary>The send buffers of one node.</summary>
    private sealed class SendBuffers
    {
        /// <summary>If true, every other send accepts only half of its datagrams.</summary>
        public volatile bool AreFull;

        /// <summary>The number of refused batches that referred to channel data.</summary>
        public int Gathered;

        /// <summary>Refused datagrams that were not sent next.</summary>
        public ConcurrentQueue<string> Lost { get; } = new();
    }

    private sealed class FullSocket(IDatagramSocket inner, SendBuffers buffers) : FaultySocket(inner)
    {
        private readonly Lock _lock = new();
        private byte[] _refused = [];
        private bool _accepts;

        public override SocketError SendBatch(ReadOnlySpan<byte> batch, int segment, SocketAddress to, out int sent)
        {
            // On a busy machine, a repeated Hello can arrive late. The listener keeps nothing for it, so it can't answer again.
            if (PacketHeader.TypeOf(batch) == PacketType.Retry)
                return base.SendBatch(batch, segment, to, out sent);
            lock (_lock)
            {
                if (!batch.StartsWith(_refused))
                    buffers.Lost.Enqueue($"{_refused.Length} bytes");
                _refused = [];
                _accepts = !_accepts || !buffers.AreFull;
                if (_accepts)
                    return base.SendBatch(batch, segment, to, out sent);
                sent = 0;
                var half = (batch.Length + segment - 1) / segment / 2 * segment;
                if (half > 0)
                    Assert.Equal(SocketError.Success, base.SendBatch(batch[..half], segment, to, out sent));
                _refused = batch[sent..].ToArray();
                return SocketError.WouldBlock;
            }
        }

        // A system call that gathers its data accepts all datagrams or none. The sender must then copy them.
        public override SocketError SendBatch(Span<byte> batch, DatagramParts parts, int segment, SocketAddress to, out int sent)
        {
            lock (_lock)
            {
                var whole = batch.ToArray();
                for (var i = 0; i < parts.Count; i++)
                    parts[i].Span.CopyTo(whole.AsSpan(parts.OffsetOf(i)));
                if (parts.Count == 0 || (!_accepts && whole.AsSpan().StartsWith(_refused)) || !buffers.AreFull)
                    return SendBatch(whole, segment, to, out sent);
                if (!whole.AsSpan().StartsWith(_refused))
                    buffers.Lost.Enqueue($"{_refused.Length} bytes");
                Interlocked.Increment(ref buffers.Gathered);
                _accepts = false;
                _refused = whole;
                sent = 0;
                return SocketError.WouldBlock;
            }
        }
    }
}
