using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Simulation.Tracing;

namespace ActorUdp.Specs.Core.Wire;

/// <summary>The tables of docs/internals/wire.md match the code, and are complete.</summary>
public class WireDocumentSpec
{
    private readonly DocumentTables _document = DocumentTables.Load();

    public static TheoryData<Type> CodedEnums =>
        [typeof(RejectReason), typeof(CloseReason), typeof(StreamRefusal), typeof(HandshakeField)];

    public static TheoryData<Type> NamedEnums => [typeof(UndeliveredReason), typeof(UnreachableReason)];

    public static TheoryData<Type> Messages =>
        [
            typeof(HelloMessage), typeof(RetryMessage), typeof(WelcomeMessage),
            typeof(RejectMessage), typeof(ResetMessage), typeof(HandshakeMessage),
        ];

    [Theory]
    [MemberData(nameof(CodedEnums))]
    public void Codes_are_listed_with_their_names(Type type) => _document.AssertRows(
        type.Name, Values(type).Select(value => $"{Convert.ToInt32(value, CultureInfo.InvariantCulture)} {value}"), 0, 1);

    [Theory]
    [MemberData(nameof(NamedEnums))]
    public void Reasons_are_listed(Type type) =>
        _document.AssertRows(type.Name, Values(type).Select(value => $"{value}"), 0);

    [Fact]
    public void Verdicts_are_contiguous_so_that_they_can_index_counters() => Assert.Equal(
        Enumerable.Range(0, Enum.GetValues<Verdict>().Length),
        Enum.GetValues<Verdict>().Select(verdict => (int)verdict));

    [Fact]
    public void Packet_types_are_listed() =>
        _document.AssertRows("packet-types", Enum.GetValues<PacketType>().Select(type => $"{(int)type} {type}"), 0, 1);

    [Fact]
    public void Frame_types_are_listed_with_their_sender_and_whether_they_are_ack_eliciting() => _document.AssertRows(
        "frame-types",
        Enum.GetValues<FrameType>().Select(type =>
            $"0x{(int)type:X2} {DatagramText.NameOf(type)} {Senders(type)} {(Frame.Elicits(type) ? "yes" : "no")}"),
        0, 1, 2, 3);

    [Fact]
    public void Channels_are_listed() => _document.AssertRows(
        "channels",
        [
            $"{LaneIds.Control} {nameof(LaneIds.Control)}",
            $"{LaneIds.Bulk} {nameof(LaneIds.Bulk)}",
            $"{LaneIds.FirstOrdinary} {nameof(LaneIds.FirstOrdinary)}",
            $"{LaneIds.Maximum} {nameof(LaneIds.Maximum)}",
        ],
        0, 1);

    [Fact]
    public void The_header_has_the_documented_layout() =>
        Assert.Equal(PacketHeader.Size, CompareLayout(typeof(PacketHeader), _document["header"]));

    [Theory]
    [MemberData(nameof(Messages))]
    public void Handshake_messages_have_the_documented_layout(Type message) => CompareLayout(message, _document[message.Name]);

    [Theory]
    [InlineData("sizes")]
    [InlineData("stream-limits")]
    public void Sizes_and_limits_match_the_code(string table)
    {
        Assert.All(_document[table], row =>
        {
            var (type, member) = (row[0].Split('.')[0], row[0].Split('.')[1]);
            var field = typeof(Verdict).Assembly.GetTypes().Single(candidate => candidate.Name == type).GetField(member);
            Assert.Equal(row[1], Convert.ToString(field!.GetRawConstantValue(), CultureInfo.InvariantCulture));
        });
    }

    [Fact]
    public void The_messages_of_streams_are_listed() => _document.AssertRows(
        "stream-messages", StreamMessages().Select(message => $"{message.Bytes[0]} {message.Fields.Name}"), 0, 1);

