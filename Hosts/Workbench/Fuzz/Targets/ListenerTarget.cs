using System.Text;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Workbench.Fuzz.Datagrams;
using ActorUdp.Workbench.Fuzz.Engine;

namespace ActorUdp.Workbench.Fuzz.Targets;

/// <summary>
/// The listener's part of the handshake. A dialer must send a valid, recent cookie for its address. A reply must not be longer
/// than the datagram, and the listener must keep no state. The second byte of the input is the source of the datagram.
/// </summary>
internal static class ListenerTarget
{
    private const int PrefixLength = 2;

    private static readonly MonotonicNanos _now = new(100 * MonotonicNanos.PerSecond);
    private static readonly LocalIdentity _identity = new(22, "c", "listener", "");
    private static readonly byte[] _key = [.. Enumerable.Repeat((byte)1, Cookie.KeySize)];
    private static readonly byte[] _previousKey = [.. Enumerable.Repeat((byte)2, Cookie.KeySize)];
    private static readonly byte[] _resetKey = ListenerHandshake.DeriveResetKey("c", "");

    // The memory is for the text of a Reject, or the names of the dialer: a few texts of up to 255 bytes as strings, twice.
    public static FuzzTarget Target { get; } =
        new("listener", Generate, Run, 8 << 10) { Mutate = DatagramMutator.From(PrefixLength) };

    private static byte[] Generate(Random random)
    {
        var source = (byte)random.Next(4);
        var connectionId = random.OneIn(16) ? 0 : random.UInt64();
        var uid = random.OneIn(8) ? _identity.Uid : random.UInt64() | 1;
        var cookie = new byte[Cookie.Size];
        var age = random.OneIn(4) ? 20 * MonotonicNanos.PerSecond : random.Next((int)MonotonicNanos.PerSecond);
        Cookie.Create(cookie, random.OneIn(4) ? _previousKey : _key, [source], connectionId, uid, _now.Value - age);
        var hello = HandshakeForge.Hello(
            connectionId, uid, [.. random.OneIn(4) ? "other"u8 : "c"u8], random.OneIn(4) ? [] : cookie, random);
        return [DatagramMutator.Flags(random), random.OneIn(8) ? random.Byte() : source, .. hello];
    }

    private static void Run(byte[] input, FuzzTrail trail)
    {
        var listener = new ListenerHandshake(ProtocolSettings.Default, _identity, _previousKey, _resetKey)
        {
            Tls = TlsPolicy.Allowed,
        };
        listener.RotateCookieKey(_key);
        byte[] source = [input.ElementAtOrDefault(1)], datagram = DatagramMutator.Open(input, PrefixLength);
        byte[] reply = new byte[Datagram.HelloMinimumSize], again = new byte[Datagram.HelloMinimumSize];
        trail.Ready();
        var result = listener.OnHello(datagram, source, _now, reply);
        (var verdict, var length, var dialer) = result;
        var isSame = result == listener.OnHello(datagram, source, _now, again) && reply.SequenceEqual(again);
        Must.Hold(isSame, "a listener remembers nothing of a Hello");
        Must.BeAtMost(length, datagram.Length, "a reply is not longer than what it answers");
        Must.Hold(length == 0 || dialer is null, "a dialer that has proved itself gets a Welcome, no other reply");
        Must.Hold(length > 0 || dialer is not null || verdict != Verdict.Ok, "what is dropped has a verdict");
        trail.Count(dialer is not null ? CheckProof(datagram, source, dialer)
            : length > 0 ? CheckReply(datagram, source, reply.AsSpan(0, length))
            : AnswerData(listener, datagram, reply));
        trail.See(1, (long)verdict, Math.Sign(length));
    }

    private static string CheckProof(ReadOnlySpan<byte> datagram, ReadOnlySpan<byte> source, HelloInfo info)
    {
        Must.Hold(IsProof(datagram, source, out var header, out var hello), "only a genuine, fresh cookie proves a dialer");
        Must.Hold(
            info.Uid == hello.Uid && info.ConnectionId == header.ConnectionId && info.OrdinaryLanes == hello.OrdinaryLanes
            && info.WantsTls == hello.IsSecure
            && SameText(info.NodeName, hello.NodeName)
            && SameText(info.AdvertisedAddress, hello.AdvertisedAddress) && SameText(info.ClusterId, hello.ClusterId),
            "a proven dialer is who it says");
        Must.Hold(
            (info.WantsTls || info.ClusterId == _identity.ClusterId) && info.Uid != _identity.Uid,
            "a proven dialer is of this cluster and not this node");
        return "Proven";
    }

    private static string CheckReply(ReadOnlySpan<byte> datagram, ReadOnlySpan<byte> source, ReadOnlySpan<byte> reply)
    {
        var isProof = IsProof(datagram, source, out var header, out _);
        Must.Hold(Datagram.Open(reply, out var answer, out _) == Verdict.Ok, "a reply is a datagram");
        Must.Hold(answer.ConnectionId == header.ConnectionId, "a reply goes to the dialer that asked");
        Must.Hold(
            answer.Type == (isProof ? PacketType.Reject : PacketType.Retry),
            "a dialer hears reasons only when it has proved its address");
        return answer.Type == PacketType.Reject ? "Rejected" : "Retried";
    }

    private static string AnswerData(ListenerHandshake listener, byte[] datagram, byte[] reply)
    {
        if (Datagram.Open(datagram, out var header, out _) != Verdict.Ok || header.Type != PacketType.Data)
            return "Dropped";
        var length = listener.WriteReset(reply, header.ConnectionId, datagram.Length);
        Must.Hold(length < datagram.Length, "a Reset is shorter than what it answers");
        return length > 0 ? "Reset" : "Dropped";
    }

    private static bool IsProof(
        ReadOnlySpan<byte> datagram, ReadOnlySpan<byte> source, out PacketHeader header, out HelloMessage hello)
    {
        hello = default;
        return Datagram.Open(datagram, out header, out var body) == Verdict.Ok && header.Type == PacketType.Hello
            && header.ConnectionId != 0
            && HelloMessage.Read(body, out hello) == Verdict.Ok
            && Cookie.Validate(
                hello.Cookie, _key, _previousKey, source, header.ConnectionId, hello.Uid, _now.Value,
                MonotonicNanos.ToNanos(ProtocolSettings.Default.CookieLifetime)) == Verdict.Ok;
    }

    private static bool SameText(string text, ReadOnlySpan<byte> utf8) => Encoding.UTF8.GetByteCount(text) == utf8.Length
        && Encoding.UTF8.GetString(utf8) == text;
}
