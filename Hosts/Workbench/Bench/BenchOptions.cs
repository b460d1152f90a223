using System.Text.Json;
using ActorUdp.Cli.Node;
using ActorUdp.Workbench.Bench.Records;
using ActorUdp.Workbench.Lab.Topology;

namespace ActorUdp.Workbench.Bench;

/// <summary>What is measured.</summary>
internal enum BenchKind
{
    /// <summary>One-way messages.</summary>
    Throughput,

    /// <summary>Round trips.</summary>
    Latency,

    /// <summary>Round trips beside large messages (head-of-line blocking).</summary>
    Hol,

    /// <summary>Large one-way messages.</summary>
    Bulk,

    /// <summary>Many idle peers.</summary>
    Peers,

    /// <summary>TLS handshakes that fail.</summary>
    Flood,

    /// <summary>Short messages back and forth between many pairs of actors.</summary>
    PingPong,

    /// <summary>One-way messages through a shard region.</summary>
    Region,

    /// <summary>One-way messages between replicas of a consensus engine.</summary>
    Replicas,

    /// <summary>Messages between one node and many peers.</summary>
    Cluster,

    /// <summary>Akka's features between two members of a cluster.</summary>
    Features,
}

/// <summary>
/// What is measured, and how. The processes of a transport get it as JSON, with this transport as <see cref="Main"/>.
/// </summary>
internal sealed record BenchOptions
{
    private const int WindowBytes = 4 << 20;
    private const int MinimumWindow = 16;
    private const int MaximumWindow = 32_768;

    public required BenchKind Kind { get; init; }

    /// <summary>The transport that the others are compared with.</summary>
    public Subject Main { get; init; } = Subject.ActorUdp;

    public IReadOnlyList<Subject> Rivals { get; init; } = [];

    /// <summary>The version of ActorUdp that <see cref="Main"/> has, if it is a rival of this one.</summary>
    public BenchRelease? Release { get; init; }

    /// <summary>The size of a message in bytes.</summary>
    public int Size { get; init; } = 100;

    /// <summary>The size of a ping in bytes. Default: <see cref="Size"/>.</summary>
    public int PingSize
    {
        get => field == 0 ? Size : field;
        init;
    }

    /// <summary>The content of messages, as in <see cref="MessageContent.Create"/>.</summary>
    public string? Content { get; init; }

    /// <summary>
    /// The name of a <see cref="MessageFormat"/> for messages between Akka's actors. Null: byte arrays of <see cref="Size"/>, and
    /// short texts for ping-pong.
    /// </summary>
    public string? Format { get; init; }

    /// <summary>Messages to a shard region are in a <c>ShardingEnvelope</c>.</summary>
    public bool InEnvelopes { get; init; }

    /// <summary>An actor receives the messages, not a handler.</summary>
    public bool Tells { get; init; }

    /// <summary>Messages to a handler are sent and received in batches.</summary>
    public bool InBatches { get; init; }

    /// <summary>The number of runs of each transport.</summary>
    public int Runs { get; init; } = 5;

