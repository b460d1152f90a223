using System.Buffers.Binary;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using FsCheck;
using FsCheck.Fluent;

namespace ActorUdp.Specs.Core.Lanes;

public class ByteLogSpec
{
    [Fact]
    [Trait("Category", "Slow")]
    public void Random_operations_match_a_list_of_bytes()
    {
        Check.One(Config.QuickThrowOnFailure.WithReplay(SpecSeed.Value, SpecSeed.Gamma), Prop.ForAll<int>(MatchesModel));
    }

    [Fact]
    public void Only_the_last_message_may_exceed_the_capacity()
    {
        var log = new ByteLog(1_000, 0.75);
        Assert.Equal(SendResult.Accepted, Append(log, new byte[900]));
        Assert.Equal(SendResult.Accepted, Append(log, new byte[5_000]));
        Assert.Equal(SendResult.BackPressured, Append(log, new byte[1]));
        log.Free(902);
        Assert.Equal(SendResult.BackPressured, Append(log, new byte[1]));
        log.Free(log.ReadableEnd);
        Assert.Equal(SendResult.Accepted, Append(log, new byte[1]));
    }

    [Fact]
    public void A_record_is_readable_when_all_records_before_it_are_committed()
    {
        var log = new ByteLog(1_000, 0.75);
        log.TryReserve(10, out var first);
        log.TryReserve(10, out var second);
        second.Fill(new byte[10], default);
        second.Commit();
        Assert.Equal(0, log.ReadableEnd);
        first.Fill(new byte[10], default);
        first.Commit();
        Assert.Equal(22, log.ReadableEnd);
    }

    [Theory]
    [InlineData(100)]
    [InlineData(100_000)]
    public void Unacknowledged_overhead_is_counted_apart(int size)
    {
        var log = new ByteLog(10_000_000, 0.75);
        for (var i = 0; i < 10; i++)
            log.Append(new byte[size], default, default, epoch: 0, out _, isOverhead: i % 2 == 0);
        var record = log.ReadableEnd / 10;

        log.Free(3 * record);
        Assert.Equal([false, true, false], log.CopyMessages(0, 6 * record, long.MaxValue).Select(copy => copy.IsOverhead));
        log.Free((4 * record) + 1);

        Assert.Equal(new(6, 6 * size, 3, 3 * size), log.DropAll());
        Assert.Equal(default, log.DropAll());
    }

    [Fact]
    public void Dropped_messages_include_the_one_that_is_partially_acknowledged()
    {
        var log = new ByteLog(100_000, 0.75);
        for (var i = 0; i < 10; i++)
            Append(log, new byte[100]);
        log.Free(3 * 102 + 50);
        Assert.Equal(3, log.AcknowledgedMessages);
        Assert.Equal(new(7, 700, 0, 0), log.DropAll());
        Assert.True(log.IsEmpty);
        Append(log, new byte[100]);
        log.Free(log.ReadableEnd);
        Assert.Equal(4, log.AcknowledgedMessages);
    }

    [Theory]
    [InlineData(3 * 102, 3 * 102, 10_000, 3, 7)]
    [InlineData((3 * 102) + 50, (3 * 102) + 50, 10_000, 4, 6)]
    [InlineData(50, (5 * 102) + 1, 10_000, 6, 4)]
    [InlineData(0, 102, 250, 1, 2)]
    public void Only_whole_messages_behind_an_offset_are_copied(int acknowledged, int start, int room, int first, int copied)
    {
        var log = new ByteLog(100_000, 0.75);
        for (byte i = 0; i < 10; i++)
            Append(log, [i, .. new byte[99]]);
        log.Free(acknowledged);

        var copies = log.CopyMessages(start, log.ReadableEnd, room);

        Assert.Equal(Enumerable.Range(first, copied), copies.Select(copy => (int)copy.Message[0]));
    }

    [Fact]
    public void An_uncommitted_message_can_be_dropped_and_committed_later()
    {
        var log = new ByteLog(100_000, 0.75);
        log.TryReserve(100, out var pending);
        Assert.Equal(new(1, 100, 0, 0), log.DropAll());
        pending.Fill(new byte[100], default);
        pending.Commit();
        Assert.Equal(log.Start, log.ReadableEnd);
    }

