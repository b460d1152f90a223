using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using ActorUdp.Endpoints;
using ActorUdp.Sockets;
using ActorUdp.Streams;
using Akka.Event;

namespace ActorUdp.Specs.Consensus.Transfers;

/// <summary>A node on loopback with an engine, a folder for streams, a log, and a network that can be cut.</summary>
internal sealed class TransferNode : IAsyncDisposable
{
    private readonly TempFolder _folder = new();
    private readonly TimeProvider _time;
    private readonly DiskRoom _room;
    private StreamReceiver _streams = null!;
    private volatile bool _isCut;

    /// <param name="time">The clock.</param>
    /// <param name="disk">The size of the disk for snapshots. That for streams is another one, without blocks.</param>
    /// <param name="settings">Settings of section <c>actor-udp</c>.</param>
    public TransferNode(TimeProvider time, long disk = 1L << 40, string settings = "")
    {
        _time = time;
        _room = new DiskRoom(folder => SpaceOf(folder, folder == Inbox ? disk + 1 : disk));
        System = ActorSystem.Create("node", $$"""
            akka { loglevel = WARNING, loggers = [], stdout-loglevel = OFF }
            actor-udp { hostname = "127.0.0.1", port = 0, path = udp, shutdown-flush-timeout = 50 ms }
            actor-udp { {{settings}} }
            """);
        System.EventStream.Subscribe(System.ActorOf(Props.Create(() => new LogReader(Log))), typeof(LogEvent));
        var network = new FaultyNetwork { Socket = socket => new CutSocket(socket, this) };
        UdpTransport.UseEnvironment(System, TransportEnvironment.System with { Network = network, Time = time });
        Udp = UdpTransport.Get(System);
        Open();
    }

    public ActorSystem System { get; }

    public UdpTransport Udp { get; }

    public PeerAddress Address => Udp.LocalAddress;

    public Engine Engine { get; private set; } = null!;

    /// <summary>Called for each snapshot, also after a restart.</summary>
    public Action<ReceivedSnapshot> Installing { get; set; } = _ => { };

    /// <summary>Gets the name of a transfer, and the place that the receiver's code has reached.</summary>
    public Action<string, Mischief> Passing { get; set; } = (_, _) => { };

    public ConcurrentQueue<LogEvent> Log { get; } = new();

    public string Inbox => _folder["inbox"];

    public string SnapshotFolder => _folder["snapshots"];

    /// <summary>Whether all datagrams of this node are lost.</summary>
    public bool IsCut { get => _isCut; set => _isCut = value; }

    /// <summary>The names of the incomplete streams and snapshots.</summary>
    public string[] Parts =>
    [
        .. ((string[])[Inbox, SnapshotFolder]).Where(Directory.Exists)
            .SelectMany(folder => new DirectoryInfo(folder).EnumerateFileSystemInfos("*.part"))
            .Select(part => part.Name),
    ];

    /// <summary>Ends the engine and the receiver of streams, and starts new ones with the same folders.</summary>
    public async Task RestartAsync()
    {
        await Engine.DisposeAsync();
        await _streams.DisposeAsync();
        Open();
    }

    public Task<SnapshotResult> SendAsync(
        TransferNode to, ulong shard, Func<ConsensusTransport, Snapshot, Task<SnapshotResult>> send)
    {
        Engine.Transport.Replicas.Add(shard, 2, to.Address);
        return send(Engine.Transport, new Snapshot(shard, 1, 2, 1, 1));
    }

    /// <summary>Waits for a line with an exception that has this message, and a stack.</summary>
    public Task Logs(string message) => Eventually.Holds(
        () => Log.Any(line => line.Cause?.GetBaseException() is { StackTrace.Length: > 0 } cause && cause.Message == message),
        () => $"'{message}' is not in the log: {string.Join('\n', Log)}");

    public Task HasNoParts() => Eventually.Holds(() => Parts.Length == 0, () => $"left: {string.Join(", ", Parts)}");

    public async ValueTask DisposeAsync()
    {
        await Engine.DisposeAsync();
        await System.Terminate();
        _folder.Dispose();
    }

    private DiskSpace SpaceOf(string folder, long size)
    {
        while (true)
        {
            try
            {
                // A file has two names while it is renamed.
                var files = new DirectoryInfo(folder).GetFiles("*", SearchOption.AllDirectories);
                var used = files.DistinctBy(file =>
                    (file.DirectoryName, FileName.IsPartial(file.Name) ? FileName.NameOf(file.Name) : file.Name, file.Length));
                return new DiskSpace(
                    size, size - used.Sum(file => folder == Inbox ? file.Length : IdleParts.SpaceFor(file.Length)));
            }
            catch (IOException)
            {
                // A file was removed meanwhile.
            }
        }
    }

    private void Open()
    {
        var options = new ConsensusOptions { SnapshotFolder = SnapshotFolder, Disk = new(_room), MaximumSnapshots = 256 };
        Engine = new Engine(System, options, snapshot => Installing(snapshot));
        Engine.Accepts = snapshot =>
        {
            Passing($"{snapshot.Shard}", Mischief.AcceptingBlocks);
            return true;
        };
        _streams = Udp.ReceiveStreams(new WatchedFolder(new StreamFolder(Inbox, _time, new(_room)), (name, place) =>
            Passing(name, place)));
    }

    private sealed class LogReader(ConcurrentQueue<LogEvent> lines) : UntypedActor
    {
        protected override void OnReceive(object message) => lines.Enqueue((LogEvent)message);
    }

    private sealed class CutSocket(IDatagramSocket inner, TransferNode node) : FaultySocket(inner)
    {
        public override SocketError SendBatch(ReadOnlySpan<byte> batch, int segment, SocketAddress to, out int sent)
        {
            sent = batch.Length;
            return node.IsCut ? SocketError.Success : base.SendBatch(batch, segment, to, out sent);
        }
    }
}
