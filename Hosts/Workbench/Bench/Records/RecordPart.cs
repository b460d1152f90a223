using ActorUdp.Workbench.Bench.Remote;

namespace ActorUdp.Workbench.Bench.Records;

/// <summary>A part of the comparison of records.</summary>
/// <param name="Name">The name on the command line and in results.</param>
/// <param name="Title">The title of its table.</param>
/// <param name="Options">What is measured.</param>
internal sealed record RecordPart(string Name, string Title, Func<BenchOptions, BenchOptions> Options)
{
    private const int Clients = 30;
    private const int UnderWay = 50;
    private const int Callers = 200;
    private const int Actors = 1_000;

    public static RecordPart OneWay { get; } =
        new("one-way", "one way, messages/s", o => o with { Kind = BenchKind.Throughput, Tells = true });

    public static RecordPart Region { get; } =
        new("region", "one way through a shard region, messages/s", o => o with { Kind = BenchKind.Region, Tells = true });

    public static RecordPart AskRecord { get; } = new(
        "ask-record", $"Ask with the record, {Clients} clients with {UnderWay} requests each, requests/s",
        o => o with { Kind = BenchKind.PingPong, Clients = Clients, UnderWay = UnderWay, Asks = true });

    public static RecordPart AskText { get; } = new(
        "ask", $"Ask with a text of 100 characters, {Clients} clients with {UnderWay} requests each, requests/s",
        o => AskRecord.Options(o) with { Size = 100 })
    { Format = MessageFormat.Text };

    /// <summary>The parts in which Proto.Actor is a rival.</summary>
    public static IReadOnlyList<RecordPart> WithProtobuf { get; } =
    [
        Protobuf("callers", $"Protobuf: {Callers} callers ask {Actors:#,0} actors, requests/s", Actors, Callers),
        Protobuf("sequential", "Protobuf: one request after the other, requests/s", recipients: 1, callers: 1),
        Protobuf("to-one", "Protobuf: one way to one actor, messages/s", recipients: 1),
        Protobuf("to-many", $"Protobuf: one way to {Actors:#,0} actors, messages/s", Actors),
    ];

    /// <summary>The parts in which a proxy asks sharded entities, and Orleans' client asks grains.</summary>
    public static IReadOnlyList<RecordPart> WithEntities { get; } =
    [
        Sharded("entities", $"{Callers} callers ask {Actors:#,0} entities", Actors, Callers),
        Sharded("many-entities", $"{Callers} callers ask {100 * Actors:#,0} entities", 100 * Actors, Callers),
        Sharded("one-caller", "one request after the other", Actors, callers: 1),
        Sharded("lists", $"20 callers get lists of {Shop.Catalog.Length} records", Actors, callers: 20, wantsLists: true),
    ];

    public static IReadOnlyList<RecordPart> WithArrays { get; } =
    [
        Bytes("1kb", "1 KB", 1_000),
        Bytes("10kb", "10 KB", 10_000),
        Bytes("50kb", "50 KB", 50_000),
        Bytes("1mb", "1 MB", 1_000_000),
        Bytes("small-buffer", "50 KB with a receive buffer of 208 KiB", 50_000, "actor-udp.socket-receive-buffer = 208 KiB\n"),
        WithoutMtu(Bytes("tcp", "50 KB with `path = tcp`", 50_000, "actor-udp.path = tcp\n")),
        Bytes("no-batches", "50 KB without Linux's batches, so that the transfer changes to TCP", 50_000,
            "actor-udp.batch-io = off\n"),
    ];

    /// <summary>ActorUdp has a secret, and DotNetty has TLS.</summary>
    public static RecordPart WithSecret { get; } = new("secret", "Ask with the record, encrypted, requests/s", AskRecord.Options);

    public static IReadOnlyList<RecordPart> All { get; } =
    [
        OneWay,
        Region,
        new("envelope", "the same with ShardingEnvelope, messages/s", o =>
            o with { Kind = BenchKind.Region, Tells = true, InEnvelopes = true }),
        new("ping-pong", $"there and back, {Clients} clients with {UnderWay} requests each, requests/s",
            o => o with { Kind = BenchKind.PingPong, Clients = Clients, UnderWay = UnderWay }),
        AskRecord,
        AskText,
        .. WithEntities,
        new("entity-tells", $"Sharding: {100 * Actors:#,0} entities answer one actor, {Callers} at a time, requests/s",
            o => WithEntities[1].Options(o) with { Tells = true }),
        new("busy-actors", $"one way to {10 * Actors:#,0} actors under their own parents, messages/s",
            o => OneWay.Options(o) with { Recipients = 10 * Actors, HaveOwnParents = true }),
        .. WithProtobuf,
        .. WithArrays,
        WithSecret,
    ];

    /// <summary>The title without its unit.</summary>
    public string Subject => Title[..Title.LastIndexOf(',')];

    /// <summary>The format of the messages if it isn't the record.</summary>
    public MessageFormat? Format { get; private init; }

    private static RecordPart Bytes(string name, string title, int size, string settings = "") => new(
        name,
        $"one way, arrays of {title}, messages/s",
        o => OneWay.Options(o) with { Size = size, Settings = settings + o.Settings })
    { Format = MessageFormat.Bytes(size) };

    // A real network's MTU doesn't limit the datagrams inside TCP.
    private static RecordPart WithoutMtu(RecordPart part) => part with
    {
        Options = o => part.Options(o with { Settings = o.Settings.Replace(RemoteBench.Ethernet, "", StringComparison.Ordinal) }),
    };

    private static RecordPart Sharded(string name, string title, int entities, int callers, bool wantsLists = false) => new(
        name, $"Sharding: {title}, requests/s",
        o => o with { Kind = BenchKind.PingPong, Entities = entities, Clients = callers, UnderWay = 1, WantsLists = wantsLists });

    private static RecordPart Protobuf(string name, string title, int recipients, int callers = 0) => new(name, title, o => o with
    {
        Kind = callers == 0 ? BenchKind.Throughput : BenchKind.PingPong,
        Size = ProtobufMessages.Length,
        Recipients = recipients,
        Clients = callers,
        UnderWay = 1,
        Tells = true,
        Asks = true,
    })
    { Format = MessageFormat.Protobuf };
}