    [Fact]
    public void A_sealed_log_refuses_messages()
    {
        var log = new ByteLog(1_000, 0.75);
        log.Seal();
        Assert.Equal(SendResult.Closed, Append(log, new byte[1]));
    }

    [Fact]
    public void Messages_of_concurrent_producers_keep_their_order()
    {
        const int Producers = 6;
        const int Messages = 30_000;
        var log = new ByteLog(1 << 20, 0.75);
        var threads = Enumerable.Range(0, Producers).Select(p => new Thread(() => Produce(log, p, Messages))).ToArray();
        foreach (var thread in threads)
            thread.Start();
        var last = Enumerable.Repeat(-1, Producers).ToArray();
        long position = 0;
        var total = 0;
        var record = new byte[64];
        while (total < Producers * Messages)
        {
            if (log.ReadableEnd == position)
                Thread.Yield();
            while (log.ReadableEnd > position)
            {
                log.Read(position, record.AsSpan(0, 1));
                var length = record[0];
                log.Read(position + 1, record.AsSpan(0, length));
                var producer = BinaryPrimitives.ReadInt32LittleEndian(record);
                var number = BinaryPrimitives.ReadInt32LittleEndian(record.AsSpan(4));
                Assert.Equal(last[producer] + 1, number);
                Assert.True(record.AsSpan(8, length - 8).IndexOfAnyExcept((byte)number) < 0, "the message is damaged");
                last[producer] = number;
                position += 1 + length;
                total++;
            }
            log.Free(position);
        }
        foreach (var thread in threads)
            thread.Join();
        Assert.True(log.IsEmpty);
        Assert.Equal(Producers * Messages, log.AcknowledgedMessages);
    }

    [Fact]
    public void An_acknowledged_large_message_does_not_violate_a_new_size_limit()
    {
        var log = new ByteLog(1 << 20, 0.75);
        Append(log, new byte[9_000]);
        log.Free(log.ReadableEnd);
        Append(log, new byte[10]);
        Assert.False(log.LimitMessageSize(5_000));
        Assert.Equal(SendResult.TooLarge, Append(log, new byte[5_001]));
    }

    private static void Produce(ByteLog log, int producer, int messages)
    {
        Span<byte> message = stackalloc byte[60];
        for (var i = 0; i < messages; i++)
        {
            var length = 8 + i * 7 % 50;
            BinaryPrimitives.WriteInt32LittleEndian(message, producer);
            BinaryPrimitives.WriteInt32LittleEndian(message[4..], i);
            message[8..length].Fill((byte)i);
            while (log.Append(message[..8], message[8..length], default, 0, out _) != SendResult.Accepted)
                Thread.Yield();
        }
    }

    private static bool MatchesModel(int seed)
    {
        var random = new Random(seed);
        var log = new ByteLog(200_000, 0.75);
        var model = new List<byte>();
        long freed = 0;
        Span<byte> header = stackalloc byte[VarInt.MaximumLength];
        for (var step = 0; step < 60; step++)
        {
            var message = new byte[random.Next(4) == 0 ? random.Next(40_000) : random.Next(200)];
            random.NextBytes(message);
            if (Append(log, message) == SendResult.Accepted)
            {
                // The header of an empty message has two bytes, because its first byte must not be 0.
                model.AddRange(message.Length == 0 ? [0x40, 0] : header[..VarInt.Write(header, (ulong)message.Length)]);
                model.AddRange(message);
            }
            if (log.ReadableEnd != model.Count)
                return false;
            var from = freed + random.NextInt64(model.Count - freed + 1);
            var read = new byte[(int)random.NextInt64(Math.Min(30_000, model.Count - from + 1))];
            log.Read(from, read);
            if (!read.SequenceEqual(model.GetRange((int)from, read.Length)))
                return false;
            if (random.Next(3) != 0)
                continue;
            freed += random.NextInt64(model.Count - freed + 1);
            log.Free(freed);
            if (random.Next(4) == 0)
                log.Trim();
        }
        return log.QueuedBytes == model.Count - freed;
    }

    private static SendResult Append(ByteLog log, byte[] message) => log.Append(message, default, default, 0, out _);
}
