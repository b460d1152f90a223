using System.Buffers.Binary;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Specs.Core.Support;

namespace ActorUdp.Specs.Core.Lanes;

/// <summary>A message that requires one connection is never sent on another.</summary>
public class EpochSpec
{
    [Fact]
    public void A_log_refuses_messages_for_other_epochs()
    {
        var log = new ByteLog(10_000, 0.75);
        Assert.False(TryAppend(log, 7));
        log.BeginEpoch(7);
        Assert.True(TryAppend(log, 7));
        Assert.True(TryAppend(log, 0));
        Assert.False(TryAppend(log, 6));
        log.DropAll();
        Assert.False(TryAppend(log, 7));
        Assert.True(TryAppend(log, 0));
        log.BeginEpoch(8);
        Assert.False(TryAppend(log, 7));
        Assert.True(TryAppend(log, 8));
    }

    [Fact]
    public void A_connection_accepts_messages_for_its_epoch_only()
    {
        var wired = new Wired();
        Assert.Equal(0UL, wired.Outbound.Epoch);
        wired.Connected();
        var epoch = wired.Outbound.Epoch;
        Assert.NotEqual(0UL, epoch);
        Assert.Equal(SendResult.Accepted, Send(wired, LaneIds.Control, epoch));
        Assert.Equal(SendResult.Accepted, Send(wired, ChannelKinds.UnreliableLane, epoch));
        Assert.Equal(2, wired.Exchange().Count);
        Assert.Equal(SendResult.StaleEpoch, Send(wired, LaneIds.Control, epoch + 1));
        Assert.Equal(SendResult.StaleEpoch, Send(wired, ChannelKinds.UnreliableLane, epoch + 1));
    }

    [Fact]
    public void The_epoch_ends_with_the_connection()
    {
        var wired = new Wired().Connected();
        var epoch = wired.Outbound.Epoch;
        var reset = new byte[100];
        var length = wired.Listener.WriteReset(reset, wired.Outbound.RemoteConnectionId, 1_200);
        wired.Outbound.OnDatagram(new(reset.AsSpan(0, length), wired.Now));
        Assert.Equal(0UL, wired.Outbound.Epoch);
        Assert.Equal(SendResult.StaleEpoch, Send(wired, LaneIds.Control, epoch));
        wired.Exchange();
        Assert.Equal(OutboundState.Established, wired.Outbound.State);
        Assert.NotEqual(epoch, wired.Outbound.Epoch);
        Assert.Equal(SendResult.StaleEpoch, Send(wired, LaneIds.Control, epoch));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void Concurrent_producers_never_append_to_a_later_epoch()
    {
        const int Epochs = 60;
        var log = new ByteLog(1 << 20, 0.75);
        long current = 0;
        var isFinished = false;
        var stale = 0;
        var producers = Enumerable.Range(0, 4).Select(p => new Thread(() => Produce(p))).ToArray();
        foreach (var producer in producers)
            producer.Start();
        var seen = 0L;
        for (var epoch = 1L; epoch <= Epochs; epoch++)
        {
            log.BeginEpoch((ulong)epoch);
            Volatile.Write(ref current, epoch);
            seen += Consume(epoch);
            Volatile.Write(ref current, 0);
            log.DropAll();
        }
        Volatile.Write(ref isFinished, true);
        foreach (var producer in producers)
            producer.Join();
        Assert.True(seen >= Epochs);
        Assert.True(stale > 0, "no producer attempted to use an ended epoch");

        void Produce(int number)
        {
            var random = new Random(number);
            while (!Volatile.Read(ref isFinished))
            {
                var epoch = Volatile.Read(ref current);
                if (epoch == 0)
                {
                    Thread.Yield();
                    continue;
                }
                Thread.SpinWait(random.Next(30));
                var length = 8 + random.Next(number == 0 && random.Next(20) == 0 ? 40_000 : 200);
                var message = new byte[length];
                BinaryPrimitives.WriteInt64LittleEndian(message, epoch);
                if (log.Append(message, default, default, (ulong)epoch, out _) == SendResult.StaleEpoch)
                    Interlocked.Increment(ref stale);
            }
        }

        // Reads some messages and checks that they belong to the epoch.
        long Consume(long epoch)
        {
            var position = log.Start;
            Span<byte> head = stackalloc byte[VarInt.MaximumLength + sizeof(long)];
            var count = 0L;
            while (count < 1 + epoch % 20)
            {
                if (log.ReadableEnd == position)
                {
                    Thread.Yield();
                    continue;
                }
                var end = log.ReadableEnd;
                for (; position < end; count++)
                {
                    var available = head[..(int)Math.Min(head.Length, end - position)];
                    log.Read(position, available);
                    Assert.True(VarInt.TryRead(available, out var length, out var header));
                    Assert.Equal(epoch, BinaryPrimitives.ReadInt64LittleEndian(available[header..]));
                    position += header + (long)length;
                }
                log.Free(position);
            }
            return count;
        }
    }

    private static SendResult Send(Wired wired, int channel, ulong epoch) =>
        wired.Outbound.Send(new OutboundMessage { Lane = channel, Body = new byte[9], Epoch = epoch }, out _);

    private static bool TryAppend(ByteLog log, ulong epoch)
    {
        var result = log.Append([1, 2, 3], default, default, epoch, out _);
        if (result == SendResult.StaleEpoch)
            return false;
        Assert.Equal(SendResult.Accepted, result);
        return true;
    }
}
