using ActorUdp.Protocol.Wire;
using FsCheck;
using FsCheck.Fluent;

namespace ActorUdp.Specs.Core.Wire;

/// <summary>
/// Properties of all values and all bytes. Readers receive arrays of the exact size, so that reading beyond the end throws.
/// FsCheck prints the values and the seed of a failure.
/// </summary>
public class WirePropertySpec
{
    private static readonly Gen<ulong> _varint = Gen.OneOf(
        Gen.Choose(0, 100).Select(i => (ulong)i),
        Gen.Choose(0, int.MaxValue).Select(i => (ulong)i),
        Gen.Choose(0, int.MaxValue).Select(i => VarInt.MaxValue - (ulong)i),
        Gen.Choose(6, 62).Select(bits => (1UL << bits) - 1));

    private static readonly Gen<byte[]> _bytes =
        Gen.Choose(0, 300).SelectMany(n => Gen.Choose(0, 255).Select(i => (byte)i).ArrayOf(n));

    // Zeros, small numbers and frame types are more frequent than in random bytes.
    private static readonly Gen<byte[]> _likelyBytes = Gen.Choose(0, 80).SelectMany(n => Gen.OneOf(
        Gen.Choose(0, 255), Gen.Choose(0, 4), Gen.Elements(0x02, 0x08, 0x0A, 0x10, 0xC0, 0xFF)).Select(i => (byte)i).ArrayOf(n));

    private static readonly Gen<string> _text = Gen.Elements("", "a", "ä€😀", new string('x', 255), "node-1.example:9000");

    private static readonly Gen<ulong> _id = Gen.Choose(1, int.MaxValue).Select(i => (ulong)i * 0x9E3779B97F4A7C15 | 1);

    [Fact]
    public void Every_integer_up_to_the_maximum_survives_a_round_trip() => Check(_varint, value =>
    {
        var buffer = new byte[VarInt.Length(value)];
        return VarInt.Write(buffer, value) == buffer.Length
            && VarInt.TryRead(buffer, out var read, out var length) && read == value && length == buffer.Length;
    });

    [Fact]
    public void Every_header_survives_a_round_trip() => Check(
        from type in Gen.Elements(Enum.GetValues<PacketType>())
        from id in _id
        from number in _varint
        from code in Gen.Choose(0, 7)
        select new PacketHeader(
            type, id, type is PacketType.Hello or PacketType.Data ? number : 0,
            AckThreshold.Minimum << (type == PacketType.Data ? code : 0)),
        header =>
        {
            var datagram = new byte[Datagram.MinimumSize];
            header.Write(datagram);
            Datagram.Seal(datagram, PacketHeader.Size);
            return Datagram.Open(datagram, out var read, out var body) == Verdict.Ok && read == header && body.IsEmpty;
        });

    [Fact]
    public void Every_stream_and_flow_control_frame_survives_a_round_trip() => Check(
        from channel in Gen.Choose(0, LaneIds.Maximum)
        from offset in _varint
        from data in _bytes
        select (Lane: (byte)channel, Offset: offset, Data: data),
        c =>
        {
            var streamable = c.Data.Length > 0 && c.Offset <= VarInt.MaxValue - (ulong)c.Data.Length;
            var body = Frames.Body(
                (ref w) => !streamable || Frames.Stream(ref w, c.Lane, c.Offset, c.Data),
                (ref w) => w.TryBlocked(c.Lane, c.Offset),
                (ref w) => w.TryWindow(c.Lane, c.Offset),
                (ref w) => Frames.Unreliable(ref w, c.Data));
            var hex = Convert.ToHexStringLower(c.Data);
            var expected = new List<string>();
            if (streamable)
                expected.Add($"STREAM channel={c.Lane} offset={c.Offset} data={hex}");
            expected.Add($"BLOCKED channel={c.Lane} offset={c.Offset}");
            expected.Add($"WINDOW channel={c.Lane} offset={c.Offset}");
            expected.Add($"DATAGRAM data={hex}");
            return expected.SequenceEqual(Describe.Frames(body));
        });

