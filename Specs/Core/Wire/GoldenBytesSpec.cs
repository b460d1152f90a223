using System.Text.RegularExpressions;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Specs.Core.Wire;

/// <summary>
/// The files in Golden/ specify the bytes of every packet, frame and message of streams, for writers and readers.
/// </summary>
public class GoldenBytesSpec
{
    private const ulong DialerId = 0x1122334455667788;
    private const ulong ListenerId = 0x99AABBCCDDEEFF00;
    private const ulong DialerUid = 0xA1A2A3A4A5A6A7A8;
    private const ulong ListenerUid = 0xB1B2B3B4B5B6B7B8;
    private static readonly byte[] _someCookie = [.. Enumerable.Range(0xC0, Cookie.Size).Select(i => (byte)i)];
    private static readonly ResetToken _token = new(0xE7E6E5E4E3E2E1E0, 0xEFEEEDECEBEAE9E8);

    private static readonly Guid _stream = new([.. Enumerable.Range(0xA0, 16).Select(i => (byte)i)]);
    private static readonly Guid _content = new([.. Enumerable.Range(0xC0, 16).Select(i => (byte)i)]);
    private static readonly byte[] _hash = [.. Enumerable.Range(0x20, StreamFrame.HashLength).Select(i => (byte)i)];

    private static readonly Dictionary<string, Func<byte[]>> _writers = new()
    {
        ["frame-padding"] = () => Frames.Body((ref w) => w.TryPadding(3)),
        ["frame-ping"] = () => FirstBytes(1, (ref w) => w.TryPing()),
        ["frame-flow-stuck"] = () => FirstBytes(1, (ref w) => w.TryFlowStuck()),
        ["frame-ack"] = () => Frames.Body((ref w) => w.TryAck(250, [new AckRange(98, 100)])),
        ["frame-ack-ranges"] = () => Frames.Body((ref w) =>
            w.TryAck(0, [new AckRange(1000000, 1000009), new AckRange(999998, 999998), new AckRange(7, 9)])),
        ["frame-budget"] = () => Frames.Body((ref w) => w.TryBudget(new(Bytes: 14_000, Overflows: 3))),
        ["frame-window"] = () => Frames.Body((ref w) => w.TryWindow(LaneIds.Bulk, 16 << 20)),
        ["frame-blocked"] = () => FirstBytes(6, (ref w) => w.TryBlocked(LaneIds.FirstOrdinary, 256 << 10)),
        ["frame-path-challenge"] = () => Frames.Body((ref w) => w.TryPathChallenge(0x0102030405060708)),
        ["frame-path-response"] = () => FirstBytes(9, (ref w) => w.TryPathResponse(0x0102030405060708)),
        ["frame-stream"] = () => FirstBytes(11, (ref w) => Frames.Stream(ref w, LaneIds.Control, 70, "\u0005hello"u8)),
        ["frame-datagram"] = () => FirstBytes(5, (ref w) => Frames.Unreliable(ref w, [1, 2, 3])),
        ["frame-close"] = () => FirstBytes(2, (ref w) => w.TryClose(CloseReason.Shutdown)),
        ["packet-hello"] = () => Hello([], 0),
        ["packet-hello-cookie"] = () => Hello(_someCookie, 1),
        ["packet-retry"] = () =>
            Written(target => new RetryMessage { Uid = ListenerUid, Cookie = _someCookie }.Write(target, DialerId, 0)),
        ["packet-welcome"] = () => Written(target => Welcome(target, default)),
        ["packet-hello-fields"] = () => Hello(_someCookie, 1, hasFields: true),
        ["packet-retry-fields"] = () =>
            Written(target =>
                new RetryMessage { Uid = ListenerUid, Cookie = _someCookie, Fields = Fields }.Write(target, DialerId, 0)),
        ["packet-retry-system"] = () => Written(target =>
            new RetryMessage { Uid = ListenerUid, Cookie = _someCookie, Fields = Fields with { System = "shop"u8 } }
                .Write(target, DialerId, 0)),
        ["packet-welcome-fields"] = () => Written(target => Welcome(target, Fields)),
        ["packet-reject"] = () => Written(target => new RejectMessage
        {
            Reason = RejectReason.ClusterMismatch,
            Uid = ListenerUid,
            Text = "cluster id is 'b', not 'prod'"u8,
        }.Write(target, DialerId)),
        ["packet-reset"] = () => Written(target => new ResetMessage(_token).Write(target, ListenerId, 41)),
        ["packet-data"] = () => Frames.Data(ListenerId, 70000,
            (ref w) => Frames.Stream(ref w, LaneIds.Control, 0, "\u0005Hello"u8),
            (ref w) => w.TryPing()),
        ["packet-data-patience"] = () =>
            Frames.Data(ListenerId, 70000, (ref w) => (w.RequestedAckDelay = 8_000_000) > 0, (ref w) => w.TryPing()),
        ["packet-data-threshold"] = () =>
            Frames.Data(ListenerId, 70000, (ref w) => (w.AckThreshold = 16) > 0, (ref w) => w.TryPing()),
        ["packet-data-ack"] = () => Frames.Data(DialerId, 3,
            (ref w) => w.TryAck(12, [new AckRange(0, 5)]),
            (ref w) => w.TryWindow(LaneIds.Control, 256 << 10)),
        ["packet-handshake"] = () => Written(target =>
            new HandshakeMessage { SourceId = DialerId, Start = 300, Acknowledged = 3002, Bytes = "TLS"u8 }
                .Write(target, ListenerId)),
        ["packet-sealed"] = () => Frames.Protected(Frames.NewSeal(isDialer: true), ListenerId, 70000,
            (ref w) => Frames.Stream(ref w, LaneIds.Control, 0, "\u0005Hello"u8),
            (ref w) => w.TryPing()),
        ["stream-offer"] = new StreamFrame.Offer(
            _stream, 2, _content, StreamFrame.Offer.UnknownLength, "straße.txt", new byte[] { 0xCA, 0xFE }).Encode,
        ["stream-accept"] = new StreamFrame.Accept(_stream, 2, 70_000, 65_536, 8 << 20).Encode,
        ["stream-chunk"] = () => Chunk(70_000, "hello"u8),
        ["stream-progress"] = new StreamFrame.Progress(_stream, 70_005).Encode,
        ["stream-finish"] = new StreamFrame.Finish(_stream, 70_005, _hash).Encode,
        ["stream-completed"] = new StreamFrame.Completed(_stream).Encode,
        ["stream-refuse"] = new StreamFrame.Refuse(_stream, StreamRefusal.DiskFull, "no space").Encode,
        ["stream-cancel"] = new StreamFrame.Cancel(_stream, "stop").Encode,
        ["stream-query"] = new StreamFrame.Query(_stream, 70_005).Encode,
        ["stream-offer-again"] = new StreamFrame.OfferAgain(_stream).Encode,
    };

