using ActorUdp.Protocol.Wire;
using ActorUdp.Workbench.Fuzz.Datagrams;
using ActorUdp.Workbench.Fuzz.Engine;

namespace ActorUdp.Workbench.Fuzz.Targets;

/// <summary>
/// The content of Hello, Retry, Welcome, Reject, Reset and Handshake. Values must be within their limits, and the same when
/// written and read again.
/// </summary>
internal static class HandshakeMessageTarget
{
    public static FuzzTarget Target { get; } =
        new("handshake-message", Generate, Run, AllocationBound: 0) { Mutate = DatagramMutator.From(1) };

    private static byte[] Generate(Random random)
    {
        (var id, var uid) = (random.UInt64() | 1, random.UInt64() | 1);
        var datagram = random.Next(6) switch
        {
            0 => HandshakeForge.Hello(id, uid, [.. "c"u8], random.OneIn(2) ? [] : random.Bytes(Cookie.Size), random),
            1 => HandshakeForge.Retry(id, random),
            2 => HandshakeForge.Welcome(id, random.UInt64() | 1, uid, new ResetToken(1, 2), random),
            3 => HandshakeForge.Reject(id, uid, random),
            4 => HandshakeForge.Handshake(id, uid, random),
            _ => HandshakeForge.Reset(id, new ResetToken(random.UInt64(), random.UInt64())),
        };
        return [DatagramMutator.Flags(random), .. datagram];
    }

    private static void Run(byte[] input, FuzzTrail trail)
    {
        (var datagram, var buffer) = (DatagramMutator.Open(input), new byte[2_048]);
        trail.Ready();
        var verdict = Datagram.Open(datagram, out var header, out var body);
        if (verdict == Verdict.Ok)
        {
            verdict = header.Type switch
            {
                PacketType.Hello => Hello(body, buffer),
                PacketType.Retry => Retry(body, buffer),
                PacketType.Welcome => Welcome(body, buffer),
                PacketType.Reject => Reject(body, buffer),
                PacketType.Reset => Reset(body, buffer),
                PacketType.Handshake => Handshake(body, buffer),
                _ => Verdict.UnexpectedType,
            };
            trail.See(1, (long)header.Type, (long)verdict);
            trail.See(2, (long)header.Type * 64 + FuzzTrail.Magnitude(body.TrimEnd((byte)0).Length), (long)verdict);
        }
        trail.Count(verdict);
    }

    private static Verdict Hello(ReadOnlySpan<byte> body, byte[] buffer)
    {
        var verdict = HelloMessage.Read(body, out var hello);
        Must.Hold(verdict == Verdict.Ok || (hello.Uid == 0 && hello.Cookie.IsEmpty), "a Hello that is refused yields nothing");
        if (verdict != Verdict.Ok)
            return verdict;
        Must.Hold(
            hello.MinimumVersion > 0 && hello.MinimumVersion <= hello.MaximumVersion && hello.OrdinaryLanes is > 0 and <= 64
            && hello.Uid != 0,
            "a Hello that is read has allowed values");
        Must.Hold(
            WireText.IsValid(hello.ClusterId) && WireText.IsValid(hello.NodeName) && WireText.IsValid(hello.AdvertisedAddress),
            "a text that is read is UTF-8");
        var length = hello.Write(buffer, 1, 0);
        Must.Hold(HelloMessage.Read(BodyOf(buffer, length), out var again) == Verdict.Ok, "a Hello that is written can be read");
        Must.Hold(
            again.MinimumVersion == hello.MinimumVersion && again.MaximumVersion == hello.MaximumVersion
            && again.OrdinaryLanes == hello.OrdinaryLanes && again.IsSecure == hello.IsSecure
            && again.Uid == hello.Uid && again.Cookie.SequenceEqual(hello.Cookie)
            && again.ClusterId.SequenceEqual(hello.ClusterId) && again.NodeName.SequenceEqual(hello.NodeName)
            && again.AdvertisedAddress.SequenceEqual(hello.AdvertisedAddress)
            && again.ApplicationVersion == hello.ApplicationVersion,
            "a Hello that is written again reads the same");
        return verdict;
    }

    private static Verdict Retry(ReadOnlySpan<byte> body, byte[] buffer)
    {
        var verdict = RetryMessage.Read(body, out var retry);
        Must.Hold(
            (verdict == Verdict.Ok) != retry.Cookie.IsEmpty, "a Retry that is read has a cookie, one that is refused has none");
        if (verdict != Verdict.Ok)
            return verdict;
        var length = retry.Write(buffer, 1, 0);
        Must.Hold(
            RetryMessage.Read(BodyOf(buffer, length), out var again) == Verdict.Ok && again.Cookie.SequenceEqual(retry.Cookie),
            "a Retry that is written again reads the same");
        return verdict;
    }

