using System.Net.WebSockets;
using System.Runtime.CompilerServices;
using ActorUdp.Configuration;
using ActorUdp.Diagnostics;
using ActorUdp.Endpoints;
using ActorUdp.Messaging;
using ActorUdp.Protocol;
using ActorUdp.Streams;

namespace ActorUdp;

/// <summary>
/// The UDP transport of an actor system. One port serves any number of peers. The section <c>actor-udp</c> of the system's
/// configuration overrides the defaults of <c>akka.hocon</c>. Thread-safe.
/// </summary>
/// <example>
/// <code>
/// UdpTransport transport = UdpTransport.Get(system);
///
/// // Other nodes can now send to the name "echo".
/// transport.Register("echo", (in ReceivedPayload message) => message.ReplyTo?.TrySend(message.Payload));
/// Console.WriteLine($"Listening at {await transport.Bound}");
/// </code>
/// </example>
public sealed class UdpTransport : IExtension
{
    /// <summary>
    /// The dispatcher that runs actors on the transport's thread. With <c>Props.WithDispatcher</c>, an actor receives and answers
    /// messages from peers without a thread switch. Such an actor must be fast and never block, because all peers wait for it.
    /// With <see cref="UdpSettings.Threads"/> above 1, it runs on the first thread, while others receive and run handlers.
    /// </summary>
    public const string Dispatcher = EndpointThreads.Dispatcher;

    private readonly TransportCore _core;
    private static readonly TimeSpan _timeToReceive = TimeSpan.FromSeconds(3);

    private readonly TaskCompletionSource<PeerAddress> _bound = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly IActorRef _recipientWatcher;
    private readonly StreamSender _streams;
    private readonly Dictionary<string, StreamReceiver> _streamReceivers = [];

    internal UdpTransport(ExtendedActorSystem system)
    {
        var remoting = (system.Provider as IRemotingProvider)?.Remoting;
        var settings = UdpSettings.CreateFromRoot(system.Settings.Config, remoting?.Defaults ?? new(), out var warnings);
        foreach (var warning in warnings)
            TransportLog.Of(system).Warning("{Problem}", warning);
        _core = new TransportCore(new NodeServices(system, remoting?.InForce(settings) ?? settings, remoting), remoting);
        Settings = _core.Services.Settings;
        if (remoting is null && _core.Services.Tls is { Node.HasMode: true } && system.Provider.DefaultAddress.HasGlobalScope)
        {
            _core.Services.Log.Warning(
                "actor-udp.tls protects only channels and streams here, and not the actors at {Address}, because "
                    + "akka.actor.provider isn't that of ActorUdp.",
                system.Provider.DefaultAddress);
        }

        // Creates the source of the traces, about which .NET asks the application's listeners.
        _ = TraceContext.HasListeners;

        // So that `actorudp ping` works with every node. An application may use the name for itself.
        _core.Recipients.Register("ping", new Recipient((in ReceivedPayload ping) => ping.ReplyTo?.TrySend(ping.Payload)));
        if (Settings.Compression != _core.Services.Compression)
        {
            TransportLog.Of(system).Warning(
                "actor-udp.compression = {Compression} has no effect on connections with TLS. Read {Help}, then set "
                    + "actor-udp.tls.allow-compression = on, or actor-udp.compression = off.",
                Settings.Compression, Manual.At("docs/reference/tls.md#compression"));
        }
        _recipientWatcher = system.SystemActorOf(RecipientWatcher.Props(_core.Recipients), "actor-udp-recipients");
        _streams = new StreamSender(_core.Services, _core.Recipients, _core.Outbound);
        RefuseStreams();
        if (system.Settings.Setup.Get<EarlyMessages>() is { HasValue: true } early)
            early.Value.RegisterWith(_core.Recipients);
        remoting?.Attach(_core);
        try
        {
            _core.Ports.Open();
        }
        catch (BindException e)
        {
            TransportLog.Of(system).Error(e.Message);
            _core.Services.BeginShutdown();
            _bound.SetException(e);
            _ = _bound.Task.Exception;
            system.RegisterOnTermination(_core.Dispose);
            return;
        }
        Start(system);
    }

