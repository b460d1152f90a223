using ActorUdp.Protocol.Wire;
using ActorUdp.Workbench.Fuzz.Datagrams;
using ActorUdp.Workbench.Fuzz.Engine;

namespace ActorUdp.Workbench.Fuzz.Targets;

/// <summary>
/// The header, the checksum and the frames of Data datagrams. Frames must lie within the datagram, and must be the same when
/// written again.
/// </summary>
internal static class DatagramTarget
{
    public static FuzzTarget Target { get; } =
        new("datagram", Generate, Run, AllocationBound: 0) { Mutate = DatagramMutator.From(1) };

    private static byte[] Generate(Random random) =>
        [DatagramMutator.Flags(random), .. new FrameForge(random, (ConnectionSide)random.Next(2)).Data()];

    private static void Run(byte[] input, FuzzTrail trail)
    {
        var datagram = DatagramMutator.Open(input);
        trail.Ready();
        var verdict = Datagram.Open(datagram, out var header, out var body);
        trail.Count(verdict);
        if (verdict != Verdict.Ok)
        {
            Must.Hold(body.IsEmpty && header == default, "a datagram that is refused yields neither header nor body");
            return;
        }
        Must.Hold(body.Length == datagram.Length - Datagram.MinimumSize, "a body is all between header and trailer");
        trail.See(1, (long)header.Type, FuzzTrail.Magnitude(body.Length));
        if (header.Type == PacketType.Data)
            ReadFrames(body, trail);
    }

    private static void ReadFrames(ReadOnlySpan<byte> body, FuzzTrail trail)
    {
        var ofDialer = FrameReader.Check(body, ConnectionSide.Dialer, out var elicits);
        var ofListener = FrameReader.Check(body, ConnectionSide.Listener, out _);
        var frames = new FrameReader(body);
        Span<byte> rewritten = stackalloc byte[8_192];
        var writer = new DatagramWriter(rewritten, 1, 1);
        var last = FrameType.Padding;
        var count = 0;
        var asks = false;
        bool byDialer = true, byListener = true;
        Verdict verdict;
        while (frames.TryNext(out var frame, out verdict))
        {
            Must.BeAtMost(++count, body.Length, "a body has no more frames than bytes");
            trail.See(2, (long)last, (long)frame.Type);
            last = frame.Type;
            asks |= frame.IsAckEliciting;
            byDialer &= Frame.IsSentBy(frame.Type, ConnectionSide.Dialer);
            byListener &= Frame.IsSentBy(frame.Type, ConnectionSide.Listener);
            CheckFrame(frame, body);
            Must.Hold(Rewrite(ref writer, frame), "a frame that was read can be written");
        }
        Must.Hold(!frames.TryNext(out _, out var again) && again == verdict, "a reader at its end stays there");
        Must.Hold(
            (ofDialer == Verdict.Ok) == (verdict == Verdict.Ok && byDialer), "Check and TryNext agree on what a dialer sends");
        Must.Hold(
            (ofListener == Verdict.Ok) == (verdict == Verdict.Ok && byListener),
            "Check and TryNext agree on what a listener sends");
        Must.Hold(ofDialer != Verdict.Ok || elicits == asks, "Check and TryNext agree on what asks for an acknowledgement");
        trail.See(5, (long)verdict, (long)last);
        trail.See(3, (long)ofDialer, (long)ofListener);
        trail.See(4, FuzzTrail.Magnitude(count));
        if (verdict == Verdict.Ok)
            CheckRewritten(body, rewritten[..writer.Finish()]);
    }

    private static void CheckFrame(in Frame frame, ReadOnlySpan<byte> body)
    {
        Must.Hold(frame.Data.IsEmpty || body.Overlaps(frame.Data), "a frame's data lies in its datagram");
        Must.Hold(frame.Lane <= LaneIds.Maximum, "a frame's channel can exist");
        Must.Hold(frame.Offset + (ulong)frame.Data.Length <= VarInt.MaxValue, "a range ends below 2^62");
        if (frame.Type != FrameType.Ack)
            return;
        var ranges = 0;
        var below = ulong.MaxValue;
        foreach (var range in frame.Ack)
        {
            Must.Hold(range.Smallest <= range.Largest, "an ACK range is not upside down");
            Must.Hold(
                ranges == 0 ? range.Largest == frame.Ack.Largest : range.Largest < below - 1,
                "ACK ranges go down and do not touch");
            below = range.Smallest;
            ranges++;
        }
        Must.Hold(ranges == frame.Ack.RangeCount && ranges <= AckFrame.MaximumRanges, "an ACK has as many ranges as it says");
    }

    private static bool Rewrite(ref DatagramWriter writer, in Frame frame) => frame.Type switch
    {
        FrameType.Ping => writer.TryPing(),
        FrameType.FlowStuck => writer.TryFlowStuck(),
        FrameType.Ack =>
            writer.TryAck(frame.Ack.DelayMicroseconds, RangesOf(frame.Ack, stackalloc AckRange[AckFrame.MaximumRanges])),
        FrameType.Window => writer.TryWindow(frame.Lane, frame.Offset),
        FrameType.Blocked => writer.TryBlocked(frame.Lane, frame.Offset),
        FrameType.Budget => writer.TryBudget(frame.Budget),
        FrameType.PathChallenge => writer.TryPathChallenge(frame.Token),
        FrameType.PathResponse => writer.TryPathResponse(frame.Token),
        FrameType.Stream =>
            writer.TryStream(frame.Lane, frame.Offset, frame.Data.Length, out var data) && frame.Data.TryCopyTo(data),
        FrameType.Datagram => writer.TryDatagram(frame.Data.Length, out var data) && frame.Data.TryCopyTo(data),
        FrameType.Close => writer.TryClose(frame.CloseReason),
        _ => throw new NotSupportedException($"DatagramTarget.Rewrite has no case for {frame.Type}."),
    };

    private static void CheckRewritten(ReadOnlySpan<byte> body, ReadOnlySpan<byte> rewritten)
    {
        Must.Hold(Datagram.Open(rewritten, out _, out var again) == Verdict.Ok, "what was written is a datagram");
        var before = new FrameReader(body);
        var after = new FrameReader(again);
        while (before.TryNext(out var expected, out _))
        {
            Must.Hold(after.TryNext(out var actual, out _), "a frame that was written can be read");
            Must.Hold(
                actual.Type == expected.Type && actual.Lane == expected.Lane && actual.Offset == expected.Offset
                && actual.CloseReason == expected.CloseReason && actual.Token == expected.Token
                && actual.Data.SequenceEqual(expected.Data)
                && (actual.Type != FrameType.Ack || SameAck(actual.Ack, expected.Ack)),
                "a frame that is written again reads the same");
        }
        Must.Hold(!after.TryNext(out _, out var verdict) && verdict == Verdict.Ok, "nothing but the frames is written");
    }

    private static bool SameAck(AckFrame one, AckFrame other) => one.DelayMicroseconds == other.DelayMicroseconds
        && RangesOf(one, stackalloc AckRange[one.RangeCount])
            .SequenceEqual(RangesOf(other, stackalloc AckRange[other.RangeCount]));

    private static Span<AckRange> RangesOf(scoped AckFrame ack, Span<AckRange> ranges)
    {
        var count = 0;
        foreach (var range in ack)
            ranges[count++] = range;
        return ranges[..count];
    }
}
