using ActorUdp.Protocol.Wire;

namespace ActorUdp.Specs.Core.Wire;

/// <summary>Describes datagrams and frames as text: the lines with "=" in golden files.</summary>
internal static class Describe
{
    public static List<string> Datagram(byte[] datagram)
    {
        var isSealed = PacketHeader.TypeOf(datagram) == PacketType.Sealed;
        var protection = isSealed ? Wire.Frames.NewSeal(isDialer: false) : PacketProtection.Checksum;
        var verdict = protection.Open(datagram, 0, out var header, out var body);
        if (verdict != Verdict.Ok)
            return [verdict.ToString()];
        var first =
            $"{(isSealed ? PacketType.Sealed : header.Type)} connection={header.ConnectionId:x16} number={header.PacketNumber}"
                + (header.AckThreshold == AckThreshold.Minimum ? "" : $" threshold={header.AckThreshold}")
                + (header.RequestedAckDelay == 0 ? "" : $" patience={header.RequestedAckDelay / 1_000_000}ms");
        var rest = header.Type switch
        {
            PacketType.Hello => Hello(body),
            PacketType.Retry => Retry(body),
            PacketType.Welcome => Welcome(body),
            PacketType.Reject => Reject(body),
            PacketType.Reset => Reset(body),
            PacketType.Handshake => Handshake(body),
            _ => Frames(body),
        };
        return [first, .. rest];
    }

    public static List<string> Frames(ReadOnlySpan<byte> body)
    {
        var lines = new List<string>();
        var reader = new FrameReader(body);
        Verdict verdict;
        while (reader.TryNext(out var frame, out verdict))
            lines.Add(Frame(in frame));
        if (verdict != Verdict.Ok)
            lines.Add(verdict.ToString());
        else if (lines.Count == 0)
            lines.Add("(nothing)");
        return lines;
    }

    private static string Frame(in Frame frame) => frame.Type switch
    {
        FrameType.Ping => "PING",
        FrameType.FlowStuck => "FLOW_STUCK",
        FrameType.Ack => $"ACK delay={frame.Ack.DelayMicroseconds}us {Ranges(frame.Ack)}",
        FrameType.Budget => $"BUDGET bytes={frame.Budget.Bytes} overflows={frame.Budget.Overflows}",
        FrameType.Window => $"WINDOW channel={frame.Lane} offset={frame.Offset}",
        FrameType.Blocked => $"BLOCKED channel={frame.Lane} offset={frame.Offset}",
        FrameType.PathChallenge => $"PATH_CHALLENGE token={frame.Token:x16}",
        FrameType.PathResponse => $"PATH_RESPONSE token={frame.Token:x16}",
        FrameType.Stream => $"STREAM channel={frame.Lane} offset={frame.Offset} data={Hex(frame.Data)}",
        FrameType.Datagram => $"DATAGRAM data={Hex(frame.Data)}",
        FrameType.Close => $"CLOSE reason={frame.CloseReason}",
        _ => $"Describe.Frame has no case for {frame.Type}",
    };

    private static string Ranges(AckFrame ack)
    {
        var ranges = new List<string>();
        foreach (var range in ack)
            ranges.Add($"{range.Smallest}-{range.Largest}");
        Assert.Equal(ack.RangeCount, ranges.Count);
        return string.Join(' ', ranges);
    }

    private static List<string> Hello(ReadOnlySpan<byte> body)
    {
        var verdict = HelloMessage.Read(body, out var m);
        return verdict != Verdict.Ok ? [verdict.ToString()] :
        [
            $"versions={m.MinimumVersion}-{m.MaximumVersion} lanes={m.OrdinaryLanes} uid={m.Uid:x16}",
            $"cookie={Hex(m.Cookie)}",
            $"cluster=\"{WireText.Decode(m.ClusterId)}\" node=\"{WireText.Decode(m.NodeName)}\" "
                + $"address=\"{WireText.Decode(m.AdvertisedAddress)}\" application={m.ApplicationVersion:x8}",
            .. Fields(m.Fields),
        ];
    }

    private static List<string> Retry(ReadOnlySpan<byte> body)
    {
        var verdict = RetryMessage.Read(body, out var m);
        return verdict != Verdict.Ok ? [verdict.ToString()] : [$"uid={m.Uid:x16} cookie={Hex(m.Cookie)}", .. Fields(m.Fields)];
    }

    private static List<string> Welcome(ReadOnlySpan<byte> body)
    {
        var verdict = WelcomeMessage.Read(body, out var m);
        return verdict != Verdict.Ok ? [verdict.ToString()] :
        [
            $"version={m.Version} lanes={m.OrdinaryLanes} ack-delay={m.MaximumAckDelayMicroseconds}us datagram={m.DatagramSize} "
                + $"max-message={m.MaximumMessageSize} window={m.InitialWindow} compression={m.Compression}",
            $"connection={m.ConnectionId:x16} uid={m.Uid:x16} token={Hex(m.ResetToken)} node=\"{WireText.Decode(m.NodeName)}\"",
            .. Fields(m.Fields),
        ];
    }

    private static List<string> Fields(HandshakeFields f) => !f.IsPresent ? []
        : [$"highest={f.Version} listener=\"{WireText.Decode(f.Address)}\" series={f.Series:x} over-flow={f.IsOverFlow}"
            + (f.System.IsEmpty ? "" : $" system=\"{WireText.Decode(f.System)}\"")];

    private static List<string> Reject(ReadOnlySpan<byte> body)
    {
        var verdict = RejectMessage.Read(body, out var m);
        return verdict != Verdict.Ok
            ? [verdict.ToString()]
            : [$"reason={m.Reason} uid={m.Uid:x16} text=\"{WireText.Decode(m.Text)}\""];
    }

    private static List<string> Reset(ReadOnlySpan<byte> body)
    {
        var verdict = ResetMessage.Read(body, out var m);
        return verdict != Verdict.Ok ? [verdict.ToString()] : [$"token={Hex(m.Token)}"];
    }

    private static List<string> Handshake(ReadOnlySpan<byte> body)
    {
        var verdict = HandshakeMessage.Read(body, out var m);
        return verdict != Verdict.Ok
            ? [verdict.ToString()]
            : [$"source={m.SourceId:x16} start={m.Start} acknowledged={m.Acknowledged} bytes={Hex(m.Bytes)}"];
    }

    private static string Hex(ResetToken token) =>
        Hex([.. BitConverter.GetBytes(token.First), .. BitConverter.GetBytes(token.Second)]);

    private static string Hex(ReadOnlySpan<byte> bytes) => Convert.ToHexStringLower(bytes);
}