    /// <summary>
    /// Completes with the address that this node advertises once the socket is bound. Fails with <see cref="BindException"/>,
    /// which contains the address and the cause.
    /// </summary>
    public Task<PeerAddress> Bound => _bound.Task;

    /// <summary>The address that this node advertises to its peers.</summary>
    /// <exception cref="BindException">The listener could not be bound.</exception>
    public PeerAddress LocalAddress => _bound.Task.GetAwaiter().GetResult();

    /// <summary>The name of this node in the logs and events of its peers.</summary>
    public string NodeName => _core.Services.NodeName;

    /// <summary>The incarnation UID of this node. Each start chooses a new random number.</summary>
    public ulong Uid => _core.Services.Uid;

    /// <summary>The settings in force.</summary>
    public UdpSettings Settings { get; }

    /// <summary>Totals since the start.</summary>
    public TransportCounters Counters => _core.Services.Counters;

    /// <summary>
    /// Configures each WebSocket to a gateway, such as <c>wss://shop.example/cluster</c>, before it connects: request headers,
    /// proxy, certificates. Null: the defaults of .NET, which use the proxy of the environment or of the system. Set it before
    /// the first message to a gateway.
    /// </summary>
    /// <remarks>
    /// It is called on a thread of the thread pool, again for each new connection, so that it can get a new token. If it throws
    /// an exception, the attempt has failed.
    /// </remarks>
    public Func<PeerAddress, ClientWebSocketOptions, CancellationToken, ValueTask>? ConfigureWebSocket
    {
        get => _core.WebSockets.Configure;
        set => _core.WebSockets.Configure = value;
    }

    /// <summary>The internals, for the TestKit and for specs.</summary>
    internal TransportCore Core => _core;

    internal StreamSender Streams => _streams;

    /// <summary>Returns the transport of an actor system. The first call starts it.</summary>
    /// <param name="system">The actor system.</param>
    /// <exception cref="ConfigurationException">
    /// A setting is invalid. The message contains its key, its value and what is allowed.
    /// </exception>
    public static UdpTransport Get(ActorSystem system) => system.WithExtension<UdpTransport, UdpTransportProvider>();

    /// <summary>
    /// Registers an actor under a name that other nodes can send to. The actor receives each message as a
    /// <see cref="PeerMessage"/>. The new recipient replaces an earlier one with the same name. The registration ends when the
    /// actor stops.
    /// </summary>
    /// <param name="name">1 to 255 bytes of UTF-8.</param>
    /// <param name="recipient">A local actor.</param>
    /// <exception cref="ArgumentException">The name is empty or too long.</exception>
    public void Register(string name, IActorRef recipient)
    {
        ArgumentNullException.ThrowIfNull(recipient);
        _core.Recipients.Register(name, new Recipient(recipient));
        _recipientWatcher.Tell(new RecipientWatcher.Registered(recipient), ActorRefs.NoSender);
    }

    /// <summary>
    /// Registers a handler under a name that other nodes can send to. The handler reads each payload in the receive buffer,
    /// without any allocation. It replaces an earlier handler or actor with the same name. The registration ends with <see
    /// cref="Unregister"/>.
    /// </summary>
    /// <remarks>
    /// <para>
    /// The transport calls the handler for one message of a connection at a time, in the order of each channel. Calls for
    /// different peers may run on different threads. Most run on the transport's thread, so all peers wait for the handler. It
    /// must be fast and never block. It must not keep the payload.
    /// </para>
    /// <para>
    /// If the handler throws an exception, only that message is dropped. <see cref="MessageDropped"/> is then published with
    /// reason <see cref="MessageDropReason.HandlerFailed"/>.
    /// </para>
    /// <para>
    /// Replacing or removing the handler doesn't interrupt a running call.
    /// </para>
    /// </remarks>
    /// <param name="name">1 to 255 bytes of UTF-8.</param>
    /// <param name="handler">The handler, which is called for each message.</param>
    /// <exception cref="ArgumentException">The name is empty or too long.</exception>
    public void Register(string name, PayloadHandler handler)
    {
        ArgumentNullException.ThrowIfNull(handler);
        _core.Recipients.Register(name, new Recipient(handler));
    }

