using System.Runtime.InteropServices;
using System.Security.Cryptography;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using FsCheck;
using FsCheck.Fluent;

namespace ActorUdp.Specs.Core.Reception;

public class LaneReassemblySpec
{
    private const int Window = 256 << 10;

    [Fact]
    public void Messages_are_returned_once_and_in_order_for_any_order_of_arrival()
    {
        Check.One(Config.QuickThrowOnFailure.WithReplay(SpecSeed.Value, SpecSeed.Gamma), Prop.ForAll<int>(ReassemblesAll));
    }

    [Fact]
    public void A_message_larger_than_the_window_is_assembled_as_it_arrives()
    {
        var stream = new LaneReassembly(Window, Window, 8 << 20);
        var log = Records([new byte[4 << 20]]);
        var messages = 0;
        for (var at = 0; at < log.Length; at += 1_000)
        {
            var piece = log.AsSpan(at, Math.Min(1_000, log.Length - at));
            Assert.Equal(Verdict.Ok, stream.Check(at, piece.Length));
            stream.Write(at, piece);
            if (stream.TryCut(out var message))
            {
                messages++;
                Assert.Equal(4 << 20, message.Length);
            }
            stream.Window.Announce(stream.Consumed);
        }
        Assert.Equal(1, messages);
    }

    [Theory]
    [InlineData(20_000, true)]
    [InlineData(60_000, true)]
    [InlineData(70_000, false)]
    public void The_rest_of_a_message_is_only_in_a_longer_array_if_it_is_small_enough(int length, bool isRented)
    {
        var stream = new LaneReassembly(Window, Window, 8 << 20);
        var sent = RandomNumberGenerator.GetBytes(length);
        var log = Records([sent]);
        ReadOnlyMemory<byte> message = default;
        for (var at = 0; at < log.Length; at += 1_400)
        {
            stream.Write(at, log.AsSpan(at, Math.Min(1_400, log.Length - at)));
            var awaitsRest = stream.AwaitsRest;
            Assert.False(stream.TryCut(out message, (_, _) => new(40, MayBeRented: true)) && awaitsRest);
            stream.Window.Announce(stream.Consumed);
        }

        Assert.True(MemoryMarshal.TryGetArray(message, out var rest));
        Assert.Equal(sent[40..], rest.ToArray());
        Assert.Equal(isRented, rest.Array!.Length > rest.Count);
    }

    [Fact]
    public void The_beginning_of_large_messages_is_separated_and_the_rest_is_an_array_of_its_own()
    {
        var stream = new LaneReassembly(Window, Window, 8 << 20);
        byte[][] sent = [.. Enumerable.Range(0, 50).Select(i => RandomNumberGenerator.GetBytes(i % 3 == 0 ? 100 : 1_000 * i))];
        var log = Records(sent);
        var received = new List<byte[]>();
        var kept = new List<(byte[] Head, byte[] Body)>();
        for (var at = 0; at < log.Length; at += 1_400)
        {
            stream.Write(at, log.AsSpan(at, Math.Min(1_400, log.Length - at)));
            while (stream.TryCut(out var message, (_, first) => new(first.Length < 40 ? 0 : 40, MayBeRented: false)))
            {
                received.Add([.. stream.Head.Span, .. message.Span]);
                if (stream.Head.Length > 0)
                {
                    Assert.True(MemoryMarshal.TryGetArray(message, out var rest));
                    Assert.Equal(rest.Array!.Length, rest.Count);
                    kept.Add((stream.Head.ToArray(), rest.Array));
                }
            }
            stream.Window.Announce(stream.Consumed);
        }
        Assert.Equal(sent.Length, received.Count);
        for (var i = 0; i < sent.Length; i++)
            Assert.True(sent[i].AsSpan().SequenceEqual(received[i]), $"message {i} differs");
        Assert.InRange(kept.Count, 15, 35);
        foreach (var (head, body) in kept)
        {
            byte[] whole = [.. head, .. body];
            Assert.Contains(sent, original => original.AsSpan().SequenceEqual(whole));
        }
    }

    [Fact]
    public void An_incomplete_message_can_not_block_a_small_window()
    {
        var stream = new LaneReassembly(16 << 10, 16 << 10, 1 << 20);
        var log = Records([new byte[15_000], new byte[15_000]]);
        var count = 0;
        for (var at = 0; at < log.Length; at += 500)
        {
            var piece = log.AsSpan(at, Math.Min(500, log.Length - at));
            Assert.Equal(Verdict.Ok, stream.Check(at, piece.Length));
            stream.Write(at, piece);
            while (stream.TryCut(out _))
                count++;
            Assert.True(stream.Window.Announce(stream.Consumed) - (at + piece.Length) >= 4_096, "the limit allows further data");
        }
        Assert.Equal(2, count);
    }

