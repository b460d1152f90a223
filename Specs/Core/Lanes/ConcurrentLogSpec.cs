using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Specs.Core.Lanes;

/// <summary>Several threads append to a log while its owner reads, frees, drops, trims, limits and seals.</summary>
public class ConcurrentLogSpec
{
    private const int Producers = 4;

    [Fact]
    public void Every_accepted_message_is_read_or_dropped_exactly_once()
    {
        var log = new ByteLog(1 << 20, 0.75);
        var accepted = new long[Producers];
        var bytes = new long[Producers];
        var threads = Enumerable.Range(0, Producers).Select(p => new Thread(() => Produce(log, p, accepted, bytes))).ToArray();
        foreach (var thread in threads)
            thread.Start();
        var owner = new Owner(log);
        while (threads.Any(thread => thread.IsAlive))
            owner.RunRandomOperation();
        Assert.Equal(accepted.Sum(), log.AcceptedMessages);
        owner.ReadAll();
        Assert.Equal(accepted.Sum(), log.AcknowledgedMessages + owner.Dropped);
        Assert.Equal(bytes.Sum(), owner.ReadBytes + owner.DroppedBytes);
        Assert.True(owner.Dropped > 0 && log.AcknowledgedMessages > 0, "the owner must both read and drop messages");
        Assert.True(log.IsEmpty);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void No_message_is_accepted_after_sealing()
    {
        for (var round = 0; round < 200; round++)
        {
            var log = new ByteLog(1 << 20, 0.75);
            long accepted = 0;
            var threads = Enumerable.Range(0, 2).Select(number => new Thread(() =>
            {
                while (log.Append(new byte[50], default, default, 0, out _) == SendResult.Accepted)
                    Interlocked.Increment(ref accepted);
            })).ToArray();
            foreach (var thread in threads)
                thread.Start();
            Thread.SpinWait(round * 50);
            log.Seal();
            var sealedAt = log.AcceptedMessages;
            foreach (var thread in threads)
                thread.Join();
            Assert.Equal(sealedAt, accepted);
            Assert.Equal(sealedAt, log.DropAll().Messages);
        }
    }

    private static void Produce(ByteLog log, int producer, long[] accepted, long[] bytes)
    {
        var random = new Random(producer);
        var message = new byte[60_000];
        Array.Fill(message, (byte)(producer + 1));
        while (accepted[producer] < 40_000)
        {
            var length = random.Next(500) == 0 ? random.Next(message.Length) : random.Next(300);
            if (log.Append(message.AsSpan(0, length / 2), message.AsSpan(0, length - length / 2), default, 0, out _)
                != SendResult.Accepted)
            {
                Thread.Yield();
                continue;
            }
            accepted[producer]++;
            bytes[producer] += length;
        }
    }

    private sealed class Owner(ByteLog log)
    {
        private readonly Random _random = new(7);
        private readonly byte[] _record = new byte[70_000];
        private long _position;
        private long _freed;

        public long Dropped { get; private set; }

        public long DroppedBytes { get; private set; }

        public long ReadBytes { get; private set; }

        public void RunRandomOperation()
        {
            // Ensure that every run drops messages after some were read.
            var isDropDue = Dropped == 0 && ReadBytes > 1_000_000;
            switch (isDropDue ? 0 : _random.Next(400))
            {
                case 0:
                    Drop();
                    break;
                case 1:
                    log.BeginEpoch((ulong)_random.Next(1, 9));
                    break;
                case 2:
                    log.LimitMessageSize(100_000);
                    break;
                case < 10:
                    log.Trim();
                    break;
                default:
                    Read();
                    break;
            }
        }

        public void ReadAll()
        {
            while (!log.IsEmpty)
                Read();
        }

        private void Drop()
        {
            // Free the bytes that were read, so that they aren't also counted as dropped.
            log.Free(_position);
            var (messages, bytes, _, _) = log.DropAll();
            Dropped += messages;
            DroppedBytes += bytes;
            _position = _freed = log.Start;
        }

        private void Read()
        {
            var end = Math.Min(log.ReadableEnd, _position + 20_000);
            if (end == _position)
            {
                Thread.Yield();
                log.Free(_position);
                return;
            }
            while (_position < end)
            {
                var available = (int)Math.Min(VarInt.MaximumLength, log.ReadableEnd - _position);
                log.Read(_position, _record.AsSpan(0, available));
                Assert.True(VarInt.TryRead(_record, out var length, out var header));
                var record = _record.AsSpan(0, header + (int)length);
                log.Read(_position, record);
                if (length > 0)
                {
                    Assert.InRange(record[header], 1, Producers);
                    Assert.True(record[header..].IndexOfAnyExcept(record[header]) < 0, "the message is damaged");
                }
                _position += record.Length;
                ReadBytes += (long)length;
            }
            if (_random.Next(3) != 0)
                return;
            _freed += _random.NextInt64(_position - _freed + 1);
            log.Free(_freed);
        }
    }
}