    private static Verdict Welcome(ReadOnlySpan<byte> body, byte[] buffer)
    {
        var verdict = WelcomeMessage.Read(body, out var welcome);
        Must.Hold(verdict == Verdict.Ok || welcome.ConnectionId == 0, "a Welcome that is refused yields nothing");
        if (verdict != Verdict.Ok)
            return verdict;
        Must.Hold(
            welcome.ConnectionId != 0 && welcome.Uid != 0 && welcome.InitialWindow > 0 && welcome.MaximumMessageSize > 0
            && welcome.OrdinaryLanes is > 0 and <= 64
            && welcome.DatagramSize is >= Datagram.HelloMinimumSize and <= Datagram.MaximumSize,
            "a Welcome that is read has allowed values");
        var length = welcome.Write(buffer, 1);
        Must.Hold(
            WelcomeMessage.Read(BodyOf(buffer, length), out var again) == Verdict.Ok, "a Welcome that is written can be read");
        Must.Hold(
            again.Version == welcome.Version && again.OrdinaryLanes == welcome.OrdinaryLanes
            && again.MaximumAckDelayMicroseconds == welcome.MaximumAckDelayMicroseconds
            && again.DatagramSize == welcome.DatagramSize
            && again.Compression == welcome.Compression && again.Features == welcome.Features
            && again.MaximumMessageSize == welcome.MaximumMessageSize && again.InitialWindow == welcome.InitialWindow
            && again.ConnectionId == welcome.ConnectionId && again.Uid == welcome.Uid
            && again.ResetToken.Matches(welcome.ResetToken)
            && again.NodeName.SequenceEqual(welcome.NodeName),
            "a Welcome that is written again reads the same");
        return verdict;
    }

    private static Verdict Reject(ReadOnlySpan<byte> body, byte[] buffer)
    {
        var verdict = RejectMessage.Read(body, out var reject);
        Must.Hold(
            (verdict == Verdict.Ok) == (reject.Uid != 0),
            "a Reject that is read has an incarnation, one that is refused has none");
        if (verdict != Verdict.Ok)
            return verdict;
        Must.Hold(Enum.IsDefined(reject.Reason), "a Reject's reason is a known one");
        var length = reject.Write(buffer, 1);
        Must.Hold(
            RejectMessage.Read(BodyOf(buffer, length), out var again) == Verdict.Ok && again.Reason == reject.Reason
            && again.Uid == reject.Uid && again.Text.SequenceEqual(reject.Text),
            "a Reject that is written again reads the same");
        return verdict;
    }

    private static Verdict Reset(ReadOnlySpan<byte> body, byte[] buffer)
    {
        var verdict = ResetMessage.Read(body, out var reset);
        if (verdict != Verdict.Ok)
            return verdict;
        var length = reset.Write(buffer, 1, ResetMessage.DatagramSize + 1);
        Must.Hold(
            ResetMessage.Read(BodyOf(buffer, length), out var again) == Verdict.Ok && again.Token.Matches(reset.Token),
            "a Reset that is written again reads the same");
        return verdict;
    }

    private static Verdict Handshake(ReadOnlySpan<byte> body, byte[] buffer)
    {
        var verdict = HandshakeMessage.Read(body, out var message);
        Must.Hold(
            (verdict == Verdict.Ok) == (message.SourceId != 0),
            "a Handshake that is read has a source, one that is refused has none");
        if (verdict != Verdict.Ok)
            return verdict;
        Must.Hold(
            message.Start + (long)message.Bytes.Length <= HandshakeMessage.MaximumStream
                && message.Acknowledged <= HandshakeMessage.MaximumStream,
            "a stream has a maximum length");
        var length = message.Write(buffer, 1);
        Must.Hold(
            HandshakeMessage.Read(BodyOf(buffer, length), out var again) == Verdict.Ok && again.SourceId == message.SourceId
            && again.Start == message.Start && again.Acknowledged == message.Acknowledged
            && again.Bytes.SequenceEqual(message.Bytes),
            "a Handshake that is written again reads the same");
        return verdict;
    }

    private static ReadOnlySpan<byte> BodyOf(byte[] buffer, int length)
    {
        Must.Hold(Datagram.Open(buffer.AsSpan(0, length), out _, out var body) == Verdict.Ok, "what was written is a datagram");
        return body;
    }
}