    [Fact]
    public void Data_beyond_the_flow_control_limit_is_a_violation()
    {
        var stream = new LaneReassembly(Window, Window, 1 << 20);
        Assert.Equal(Verdict.Ok, stream.Check(Window - 10, 10));
        Assert.Equal(Verdict.FlowControlViolation, stream.Check(Window - 10, 11));
    }

    [Fact]
    public void A_message_above_the_maximum_size_is_a_violation_before_memory_is_allocated()
    {
        var stream = new LaneReassembly(Window, Window, 1_000);
        stream.Write(0, Records([new byte[1_001]]).AsSpan(0, 2));
        Assert.False(stream.TryCut(out _));
        Assert.Equal(Verdict.MessageTooLarge, stream.Violation);
    }

    [Fact]
    public void The_number_of_holes_is_limited()
    {
        var stream = new LaneReassembly(Window, Window, 1_000);
        var accepted = 0;
        for (var at = 1; stream.Check(at, 1) == Verdict.Ok; at += 3)
        {
            stream.Write(at, [1]);
            accepted++;
        }
        Assert.Equal(LaneReassembly.MaximumHoles, accepted);
        Assert.Equal(accepted, stream.Holes);
    }

    [Fact]
    public void Data_that_fills_a_hole_is_accepted_at_the_limit_of_holes()
    {
        var stream = new LaneReassembly(Window, Window, 1_000);
        for (var i = 0; i < LaneReassembly.MaximumHoles; i++)
            stream.Write(10 + (10 * i), [1]);
        Assert.Equal(Verdict.TooManyHoles, stream.Check(15, 1));
        Assert.Equal(Verdict.TooManyHoles, stream.Check(Window - 1, 1));
        Assert.Equal(Verdict.Ok, stream.Check(0, 5));
        Assert.Equal(Verdict.Ok, stream.Check(11, 3));
        Assert.Equal(Verdict.Ok, stream.Check(17, 3));
        Assert.Equal(Verdict.Ok, stream.Check(11, 9));
    }

    private static bool ReassemblesAll(int seed)
    {
        var random = new Random(seed);
        var messages = Enumerable.Range(0, random.Next(1, 40))
            .Select(_ => new byte[random.Next(5) == 0 ? random.Next(30_000) : random.Next(300)]).ToArray();
        foreach (var message in messages)
            random.NextBytes(message);
        var log = Records(messages);
        var stream = new LaneReassembly(1 << 20, 4 << 20, 1 << 20);
        var pieces = new List<(int At, int Length)>();
        for (var at = 0; at < log.Length;)
        {
            var length = Math.Min(random.Next(1, 1_400), log.Length - at);
            pieces.Add((at, length));
            if (random.Next(10) == 0)
                pieces.Add((Math.Max(0, at - 50), length));
            at += length;
        }
        var window = random.Next(1, 60);
        var received = new List<byte[]>();
        while (pieces.Count > 0)
        {
            var index = random.Next(Math.Min(window, pieces.Count));
            var (at, length) = pieces[index];
            pieces.RemoveAt(index);
            if (stream.Check(at, length) != Verdict.Ok)
                return false;
            stream.Write(at, log.AsSpan(at, length));
            while (random.Next(3) != 0 && stream.TryCut(out var message))
            {
                received.Add(message.ToArray());
                stream.Release();
            }
            stream.Window.Announce(stream.Consumed);
        }
        while (stream.TryCut(out var message))
        {
            received.Add(message.ToArray());
            stream.Release();
        }
        stream.Trim();
        return received.Count == messages.Length
            && received.Zip(messages).All(pair => pair.First.AsSpan().SequenceEqual(pair.Second))
            && stream.Buffered == 0 && stream.Consumed == log.Length;
    }

    private static byte[] Records(byte[][] messages)
    {
        var log = new List<byte>();
        Span<byte> header = stackalloc byte[VarInt.MaximumLength];
        foreach (var message in messages)
        {
            log.AddRange(header[..VarInt.Write(header, (ulong)message.Length)]);
            log.AddRange(message);
        }
        return [.. log];
    }
}