    [Fact]
    public void Every_acknowledgement_survives_a_round_trip() => Check(
        from steps in Gen.Choose(0, 100_000).ArrayOf().Where(s => s.Length > 0)
        from delay in _varint
        select (Steps: steps.Take(2 * AckFrame.MaximumRanges).ToArray(), Delay: delay),
        c =>
        {
            var ranges = Ranges(c.Steps);
            var body = Frames.Body((ref w) => w.TryAck(c.Delay, ranges));
            var reader = new FrameReader(body);
            if (!reader.TryNext(out var frame, out _) || frame.Ack.DelayMicroseconds != c.Delay
                || frame.Ack.Largest != ranges[0].Largest)
            {
                return false;
            }
            var read = new List<AckRange>();
            foreach (var range in frame.Ack)
                read.Add(range);
            return read.SequenceEqual(ranges);
        });

    [Fact]
    public void Every_hello_survives_a_round_trip() => Check(
        from versions in Gen.Choose(1, 255).Two()
        from lanes in Gen.Choose(1, LaneIds.MaximumOrdinaryLanes)
        from uid in _id
        from texts in _text.Three()
        from cookie in _bytes.Where(b => b.Length <= 255)
        select (versions, lanes, uid, texts, cookie),
        c =>
        {
            var datagram = new byte[Datagram.HelloMinimumSize];
            new HelloMessage
            {
                MinimumVersion = (byte)Math.Min(c.versions.Item1, c.versions.Item2),
                MaximumVersion = (byte)Math.Max(c.versions.Item1, c.versions.Item2),
                OrdinaryLanes = (byte)c.lanes,
                Uid = c.uid,
                Cookie = c.cookie,
                ClusterId = Utf8(c.texts.Item1),
                NodeName = Utf8(c.texts.Item2),
                AdvertisedAddress = Utf8(c.texts.Item3),
                ApplicationVersion = (uint)c.uid,
            }.Write(datagram, c.uid, (ulong)c.lanes);
            return Datagram.Open(datagram, out var header, out var body) == Verdict.Ok
                && HelloMessage.Read(body, out var m) == Verdict.Ok
                && header == new PacketHeader(PacketType.Hello, c.uid, (ulong)c.lanes)
                && m.MinimumVersion == Math.Min(c.versions.Item1, c.versions.Item2)
                && m.MaximumVersion == Math.Max(c.versions.Item1, c.versions.Item2)
                && m.OrdinaryLanes == c.lanes
                && m.Uid == c.uid && m.Cookie.SequenceEqual(c.cookie)
                && WireText.Decode(m.ClusterId) == c.texts.Item1 && WireText.Decode(m.NodeName) == c.texts.Item2
                && WireText.Decode(m.AdvertisedAddress) == c.texts.Item3 && m.ApplicationVersion == (uint)c.uid;
        });

    [Fact]
    public void Random_bytes_result_in_a_verdict() => Check(Gen.OneOf(_bytes, _likelyBytes), ReadEverything, 3_000);

    [Fact]
    [Trait("Category", "Slow")]
    public void Random_bodies_with_a_correct_checksum_result_in_a_verdict() => Check(
        from type in Gen.Elements(Enum.GetValues<PacketType>())
        from body in Gen.OneOf(_bytes, _likelyBytes)
        select Frames.Seal(type, body),
        ReadEverything, 3_000);

    [Fact]
    [Trait("Category", "Slow")]
    public void Mutated_golden_bytes_result_in_a_verdict() => Check(
        from name in Gen.Elements(GoldenFile.NamesOf<WirePropertySpec>().ToArray())
        from places in Gen.Choose(0, 1 << 16).ArrayOf().Where(p => p.Length < 10)
        from values in Gen.Choose(0, 255).ArrayOf(10)
        from cut in Gen.Choose(0, 20)
        select Mutate(GoldenFile.Load<WirePropertySpec>(name).Bytes, places, values, cut),
        ReadEverything, 3_000);

