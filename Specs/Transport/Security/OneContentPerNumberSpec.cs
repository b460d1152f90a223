using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using ActorUdp.Sockets;
using ActorUdp.TestKit;

namespace ActorUdp.Specs.Transport.Security;

/// <summary>
/// AES-GCM reveals the content of two datagrams with the same packet number. Whatever the system does to a datagram, another
/// attempt sends the same bytes.
/// </summary>
public sealed class OneContentPerNumberSpec
{
    [Fact]
    public async Task Refused_datagrams_and_restarted_actors_never_use_a_packet_number_twice()
    {
        const int Messages = 600;
        using var authority = new CertificateAuthority("authority");
        using var folder = new NodeFolder(authority);
        var attempts = new Attempts();
        var network = new FaultyNetwork { Socket = inner => new UnreliableSocket(inner, attempts) };
        await using Node a = Node.Start("a", network, folder.Settings), b = Node.Start("b", network, folder.Settings);
        var inbox = b.Named("inbox");
        Collector<EndpointRestarted> restarted = a.Events<EndpointRestarted>(), restartedAtB = b.Events<EndpointRestarted>();
        await a.Udp.ConnectAsync(b.Address);
        var channel = a.Open(b, "inbox");

        for (var i = 0; i < Messages; i++)
        {
            var message = new byte[5_000];
            BitConverter.TryWriteBytes(message, i);
            Assert.Equal(SendResult.Accepted, await channel.SendOwnedAsync(message));
            if (i == Messages / 3)
            {
                a.System.ActorSelection("/system/actor-udp/sender-*").Tell(Kill.Instance);
                await restarted.Next();
            }
            else if (i == Messages / 3 * 2)
            {
                b.System.ActorSelection("/system/actor-udp/receiver-*").Tell(Kill.Instance);
                await restartedAtB.Next();
            }
        }
        for (var i = 0; i < Messages; i++)
            Assert.Equal(i, BitConverter.ToInt32((await inbox.Next()).Payload));
        Assert.True(attempts.Refused > 10, $"only {attempts.Refused} datagrams were refused");
        Assert.Empty(attempts.Violations);
    }

    /// <summary>All datagrams that any socket was asked to send.</summary>
    private sealed class Attempts
    {
        private readonly ConcurrentDictionary<(ulong Connection, ulong Number), byte[]> _contents = new();

        public int Refused;

        public ConcurrentQueue<string> Violations { get; } = new();

        public void Add(ReadOnlySpan<byte> datagram)
        {
            if ((datagram[2] & 0x0F) != (int)PacketType.Sealed)
                return;
            var key =
                (BinaryPrimitives.ReadUInt64LittleEndian(datagram[4..]), BinaryPrimitives.ReadUInt64LittleEndian(datagram[12..]));
            var content = datagram.ToArray();
            if (!_contents.GetOrAdd(key, content).AsSpan().SequenceEqual(content))
                Violations.Enqueue($"{key} has two contents");
        }
    }

    /// <summary>Refuses some datagrams because its buffer is full, some because of their size, and loses others.</summary>
    private sealed class UnreliableSocket(IDatagramSocket inner, Attempts attempts) : FaultySocket(inner)
    {
        private int _calls;

        public override SocketError SendBatch(ReadOnlySpan<byte> batch, int segment, SocketAddress to, out int sent)
        {
            for (var at = 0; at < batch.Length; at += segment)
                attempts.Add(batch[at..Math.Min(at + segment, batch.Length)]);
            var call = Interlocked.Increment(ref _calls);
            sent = 0;
            switch (call % 11)
            {
                case 3 when batch.Length > segment:
                    Interlocked.Increment(ref attempts.Refused);
                    Assert.Equal(SocketError.Success, base.SendBatch(batch[..segment], segment, to, out sent));
                    return SocketError.WouldBlock;
                case 5:
                    Interlocked.Increment(ref attempts.Refused);
                    return SocketError.WouldBlock;
                case 7 when segment > 9_000:
                    Interlocked.Increment(ref attempts.Refused);
                    return SocketError.MessageSize;
                case 9:
                    // Lost on the way.
                    sent = batch.Length;
                    return SocketError.Success;
                default:
                    return base.SendBatch(batch, segment, to, out sent);
            }
        }
    }
}
