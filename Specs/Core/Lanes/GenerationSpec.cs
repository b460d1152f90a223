using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Specs.Core.Lanes;

/// <summary>After a million uses, a segment of a log has used up its generations. Messages go on as before.</summary>
public class GenerationSpec
{
    private const int Producers = 4;
    private const int MessagesOfProducer = 60_000;
    private const int MaximumLength = 300;

    // Producer, number and epoch.
    private const int Fields = 16;

    private readonly ByteLog _log = new(1 << 18, 0.75);
    private readonly int[] _next = new int[Producers];
    private ulong _epoch = 1;
    private long _position;
    private long _read;
    private long _dropped;

    [Theory]
    [InlineData(100)]
    [InlineData(2_100)]
    [InlineData(5_000)]
    [InlineData(20_000)]
    public void Each_message_can_be_read_as_soon_as_it_is_accepted(int length)
    {
        BringToLastGenerations(_log);
        var message = new byte[length];
        var first = TailOf(_log);
        ulong generation = 0;
        for (var number = 0; number < 5_000; number++)
        {
            if (ReferenceEquals(TailOf(_log), first))
            {
                Assert.True(first.State.Generation >= generation, "a generation is repeated");
                generation = first.State.Generation;
            }
            BinaryPrimitives.WriteInt32LittleEndian(message, number);
            Assert.Equal(SendResult.Accepted, _log.Append(message, default, default, 0, out _));
            Assert.Equal(message, Assert.Single(_log.CopyMessages(0, _log.ReadableEnd, long.MaxValue)).Message);
            _log.Free(_log.ReadableEnd);
            Assert.True(_log.IsEmpty);
        }
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void Every_message_of_concurrent_producers_is_read_in_order_in_its_epoch_or_dropped()
    {
        BringToLastGenerations(_log);
        var before = _log.AcceptedMessages;
        _position = _log.Start;
        _log.BeginEpoch(_epoch);
        var threads = Enumerable.Range(0, Producers).Select(producer => new Thread(() => Produce(producer))).ToArray();
        foreach (var thread in threads)
            thread.Start();
        var random = new Random(5);
        while (threads.Any(thread => thread.IsAlive) || !_log.IsEmpty)
        {
            Read();
            if (random.Next(3) == 0)
                _log.Free(_position);
            if (random.Next(200) == 0)
                ChangeEpoch();
            if (random.Next(50) == 0)
                _log.Trim();
        }
        Assert.Equal(Producers * MessagesOfProducer, _log.AcceptedMessages - before);
        Assert.Equal(Producers * MessagesOfProducer, _read + _dropped);
        Assert.Equal(_read, _log.AcknowledgedMessages - before);

        // On a busy machine, everything may have been read before the epoch changes.
        Assert.True(_read > 0);
    }

    /// <summary>Leaves the last segment of a log at most 32 uses.</summary>
    private static void BringToLastGenerations(ByteLog log)
    {
        log.Append([1], default, default, 0, out _);
        log.Free(log.ReadableEnd);
        StateOf(TailOf(log)) |= ulong.MaxValue << 49;
    }

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_tail")]
    private static extern ref LogSegment TailOf(ByteLog log);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_state")]
    private static extern ref ulong StateOf(LogSegment segment);

    private void Produce(int producer)
    {
        var random = new Random(producer);
        var message = new byte[MaximumLength];
        for (var number = 0; number < MessagesOfProducer;)
        {
            var epoch = Volatile.Read(ref _epoch);
            var length = random.Next(Fields, MaximumLength);
            message.AsSpan(0, length).Fill((byte)number);
            BinaryPrimitives.WriteInt32LittleEndian(message, producer);
            BinaryPrimitives.WriteInt32LittleEndian(message.AsSpan(4), number);
            BinaryPrimitives.WriteUInt64LittleEndian(message.AsSpan(8), epoch);
            if (_log.Append(message.AsSpan(0, length), default, default, epoch, out _) == SendResult.Accepted)
                number++;
            else
                Thread.Yield();
        }
    }

    private void ChangeEpoch()
    {
        // Messages that were read count as acknowledged, not as dropped.
        _log.Free(_position);
        _dropped += _log.DropAll().Messages;
        _position = _log.Start;
        _log.BeginEpoch(_epoch + 1);
        Volatile.Write(ref _epoch, _epoch + 1);
    }

    private void Read()
    {
        Span<byte> record = stackalloc byte[MaximumLength + VarInt.MaximumLength];
        var end = _log.ReadableEnd;
        while (_position < end)
        {
            var available = (int)Math.Min(record.Length, end - _position);
            _log.Read(_position, record[..available]);
            Assert.True(VarInt.TryRead(record, out var length, out var header));
            var message = record.Slice(header, (int)length);
            var producer = BinaryPrimitives.ReadInt32LittleEndian(message);
            var number = BinaryPrimitives.ReadInt32LittleEndian(message[4..]);
            Assert.True(BinaryPrimitives.ReadUInt64LittleEndian(message[8..]) == _epoch, "the message is of another epoch");
            // Dropped messages leave gaps.
            if (number < _next[producer])
                Assert.Fail($"message {number} of producer {producer} came after {_next[producer] - 1}");
            Assert.True(message[Fields..].IndexOfAnyExcept((byte)number) < 0, "the message is damaged");
            _next[producer] = number + 1;
            _position += header + (int)length;
            _read++;
        }
    }
}