    [Fact]
    public void A_truncated_text_is_the_longest_prefix_that_fits() => Check(
        from text in ArbMap.Default.GeneratorFor<string>().Where(t => t is not null)
        from maximum in Gen.Choose(0, 40)
        select (text, maximum),
        c =>
        {
            var utf8 = Utf8(c.text);
            var cut = WireText.Truncate(utf8, c.maximum);
            return cut.Length <= c.maximum && WireText.IsValid(cut) && utf8.AsSpan().StartsWith(cut)
                && (cut.Length == utf8.Length || c.maximum - cut.Length < 4);
        });

    private static void Check<T>(Gen<T> values, Func<T, bool> holds, int tests = 500) =>
        Prop.ForAll(values.ToArbitrary(), holds)
            .Check(Config.QuickThrowOnFailure.WithReplay(SpecSeed.Value, SpecSeed.Gamma).WithMaxTest(tests));

    private static byte[] Utf8(string text)
    {
        var buffer = new byte[3 * text.Length];
        return buffer[..WireText.Encode(text, buffer)];
    }

    /// <summary>Ranges in descending order. The steps are alternately lengths and gaps.</summary>
    private static AckRange[] Ranges(int[] steps)
    {
        var ranges = new List<AckRange>();
        var largest = 1UL << 40;
        for (var i = 0; i < steps.Length; i += 2)
        {
            var smallest = largest - (ulong)steps[i];
            ranges.Add(new AckRange(smallest, largest));
            largest = smallest - 2 - (ulong)(i + 1 < steps.Length ? steps[i + 1] : 0);
        }
        return [.. ranges];
    }

    private static byte[] Mutate(byte[] golden, int[] places, int[] values, int cut)
    {
        var bytes = golden[..Math.Max(0, golden.Length - cut)];
        for (var i = 0; i < places.Length && bytes.Length > 0; i++)
            bytes[places[i] % bytes.Length] = (byte)values[i];
        // Half of them get a correct checksum, so that not only the checksum is tested.
        if (cut % 2 == 0 && bytes.Length >= Datagram.MinimumSize)
            Datagram.Seal(bytes, bytes.Length - Datagram.TrailerSize);
        return bytes;
    }

    /// <summary>Applies all readers to the same bytes.</summary>
    /// <returns>Whether all accepted frames are valid.</returns>
    private static bool ReadEverything(byte[] bytes)
    {
        var opened = Datagram.Open(bytes, out _, out var body) == Verdict.Ok;
        return HasValidFrames(bytes)
            && (!opened || HasValidFrames(body))
            && Enum.IsDefined(HelloMessage.Read(opened ? body : bytes, out _))
            && Enum.IsDefined(RetryMessage.Read(opened ? body : bytes, out _))
            && Enum.IsDefined(WelcomeMessage.Read(opened ? body : bytes, out _))
            && Enum.IsDefined(RejectMessage.Read(opened ? body : bytes, out _))
            && Enum.IsDefined(ResetMessage.Read(opened ? body : bytes, out _))
            && Enum.IsDefined(Cookie.Validate(bytes, new byte[32], [], [], 1, 1, 0, 1))
            && Enum.IsDefined(FrameReader.Check(bytes, ConnectionSide.Dialer, out _))
            && Enum.IsDefined(FrameReader.Check(bytes, ConnectionSide.Listener, out _));
    }

    private static bool HasValidFrames(ReadOnlySpan<byte> body)
    {
        var reader = new FrameReader(body);
        Verdict verdict;
        while (reader.TryNext(out var frame, out verdict))
        {
            if (verdict != Verdict.Ok || frame.Lane > LaneIds.Maximum
                || frame.Offset + (ulong)frame.Data.Length > VarInt.MaxValue)
            {
                return false;
            }

            if (frame.Data.Length > body.Length)
                return false;
            if (frame.Type == FrameType.Ack && !IsDescending(frame.Ack))
                return false;
        }
        return Enum.IsDefined(verdict);
    }

    private static bool IsDescending(AckFrame ack)
    {
        var count = 0;
        var below = ulong.MaxValue;
        foreach (var range in ack)
        {
            if (range.Smallest > range.Largest || range.Largest >= below)
                return false;
            below = range.Smallest - 1;
            count++;
            if (below == ulong.MaxValue)
                break;
        }
        return count == ack.RangeCount && count <= AckFrame.MaximumRanges;
    }
}