    /// <summary>
    /// Registers a handler that gets the messages which have arrived together as one batch: <c>foreach (ReceivedPayload message
    /// in batch)</c>. That is faster for many small messages. Otherwise like <see cref="Register(string, PayloadHandler)"/>.
    /// </summary>
    /// <remarks>
    /// The next batch begins after the message that the loop has reached last. If the handler throws an exception, only that
    /// message is dropped. Each call handles at least the first message.
    /// </remarks>
    /// <param name="name">1 to 255 bytes of UTF-8.</param>
    /// <param name="handler">The handler, which is called for each batch.</param>
    /// <exception cref="ArgumentException">The name is empty or too long.</exception>
    [OverloadResolutionPriority(-1)]
    public void Register(string name, PayloadBatchHandler handler)
    {
        ArgumentNullException.ThrowIfNull(handler);
        _core.Recipients.Register(name, new Recipient(handler));
    }

    /// <summary>Removes the actor or handler registered under a name.</summary>
    /// <returns>False if the name was not registered.</returns>
    public bool Unregister(string name) => _core.Recipients.Unregister(name);

    /// <summary>Opens a channel to a named recipient at another node, and starts to connect.</summary>
    /// <param name="address">
    /// <c>host:port</c>, <c>[ipv6]:port</c>, or another form that <see cref="PeerAddress.Parse"/> allows.
    /// </param>
    /// <param name="kind">The kind of channel.</param>
    /// <param name="recipient">The recipient's name at the peer.</param>
    /// <param name="replyTo">The name of a recipient registered at this node that gets the replies, or null for none.</param>
    /// <exception cref="FormatException">The address is invalid.</exception>
    /// <exception cref="ArgumentException">A name is empty or too long.</exception>
    public PeerChannel Open(string address, ChannelKind kind, string recipient, string? replyTo = null) =>
        Open(PeerAddress.Parse(address), kind, recipient, replyTo);

    /// <summary>Opens a channel to a named recipient at another node, and starts to connect.</summary>
    /// <param name="address">The peer.</param>
    /// <param name="kind">The kind of channel.</param>
    /// <param name="recipient">The recipient's name at the peer.</param>
    /// <param name="replyTo">The name of a recipient registered at this node that gets the replies, or null for none.</param>
    /// <exception cref="ArgumentException">A name is empty or too long.</exception>
    public PeerChannel Open(PeerAddress address, ChannelKind kind, string recipient, string? replyTo = null)
    {
        var channel = new PeerChannel(_core.Services, _core.Outbound, address, kind, recipient, replyTo) { IsTraced = true };
        _core.Outbound.Dial(address);
        return channel;
    }

