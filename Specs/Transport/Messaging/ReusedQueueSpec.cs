using System.Buffers.Binary;
using System.Runtime.CompilerServices;

namespace ActorUdp.Specs.Transport.Messaging;

/// <summary>The memory of a send queue is reused more than a million times, as after some GB on one lane.</summary>
public sealed class ReusedQueueSpec : IAsyncLifetime
{
    private static readonly TimeSpan _timeLimit = TimeSpan.FromSeconds(30);

    private readonly Node _a = Node.Start("a");
    private readonly Node _b = Node.Start("b");

    public async Task InitializeAsync() => await _a.Udp.ConnectAsync(_b.Address);

    public async Task DisposeAsync()
    {
        await _a.DisposeAsync();
        await _b.DisposeAsync();
    }

    [Fact]
    public async Task Every_message_after_a_batch_arrives()
    {
        var received = new List<int>();
        _b.Udp.Register("numbers", (in message) =>
            received.Add(message.Payload.Length == 1_000 ? BinaryPrimitives.ReadInt32LittleEndian(message.Payload) : -1));
        var channel = _a.Open(_b, "numbers");
        var sent = 0;
        foreach (var count in (int[])[1, 1, 1, 3])
            await Send(count);

        // A segment of the queue has room for three of these messages. This one now has at most 32 uses left.
        StateOf(TailOf(LogsOf(_a.Udp.Core.Outbound.Dial(_b.Address).Connection)[channel.Number])) |= ulong.MaxValue << 49;
        for (var i = 0; i < 300; i++)
            await Send(i < 200 ? 1 : 3);
        Assert.Equal(Enumerable.Range(0, sent), received);

        async Task Send(int count)
        {
            var batch = new ReadOnlyMemory<byte>[count];
            for (var i = 0; i < count; i++)
            {
                var message = new byte[1_000];
                BinaryPrimitives.WriteInt32LittleEndian(message, sent++);
                batch[i] = message;
            }
            Assert.Equal(SendResult.Accepted, count == 1 ? channel.TrySend(batch[0].Span) : channel.TrySendBatch(batch).Result);
            Assert.True(await _a.Udp.FlushAsync(_b.Address, _timeLimit));
        }
    }

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_logs")]
    private static extern ref ByteLog[] LogsOf(OutboundConnection connection);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_tail")]
    private static extern ref LogSegment TailOf(ByteLog log);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_state")]
    private static extern ref ulong StateOf(LogSegment segment);
}
