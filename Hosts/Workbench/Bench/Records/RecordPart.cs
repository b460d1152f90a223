namespace ActorUdp.Workbench.Bench.Records;

/// <summary>A part of the comparison of records.</summary>
/// <param name="Name">The name on the command line and in results.</param>
/// <param name="Title">The title of its table.</param>
/// <param name="Options">What is measured.</param>
internal sealed record RecordPart(string Name, string Title, Func<BenchOptions, BenchOptions> Options)
{
    private const int Clients = 30;
    private const int UnderWay = 50;

    public static RecordPart OneWay { get; } = new("one-way", "one way, messages/s", o => o with { Kind = BenchKind.Throughput, Tells = true });

    public static RecordPart Region { get; } =
        new("region", "one way through a shard region, messages/s", o => o with { Kind = BenchKind.Region, Tells = true });

    public static RecordPart AskRecord { get; } = new(
        "ask-record", $"Ask with the record, {Clients} clients with {UnderWay} requests each, requests/s",
        o => o with { Kind = BenchKind.PingPong, Clients = Clients, UnderWay = UnderWay, Asks = true });

    public static RecordPart AskText { get; } = new(
        "ask", $"Ask with a text of 100 characters, {Clients} clients with {UnderWay} requests each, requests/s",
        o => AskRecord.Options(o) with { Size = 100 })
    { Format = MessageFormat.Text };

    public static IReadOnlyList<RecordPart> All { get; } =
    [
        OneWay,
        Region,
        new("envelope", "the same with ShardingEnvelope, messages/s", o => o with { Kind = BenchKind.Region, Tells = true, InEnvelopes = true }),
        new("ping-pong", $"there and back, {Clients} clients with {UnderWay} requests each, requests/s",
            o => o with { Kind = BenchKind.PingPong, Clients = Clients, UnderWay = UnderWay }),
        AskRecord,
        AskText,
    ];

    /// <summary>The format of the messages if it isn't the record.</summary>
    public MessageFormat? Format { get; private init; }
}