    /// <summary>The length of a run.</summary>
    public TimeSpan Time { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>How long each transport works before its first measured run.</summary>
    public TimeSpan WarmUp { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The time between pings. Zero: each ping follows the answer to the previous one.</summary>
    public TimeSpan Interval { get; init; }

    /// <summary>The dispatcher of ActorUdp's actors that ping and answer.</summary>
    public string PingDispatcher { get; init; } = UdpTransport.Dispatcher;

    /// <summary>The maximum number of messages on their way to an actor. 0: it depends on their size.</summary>
    public int Window { get; init; }

    /// <summary>With <see cref="BenchKind.PingPong"/>: the number of clients.</summary>
    public int Clients { get; init; }

    /// <summary>With <see cref="BenchKind.PingPong"/>: how many messages of each client wait for an answer.</summary>
    public int UnderWay { get; init; }

    /// <summary>With <see cref="BenchKind.PingPong"/>: messages are sent with <c>Ask</c>.</summary>
    public bool Asks { get; init; }

    /// <summary>
    /// The number of actors that get messages in turn, one way or as requests. 0: one actor counts, and each client has
    /// an actor that answers.
    /// </summary>
    public int Recipients { get; init; }

    /// <summary>Whether each of the <see cref="Recipients"/> has a parent of its own.</summary>
    public bool HaveOwnParents { get; init; }

    /// <summary>With <see cref="BenchKind.Cluster"/>: the number of peers.</summary>
    public int Peers { get; init; }

    /// <summary>The number of sharded entities that are asked in turn. 0: none.</summary>
    public int Entities { get; init; }

    /// <summary>The number of nodes that have those entities.</summary>
    public int Hosts { get; init; } = 1;

    /// <summary>The first of those nodes, for the others.</summary>
    public string? Seed { get; init; }

    /// <summary>Whether those entities answer with a list.</summary>
    public bool WantsLists { get; init; }

    /// <summary>With traces: of how many messages one way one is sampled. 0: nobody listens to traces.</summary>
    public int SampleEvery { get; init; }

    /// <summary>A HOCON file for ActorUdp.</summary>
    public string? ConfigFile { get; init; }

    /// <summary>HOCON that overrides the file.</summary>
    public string Settings { get; init; } = "";

    /// <summary>The folder with the certificate of all processes. Null: no TLS.</summary>
    public string? TlsFolder { get; init; }

    /// <summary>The folder in which the receiver stores files.</summary>
    public string? Folder { get; init; }

    /// <summary>Whether the processes run on the hosts of a lab.</summary>
    public bool IsInLab { get; init; }

    /// <summary>Large messages are numbered, and all belong to this shard. So the receiver can check their order.</summary>
    public ulong? OnlyShard { get; init; }

    /// <summary>Whether messages are those of a <see cref="Replicas.RaftLoad"/>.</summary>
    public bool IsNumbered => Kind == BenchKind.Replicas || OnlyShard is not null;

    /// <summary>The length of a run with its own warm-up, which pings have.</summary>
    public TimeSpan RunTime => Kind is BenchKind.Latency or BenchKind.Hol ? WarmUp + Time : Time;

    public string ReceiverHost => IsInLab ? LabPlan.ServerAddress : "127.0.0.1";

    public IEnumerable<Subject> Subjects => [Main, .. Rivals];

    /// <summary>Whether results are in bytes, not in messages. Such messages take the bulk channel.</summary>
    public bool CountsBytes => Kind is BenchKind.Bulk or BenchKind.Hol;

    /// <summary>
    /// The maximum number of messages that the receiver hasn't counted yet. 0: as many as the transport accepts.
    /// </summary>
    public int MaximumUncounted => Kind == BenchKind.Hol ? (Window > 0 ? Window : 4)
        : !Tells && Main is not (Subject.Akka or Subject.AkkaUdp or Subject.AkkaTcp) ? 0
        : Window > 0 ? Window
        : Math.Clamp(WindowBytes / Size, MinimumWindow, MaximumWindow);

    /// <summary>After this number of messages, the receiver tells the sender that it has counted them. 0: never.</summary>
    public int Grant => MaximumUncounted == 0 ? 0 : Math.Max(1, MaximumUncounted / 4);

    /// <summary>Creates a byte array that isn't the last message of a run.</summary>
    public byte[] CreateMessage() => [Bench.Subjects.ArrivalTally.More, .. MessageContent.Create(Content, Size).AsSpan(1)];

    public MessageFormat GetFormat() =>
        Format is null or MessageFormat.BytesName ? MessageFormat.Bytes(Size) : MessageFormat.Of(Format);

    /// <summary>Lets ActorUdp encrypt with the secret in a file.</summary>
    public BenchOptions WithSecret(string file) =>
        this with { Settings = $"actor-udp.tls.secret-file = {JsonSerializer.Serialize(file.Replace('\\', '/'))}\n{Settings}" };

    /// <summary>Returns the options of a node with ActorUdp.</summary>
    public HostOptions GetHostOptions(bool isSender) => new()
    {
        DefaultName = "bench",
        IsClient = IsInLab && isSender,
        Listen = IsInLab && isSender ? null : PeerAddress.Parse(Main == Subject.Unix
            ? $"unix:{Path.Combine(Path.GetTempPath(), $"bench-{Guid.NewGuid():N}")}"
            : $"{ReceiverHost}:0"),
        ConfigFile = ConfigFile,
        TlsFolder = Main == Subject.Plain ? null : TlsFolder,
        Settings = Settings,
    };
}
