using System.Runtime.InteropServices;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using FsCheck;
using FsCheck.Fluent;

namespace ActorUdp.Specs.Core.Lanes;

/// <summary>
/// A datagram may reference long runs of queued bytes instead of containing a copy. The sent bytes are the same.
/// </summary>
public class GatheringSpec
{
    private const ulong Connection = 0x0102_0304_0506_0708;
    private const int BatchSize = 2 * Datagram.MaximumSize;

    [Fact]
    [Trait("Category", "Slow")]
    public void Datagrams_with_references_and_with_copies_are_identical() =>
        Check.One(Config.QuickThrowOnFailure.WithReplay(SpecSeed.Value, SpecSeed.Gamma), Prop.ForAll<int>(AreIdentical));

    [Fact]
    public void A_large_message_is_referenced_in_the_memory_of_its_sender()
    {
        var message = Message(new Random(1), 100_000);
        var sender = Sender([message]);
        var parts = new DatagramParts();
        Assert.Equal(60_000, Write(sender, new byte[60_000], parts, 1));
        Assert.Equal(1, parts.Count);
        Assert.True(MemoryMarshal.TryGetArray(parts[0], out var run));
        Assert.Same(message, run.Array);
        Assert.Equal(0, run.Offset);
    }

    [Fact]
    public void Contiguous_messages_share_a_reference()
    {
        var random = new Random(2);
        var sender = Sender([.. Enumerable.Range(0, 200).Select(_ => Message(random, 100))]);
        var parts = new DatagramParts();
        Write(sender, new byte[20_000], parts, 1);
        Assert.Equal(2, parts.Count);
    }

    [Fact]
    public void Short_runs_are_copied()
    {
        var sender = Sender([Message(new Random(3), 100_000)]);
        var parts = new DatagramParts();
        Write(sender, new byte[1_200], parts, 1);
        Assert.Equal(0, parts.Count);
    }

    [Fact]
    public void The_number_of_references_is_limited()
    {
        var parts = new DatagramParts();
        var run = new byte[DatagramParts.Shortest];
        for (var i = 0; i < DatagramParts.Maximum; i++)
            Assert.True(parts.TryAdd(i * run.Length, run));
        Assert.False(parts.TryAdd(DatagramParts.Maximum * run.Length, run));
        parts.Clear();
        Assert.True(parts.TryAdd(0, run));
    }

    private static bool AreIdentical(int seed)
    {
        var random = new Random(seed);
        var messages = new byte[20][];
        for (var i = 0; i < messages.Length; i++)
            messages[i] = Message(random, random.Next(3) == 0 ? random.Next(200_000) : random.Next(3_000));
        LaneSender withCopies = Sender(messages), withReferences = Sender(messages);
        var parts = new DatagramParts();
        byte[] expected = new byte[BatchSize], actual = new byte[BatchSize];
        var starts = new List<int> { 0 };
        int at = 0, length;
        ulong number = 1;
        do
        {
            var size = random.Next(2) == 0 ? Datagram.MaximumSize : random.Next(1_200, Datagram.MaximumSize);
            if (at + size > BatchSize || random.Next(3) == 0)
            {
                // Copy the last datagrams first, as for a partially sent batch, then the rest.
                parts.CopyTo(actual, starts[random.Next(starts.Count)]);
                parts.CopyTo(actual);
                if (!expected.AsSpan(0, at).SequenceEqual(actual.AsSpan(0, at)))
                    return false;
                at = 0;
                starts.Clear();
            }
            starts.Add(at);
            parts.BeginAt(at);
            length = Write(withCopies, expected.AsSpan(at, size), null, number);
            if (Write(withReferences, actual.AsSpan(at, size), parts, number) != length)
                return false;
            at += length;
            number++;
        }
        while (length > 0);
        parts.CopyTo(actual);
        return parts.Count == 0 && expected.AsSpan(0, at).SequenceEqual(actual.AsSpan(0, at));
    }

    private static int Write(LaneSender sender, Span<byte> target, DatagramParts? parts, ulong number)
    {
        sender.FindNewData();
        var writer = new DatagramWriter(target, parts, Connection, number, PacketProtection.Checksum);
        var packet = default(SentPacket);
        while (sender.TryWrite(ref writer, ref packet) > 0)
        {
        }
        return writer.IsEmpty ? 0 : writer.Finish();
    }

    private static LaneSender Sender(byte[][] messages)
    {
        var log = new ByteLog(1 << 30, 0.75);
        foreach (var message in messages)
        {
            ReadOnlyMemory<byte> borrowed = message.Length >= ByteLog.MinimumBorrowedSize ? message : default;
            log.Append(default, borrowed.IsEmpty ? message : default(ReadOnlySpan<byte>), borrowed, 0, out _);
        }
        var sender = new LaneSender(LaneIds.Bulk, log);
        sender.BeginConnection(long.MaxValue / 2, 1);
        return sender;
    }

    private static byte[] Message(Random random, int length)
    {
        // A seeded Random computes one number for each byte, which is slow.
        var words = new ulong[(length / sizeof(ulong)) + 1];
        var state = (ulong)random.NextInt64(1, long.MaxValue);
        for (var i = 0; i < words.Length; i++)
        {
            // Marsaglia's xorshift64.
            state ^= state << 13;
            state ^= state >> 7;
            words[i] = state ^= state << 17;
        }
        return MemoryMarshal.AsBytes(words.AsSpan())[..length].ToArray();
    }
}