    /// <summary>
    /// Sends a file of any size, and waits until the peer has stored it durably. If a process ends before that, a later call with
    /// the unchanged file continues where this one ended.
    /// </summary>
    /// <param name="peer">The peer. It must receive streams, see <see cref="ReceiveStreams"/>.</param>
    /// <param name="name">The name for the content at the peer: 1 to 1,024 bytes of UTF-8.</param>
    /// <param name="file">The file.</param>
    /// <param name="options">The options.</param>
    /// <param name="cancellationToken">Cancels the stream at both ends.</param>
    /// <returns>How it ended.</returns>
    /// <exception cref="ArgumentException">The name or an option is invalid.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public Task<StreamResult> SendStreamAsync(
        PeerAddress peer, string name, FileInfo file, StreamOptions? options = null,
        CancellationToken cancellationToken = default) =>
        _streams.SendAsync(peer, name, () => new FileContent(file.FullName), options, cancellationToken);

    /// <summary>
    /// Sends the rest of a .NET stream, and waits until the peer has stored it durably. If the peer loses bytes that it had
    /// stored, only a seekable stream can continue.
    /// </summary>
    /// <param name="peer">The peer. It must receive streams, see <see cref="ReceiveStreams"/>.</param>
    /// <param name="name">The name for the content at the peer: 1 to 1,024 bytes of UTF-8.</param>
    /// <param name="content">The content. The caller disposes it after the task has completed.</param>
    /// <param name="options">The options.</param>
    /// <param name="cancellationToken">Cancels the stream at both ends.</param>
    /// <returns>How it ended.</returns>
    /// <exception cref="ArgumentException">The name or an option is invalid.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public Task<StreamResult> SendStreamAsync(
        PeerAddress peer, string name, Stream content, StreamOptions? options = null,
        CancellationToken cancellationToken = default) =>
        _streams.SendAsync(peer, name, () => new ReaderContent(content), options, cancellationToken);

    /// <summary>Sends a sequence of blocks as one content, and waits until the peer has stored it durably.</summary>
    /// <param name="peer">The peer. It must receive streams, see <see cref="ReceiveStreams"/>.</param>
    /// <param name="name">The name for the content at the peer: 1 to 1,024 bytes of UTF-8.</param>
    /// <param name="content">The blocks, of any length. Each must stay unchanged until the next one is requested.</param>
    /// <param name="options">The options.</param>
    /// <param name="cancellationToken">Cancels the stream at both ends.</param>
    /// <returns>How it ended.</returns>
    /// <exception cref="ArgumentException">The name or an option is invalid.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public Task<StreamResult> SendStreamAsync(
        PeerAddress peer,
        string name,
        IAsyncEnumerable<ReadOnlyMemory<byte>> content,
        StreamOptions? options = null,
        CancellationToken cancellationToken = default) =>
        _streams.SendAsync(peer, name, () => new SequenceContent(content), options, cancellationToken);

    /// <summary>
    /// Receives the streams that other nodes send to a name. Replaces an earlier receiver for the name, and continues its
    /// streams.
    /// </summary>
    /// <param name="store">Where they are stored, for example a <see cref="StreamFolder"/>.</param>
    /// <param name="name">The name, as in <see cref="StreamOptions.Recipient"/>: 1 to 255 bytes of UTF-8.</param>
    /// <exception cref="ArgumentException">The name is empty or too long.</exception>
    public StreamReceiver ReceiveStreams(StreamStore store, string name = StreamReceiver.DefaultName)
    {
        ArgumentNullException.ThrowIfNull(store);
        store = store.On(_core.Services.Environment.Disk, _core.Services.Environment.Time);
        lock (_streamReceivers)
        {
            var replaced = _streamReceivers.TryGetValue(name, out var earlier)
                ? earlier.DisposeAsync().AsTask()
                : Task.CompletedTask;
            var receiver = new StreamReceiver(_core.Services, store, name, replaced);
            Register(name, receiver.OnMessage);
            if (_streamReceivers.Count == 0)
            {
                // The next start of the program may use the same files at once. The phase has a timeout, so a store that hangs
                // doesn't prevent the end.
                CoordinatedShutdown.Get(_core.Services.System)
                    .AddTask(CoordinatedShutdown.PhaseBeforeActorSystemTerminate, "actor-udp-streams", EndStreamsAsync);
            }
            _streamReceivers[name] = receiver;
            return receiver;
        }
    }

    /// <summary>Waits until the connection to a peer is established.</summary>
    /// <param name="address">
    /// <c>host:port</c>, <c>[ipv6]:port</c>, or another form that <see cref="PeerAddress.Parse"/> allows.
    /// </param>
    /// <param name="cancellationToken">Cancels the wait. The transport continues to connect.</param>
    /// <exception cref="PeerUnavailableException">The peer is unavailable. The transport continues to connect.</exception>
    public Task ConnectAsync(string address, CancellationToken cancellationToken = default) =>
        ConnectAsync(PeerAddress.Parse(address), cancellationToken);

    /// <summary>Waits until the connection to a peer is established.</summary>
    /// <param name="address">The peer.</param>
    /// <param name="cancellationToken">Cancels the wait. The transport continues to connect.</param>
    /// <exception cref="PeerUnavailableException">The peer is unavailable. The transport continues to connect.</exception>
    public Task ConnectAsync(PeerAddress address, CancellationToken cancellationToken = default) =>
        _core.Outbound.Dial(address).Waits.WhenConnected().WaitAsync(cancellationToken);

    /// <summary>Waits until a peer has acknowledged all accepted messages.</summary>
    /// <param name="address">The peer.</param>
    /// <param name="cancellationToken">Cancels the wait. The messages are still sent.</param>
    /// <returns>False if messages were given up.</returns>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public Task<bool> FlushAsync(PeerAddress address, CancellationToken cancellationToken = default) =>
        _core.Outbound.Find(address)?.Waits.WhenDrained().WaitAsync(cancellationToken) ?? Task.FromResult(true);

    /// <summary>Waits until a peer has acknowledged all accepted messages, for a limited time on the node's clock.</summary>
    /// <param name="address">The peer.</param>
    /// <param name="timeout">The longest wait.</param>
    /// <returns>False after the timeout, or if messages were given up.</returns>
    public async Task<bool> FlushAsync(PeerAddress address, TimeSpan timeout)
    {
        try
        {
            var limit = Durations.ForTimer(timeout);
            return await FlushAsync(address).WaitAsync(limit, _core.Services.Environment.Time).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            return false;
        }
    }

    /// <summary>Sends all accepted messages, closes the connection and removes the peer. A later send connects again.</summary>
    /// <param name="address">The peer.</param>
    /// <returns>A task that completes when the peer is removed, after <c>shutdown-flush-timeout</c> at the latest.</returns>
    public Task DisconnectAsync(PeerAddress address) =>
        _core.Outbound.Find(address)?.Close(CloseReason.Requested) ?? Task.CompletedTask;

    /// <summary>The peers that this node sends to.</summary>
    public IReadOnlyList<PeerStatus> Peers() =>
        [.. _core.Outbound.Where(p => !p.IsResting).Select(p =>
            new PeerStatus(p.Name, p.Connection.State, p.Connection.RemoteUid, p.Connection.Stats) { UsesTcp = p.UsesTcp })];

    /// <summary>
    /// Replaces the clock, network and random numbers of an actor system's transport. Call it before <see cref="Get"/>.
    /// </summary>
    /// <exception cref="InvalidOperationException">The transport of the system is already running.</exception>
    internal static void UseEnvironment(ActorSystem system, TransportEnvironment environment)
    {
        if (system.HasExtension<UdpTransport>())
        {
            throw new InvalidOperationException(
                $"Can't attach an environment to {system.Name}: its transport is already running. "
                    + "Attach it before UdpTransport.Get.");
        }
        TransportEnvironment.Attach(system, environment);
    }

    private async Task<Done> EndStreamsAsync()
    {
        StreamReceiver[] receivers;
        lock (_streamReceivers)
            receivers = [.. _streamReceivers.Values];
        await Task.WhenAll(receivers.Select(receiver => receiver.DisposeAsync().AsTask())).ConfigureAwait(false);
        return Done.Instance;
    }

    /// <summary>
    /// Refuses streams unless the program receives them. It needs a moment after the start to call <see cref="ReceiveStreams"/>,
    /// in which senders that continue a stream must not be refused. They ask again.
    /// </summary>
    private void RefuseStreams()
    {
        var receiver = new StreamReceiver(_core.Services, new RefusingStore(), StreamReceiver.DefaultName, Task.CompletedTask);
        var refusesAt = _core.Services.Clock.Now.Plus(MonotonicNanos.ToNanos(_timeToReceive));
        _core.Recipients.Register(StreamReceiver.DefaultName, new((in ReceivedPayload message) =>
        {
            if (_core.Services.Clock.Now >= refusesAt)
                receiver.OnMessage(message);
        }));
    }

    private void Start(ExtendedActorSystem system)
    {
        _core.Start();
        if (_core.Services.Remoting is null)
        {
            ShutdownTask.Register(_core.Services, _core.Supervisor);

            // Releases sockets and threads even if the system ends without coordinated shutdown.
            system.RegisterOnTermination(_core.Dispose);
        }
        _bound.SetResult(_core.Identity.Address);
        _core.Services.Publish(new ListenerBound(_core.Identity.Address));
    }
}

/// <summary>Creates the <see cref="UdpTransport"/> of an actor system.</summary>
public sealed class UdpTransportProvider : ExtensionIdProvider<UdpTransport>
{
    /// <inheritdoc/>
    public override UdpTransport CreateExtension(ExtendedActorSystem system) => new(system);
}