    [Fact]
    public void The_fields_of_streams_have_the_documented_layout()
    {
        var rows = new Queue<string[]>(_document["stream-fields"]);
        foreach (var (bytes, fields) in StreamMessages())
        {
            var position = StreamFields.Start;
            foreach (var (name, value) in fields.Values)
            {
                var row = rows.Dequeue();
                Assert.Equal([fields.Name, name], [row[0], row[3]]);
                Assert.Equal(row[1], row[1] == "…" ? "…" : $"{position}");
                // Variable fields begin with their length. "rest" is the remaining part of the message.
                var expected = row[2] == "…" ? [.. BitConverter.GetBytes((ushort)value.Length), .. value] : value;
                Assert.Equal(row[2] is "…" or "rest" ? row[2] : $"{expected.Length}", row[2]);
                Assert.Equal(expected, bytes[position..(position + expected.Length)]);
                position += expected.Length;
            }
            Assert.Equal(bytes.Length, position);
        }
        Assert.Empty(rows);
    }

    [Fact]
    public void The_memory_limits_follow_from_the_defaults()
    {
        var settings = ProtocolSettings.Default;
        var channels = Enumerable.Range(0, settings.LaneCount).ToArray();
        var bounds = new Dictionary<string, long>
        {
            ["SendQueues"] = channels.Sum(settings.SendQueueOf),
            ["OneMessageMore"] = channels.Sum(channel => (long)settings.MaximumMessageSizeOf(channel)),
            ["UnreliableSendQueue"] = settings.UnreliableSendQueue + settings.DatagramSize,
            ["SentPackets"] = (long)settings.MaximumPacketsInFlight * Unsafe.SizeOf<SentPacket>(),
            ["Windows"] = (long)channels.Length * settings.MaximumWindow,
            ["Assemblies"] = (long)channels.Length * settings.MaximumMessageSize,
            ["UnreliableReceiveQueue"] = settings.UnreliableReceiveQueue,
        };
        _document.AssertRows("memory", bounds.Select(bound => $"{bound.Key} {bound.Value}"), 0, 2);
    }

    [Fact]
    public void Every_table_is_compared()
    {
        HashSet<string> compared =
        [
            "header", "packet-types", "frame-types", "channels", "sizes", "memory",
            "stream-limits", "stream-messages", "stream-fields",
        ];
        foreach (var types in (TheoryData<Type>[])[CodedEnums, NamedEnums, Messages])
            compared.UnionWith(((IEnumerable<object[]>)types).Select(row => ((Type)row[0]).Name));
        // EnvelopeDocumentSpec and RecordDocumentSpec compare the tables about messages.
        compared.UnionWith(["EnvelopeLimits", "WireRecordKind"]);
        Assert.Equal(compared.Order(), _document.Names.Order());
    }

    /// <summary>Each …Offset constant has a row, each row has a constant, and there are no gaps between fields.</summary>
    private static int CompareLayout(Type type, List<string[]> rows)
    {
        const string Suffix = "Offset";
        var constants = type.GetFields(BindingFlags.Public | BindingFlags.Static)
            .Where(field => field.IsLiteral && field.Name.EndsWith(Suffix, StringComparison.Ordinal))
            .Select(field => $"{field.GetRawConstantValue()} {field.Name[..^Suffix.Length]}");
        Assert.Equal(constants, rows.Select(row => $"{row[0]} {row[2]}"));
        var end = 0;
        foreach (var row in rows)
        {
            Assert.Equal(end, int.Parse(row[0], CultureInfo.InvariantCulture));
            if (row[1] != "…")
                end += int.Parse(row[1], CultureInfo.InvariantCulture);
        }
        return end;
    }

    /// <summary>The golden messages of streams, ordered by type.</summary>
    private static IEnumerable<(byte[] Bytes, StreamFields Fields)> StreamMessages() =>
        from name in GoldenFile.NamesOf<WireDocumentSpec>()
        where name.StartsWith("stream-", StringComparison.Ordinal)
        let bytes = GoldenFile.Load<WireDocumentSpec>(name).Bytes
        orderby bytes[0]
        select (bytes, StreamFields.Read(bytes)!);

    private static IEnumerable<object> Values(Type type) => Enum.GetValues(type).Cast<object>();

    private static string Senders(FrameType type) =>
        (Frame.IsSentBy(type, ConnectionSide.Dialer), Frame.IsSentBy(type, ConnectionSide.Listener)) switch
        {
            (true, true) => "both",
            (true, false) => "dialer",
            (false, true) => "listener",
            _ => "neither",
        };
}
