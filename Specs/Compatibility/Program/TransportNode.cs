using System.Threading.Channels;
using ActorUdp.Configuration;
using ActorUdp.Security;
using Akka.Actor;

namespace ActorUdp.Compatibility;

/// <summary>A node without Akka.Remote. It receives messages, streams and snapshots, and sends them to others.</summary>
internal sealed class TransportNode : INode
{
    private readonly NodeOptions _options;
    private readonly ActorSystem _system;
    private readonly Consensus _consensus;
    private readonly Channel<PeerEvent> _events = Channel.CreateUnbounded<PeerEvent>();
    private Gateway? _gateway;

    private TransportNode(NodeOptions options, ActorSystem system)
    {
        _options = options;
        _system = system;
        Udp = UdpTransport.Get(system);
        Channels.Serve(system);
        Streams.Serve(Udp, Path.Combine(options.Folder, "inbox"));
        _consensus = new Consensus(system, Path.Combine(options.Folder, "snapshots"));
        system.EventStream.Subscribe(system.ActorOf(Props.Create(() => new Listener(_events.Writer))), typeof(PeerEvent));
    }

    public UdpTransport Udp { get; }

    public string Address => _gateway?.Address ?? Udp.LocalAddress.ToString();

    public static async Task<TransportNode> StartAsync(NodeOptions options)
    {
        var settings = new UdpSettings
        {
            Hostname = "127.0.0.1",
            Port = options.Port,
            ClusterId = "orders-production",
            ApplicationVersion = 3,
            ResetSecret = options.Secret,
            Path = options.UsesTcp ? PathKind.Tcp : PathKind.Udp,
            Compression = options.Compresses ? Compression.Lz4 : Compression.Off,
            TlsAllowCompression = options.Compresses,
            TlsEnabled = options.Tls is not null,
            StreamRateLimit = options.StreamRateLimit,
            TlsSecretFile = options.SecretFile,

            // For busy machines.
            HandshakeTimeout = TimeSpan.FromSeconds(30),
            UnreachableTimeout = TimeSpan.FromMinutes(1),
            GiveUpTimeout = TimeSpan.FromMinutes(2),
            IdleTimeout = TimeSpan.FromMinutes(5),
        };
        var setup = BootstrapSetup.Create().WithConfig(settings.ToConfig()).And(new TlsSetup(options.Tls ?? new TlsOptions()));
        var system = ActorSystem.Create("orders", setup);
        await UdpTransport.Get(system).Bound;
        var node = new TransportNode(options, system);
        node._gateway = options.HasGateway ? await Gateway.StartAsync(system) : null;
        return node;
    }

    public Task UseAsync(string topic, string peer)
    {
        var address = PeerAddress.Parse(peer);
        return topic switch
        {
            "channels" => Channels.UseAsync(Udp, address, _options.Traces),
            "streams" => Streams.UseAsync(Udp, address, _options.Folder),
            "replicas" => _consensus.UseAsync(address, _options.Folder),
            _ => throw new ArgumentException($"unknown topic '{topic}'"),
        };
    }

    /// <summary>Begins to send content whose receiver or sender will be replaced.</summary>
    public Transfer Send(string kind, string peer)
    {
        var address = PeerAddress.Parse(peer);
        var transfer = new Transfer();
        var path = Path.Combine(_options.Folder, "film");
        if (!File.Exists(path))
            File.WriteAllBytes(path, Transfer.Content);
        transfer.Begin(kind switch
        {
            "blocks" => StreamAsync(Udp.SendStreamAsync(address, "film", transfer.Blocks(), transfer.Options)),
            "a file" => StreamAsync(Udp.SendStreamAsync(address, "film", new FileInfo(path), transfer.Options)),
            "a snapshot of blocks" => _consensus.SendAsync(address, transfer.Blocks(), transfer.Options.Progress!),
            "a snapshot of files" => _consensus.SendAsync(address, [new FileInfo(path)], transfer.Options.Progress!),
            _ => throw new ArgumentException($"unknown kind '{kind}'"),
        });
        return transfer;

        static async Task<string> StreamAsync(Task<StreamResult> stream) =>
            $"{(await stream).Status} {(await stream).Text}".TrimEnd();
    }

    public Task CheckInboxAsync() => Streams.CheckInboxAsync(Path.Combine(_options.Folder, "inbox"));

    /// <summary>Connects to a peer. Returns when a message has arrived.</summary>
    public async Task GreetAsync(string peer)
    {
        using var replies = new Inbox(Udp);
        Udp.Open(peer, ChannelKind.Ordinary, "greeter", replies.Name).TrySend([]);
        await replies.NextAsync("a reply");
    }

    /// <summary>Waits until the peer tells that it has restarted.</summary>
    public async Task WaitForRestartAsync()
    {
        PeerEvent happened;
        do
        {
            happened = await _events.Reader.ReadAsync().AsTask().Arrives("the reset of a restarted peer");
            Expect.That(happened is not PeerUnreachable, $"the reset of a restarted peer wasn't accepted: {happened}");
        }
        while (happened is not PeerRestarted);
    }

    public async Task StopAsync()
    {
        await CoordinatedShutdown.Get(_system).Run(CoordinatedShutdown.ActorSystemTerminateReason.Instance);
        await (_gateway?.StopAsync() ?? Task.CompletedTask);
    }

    private sealed class Listener : ReceiveActor
    {
        public Listener(ChannelWriter<PeerEvent> events) => Receive<PeerEvent>(happened => events.TryWrite(happened));
    }
}