    private delegate int WriteInto(Span<byte> target);

    public static TheoryData<string> Names => [.. _writers.Keys];

    private static HandshakeFields Fields => new() { Version = 2, Address = "b:9000"u8 };

    [Theory]
    [MemberData(nameof(Names))]
    public void Writers_make_the_golden_bytes(string name) =>
        Assert.Equal(Convert.ToHexString(GoldenFile.Load<GoldenBytesSpec>(name).Bytes), Convert.ToHexString(_writers[name]()));

    [Theory]
    [MemberData(nameof(Names))]
    public void Readers_understand_the_golden_bytes(string name)
    {
        var golden = GoldenFile.Load<GoldenBytesSpec>(name);
        Assert.Equal(golden.Reads, Read(name, golden.Bytes));
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void Truncated_golden_bytes_are_read_differently(string name)
    {
        if (name == "frame-padding")
            return;
        var golden = GoldenFile.Load<GoldenBytesSpec>(name);
        for (var length = 0; length < golden.Bytes.Length; length++)
            Assert.NotEqual(golden.Reads, Read(name, golden.Bytes[..length]));
    }

    [Fact]
    public void Every_golden_file_has_a_writer() =>
        Assert.Equal(_writers.Keys.Order(), GoldenFile.NamesOf<GoldenBytesSpec>().Order());

    [Fact]
    public void Every_type_has_a_golden_file()
    {
        string[] types =
        [
            .. Enum.GetNames<FrameType>().Select(type => $"frame-{type}"),
            .. Enum.GetNames<PacketType>().Select(type => $"packet-{type}"),
            .. typeof(StreamFrame).GetNestedTypes().Select(type => $"stream-{type.Name}"),
        ];
        foreach (var type in types)
        {
            var name = Regex.Replace(type, "(?<=[a-z])(?=[A-Z])", "-").ToLowerInvariant();
            Assert.True(
                GoldenFile.NamesOf<GoldenBytesSpec>().Contains(name),
                $"Add Specs/Core/Wire/Golden/{name}.txt, and its writer to GoldenBytesSpec.");
        }
    }

    private static List<string> Read(string name, byte[] bytes) => name.Split('-')[0] switch
    {
        "packet" => Describe.Datagram(bytes),
        "stream" => [StreamFields.Read(bytes)?.ToString() ?? "(nothing)"],
        _ => Describe.Frames(bytes),
    };

    private static byte[] Chunk(long offset, ReadOnlySpan<byte> content)
    {
        byte[] message = [.. new byte[StreamFrame.Chunk.HeaderLength], .. content];
        StreamFrame.Chunk.WriteHeader(message, _stream, offset);
        return message;
    }

    // The padding after ack-eliciting frames is not part of the frame.
    private static byte[] FirstBytes(int length, Frames.Append frame)
    {
        var body = Frames.Body(frame);
        Assert.All(body[length..], padding => Assert.Equal(0, padding));
        return body[..length];
    }

    private static byte[] Hello(byte[] cookie, ulong attempt, bool hasFields = false) => Written(target => new HelloMessage
    {
        MinimumVersion = 1,
        MaximumVersion = 3,
        OrdinaryLanes = 4,
        Uid = DialerUid,
        Cookie = cookie,
        ClusterId = "prod"u8,
        NodeName = "node-ä"u8,
        AdvertisedAddress = "10.0.0.7:9000"u8,
        ApplicationVersion = 0xC1C2C3C4,
        Fields = hasFields ? Fields with { Series = 0xD1D2D3D4D5D6D7D8, IsOverFlow = true } : default,
    }.Write(target, DialerId, attempt));

    private static int Welcome(Span<byte> target, HandshakeFields fields) => new WelcomeMessage
    {
        Version = Math.Max(fields.Version, (byte)1),
        Fields = fields,
        OrdinaryLanes = 4,
        MaximumAckDelayMicroseconds = 1000,
        DatagramSize = 1452,
        Compression = Compression.Lz4,
        MaximumMessageSize = 64 << 20,
        InitialWindow = 256 << 10,
        ConnectionId = ListenerId,
        Uid = ListenerUid,
        ResetToken = _token,
        NodeName = "b"u8,
    }.Write(target, DialerId);

    private static byte[] Written(WriteInto write)
    {
        var buffer = new byte[1500];
        // A writer must set every byte, because the buffer may contain an earlier datagram.
        buffer.AsSpan().Fill(0xEE);
        return buffer[..write(buffer)];
    }
}
