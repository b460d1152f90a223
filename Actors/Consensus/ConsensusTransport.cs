using System.Text;
using ActorUdp.Diagnostics;
using ActorUdp.Endpoints;
using ActorUdp.Messaging;

namespace ActorUdp.Consensus;

/// <summary>
/// Carries the messages between the replicas of a consensus engine, such as Raft. It uses the <see cref="UdpTransport"/> of an
/// actor system. Thread-safe.
/// </summary>
/// <remarks>
/// All calls follow one convention. What the network, a peer or a disk causes is a result. A call that waits takes a token, and
/// throws <see cref="OperationCanceledException"/> if that is cancelled. An invalid argument causes an
/// <see cref="ArgumentException"/>.
/// </remarks>
/// <example>
/// <code>
/// await using var transport = new ConsensusTransport(system, engine);
/// transport.Replicas.Add(shard: 7, replica: 2, new PeerAddress("10.0.0.8", 9000));
/// if (await transport.WaitUntilReachableAsync(shard: 7, replica: 2, cancellationToken))
///     transport.Send(new MessageHeader(Shard: 7, From: 1, To: 2, TrafficClass.Heartbeat), "term 5"u8);
/// </code>
/// </example>
public sealed class ConsensusTransport : IAsyncDisposable
{
    private static int _created;

    private readonly TransportCore _core;
    private readonly ConsensusOptions _options;
    private readonly ConsensusCounters _counters;
    private readonly SnapshotSends _snapshots;

    // Null if the engine exists before the transport.
    private readonly EarlyMessages? _early;

    // Null until Start.
    private IConsensusHandler? _handler;
    private IActorRef? _watcher;
    private StreamReceiver? _receiver;

    private volatile bool _isDisposed;
    private bool _hasWarned;

    /// <summary>Creates the transport, and starts that of the actor system if necessary.</summary>
    /// <param name="system">The actor system.</param>
    /// <param name="handler">The engine. It may be called before this constructor returns.</param>
    /// <param name="options">The options; null for the defaults.</param>
    /// <exception cref="BindException">The UDP port can't be bound.</exception>
    /// <exception cref="ArgumentException">An option has a value that is not allowed.</exception>
    public ConsensusTransport(ActorSystem system, IConsensusHandler handler, ConsensusOptions? options = null)
        : this(system, options ?? new(), early: null) => Start(handler);

    /// <summary>
    /// For an engine that needs the transport in its constructor. Until <see cref="Start"/>, its messages wait in
    /// <paramref name="early"/>, which must be a setup of the actor system.
    /// </summary>
    internal ConsensusTransport(ActorSystem system, ConsensusOptions options, EarlyMessages? early)
    {
        ArgumentNullException.ThrowIfNull(system);
        options.Validate();
        _options = options;
        _early = early;
        Udp = UdpTransport.Get(system);
        _ = Udp.LocalAddress; // throws if the port can't be bound
        _core = Udp.Core;
        if (early is null && _core.Recipients.Find(Encoding.UTF8.GetBytes(_options.Name)) is not null)
        {
            throw new ArgumentException(
                $"{nameof(ConsensusOptions)}.{nameof(ConsensusOptions.Name)} is '{_options.Name}', "
                    + "which this actor system already uses; dispose the earlier transport first, or choose another name.",
                nameof(options));
        }
        Replicas = new ReplicaRegistry(_core, _options);
        _snapshots = new SnapshotSends(Udp, Replicas, _options);
        _counters = Udp.Counters.Consensus;
        _counters.Refusals.Name(Enum.GetNames<MessageResult>().Except([nameof(MessageResult.Accepted)]));
        _core.Services.Replicas.Add(Replicas.Missing);
    }

    /// <summary>The transport of the actor system.</summary>
    public UdpTransport Udp { get; }

    /// <summary>
    /// The address that this node advertises to its peers. With <c>hostname = "0.0.0.0"</c> or <c>"::"</c>, it only works on this
    /// machine, and the log says so. Set <c>actor-udp.public-hostname</c> then.
    /// </summary>
    public PeerAddress LocalAddress
    {
        get
        {
            var address = Udp.LocalAddress;
            if (AdvertisedAddress.IsAny(address) && !Interlocked.Exchange(ref _hasWarned, true))
            {
                TransportLog.Of(_core.Services.System).Error(
                    "The address of this node is {Address}, which other machines can't use. Set actor-udp.public-hostname "
                        + "to an address or a name of this machine.", address);
            }
            return address;
        }
    }

    /// <summary>The addresses of the replicas.</summary>
    public ReplicaRegistry Replicas { get; }

    /// <summary>Queues a copy of a message. Never blocks.</summary>
    /// <param name="header">Where the message comes from and goes to.</param>
    /// <param name="payload">The message.</param>
    /// <returns>Whether the message was accepted, and if not, why.</returns>
    public MessageResult Send(in MessageHeader header, ReadOnlySpan<byte> payload) => Send(header, new CopiedContent(payload));

    /// <summary>Queues a message that writes itself into the send queue. Never blocks.</summary>
    /// <param name="header">Where the message comes from and goes to.</param>
    /// <param name="content">The message.</param>
    /// <returns>Whether the message was accepted, and if not, why.</returns>
    public MessageResult Send<TContent>(in MessageHeader header, in TContent content)
        where TContent : IMessageContent, allows ref struct => Count(TrySend(header, content));

    /// <summary>
    /// Like <see cref="Send(in MessageHeader, ReadOnlySpan{byte})"/>, but waits while the queue is full. Await each call before
    /// the next one if their order matters.
    /// </summary>
    /// <param name="header">Where the message comes from and goes to.</param>
    /// <param name="payload">The message. It must not change until the task completes.</param>
    /// <param name="cancellationToken">Cancels the wait. The message is then not queued.</param>
    /// <returns>Any result except <see cref="MessageResult.QueueFull"/>.</returns>
    public async ValueTask<MessageResult> SendAsync(
        MessageHeader header, ReadOnlyMemory<byte> payload, CancellationToken cancellationToken = default)
    {
        var result = TrySend(header, new CopiedContent(payload.Span));
        while (result == MessageResult.QueueFull)
        {
            using var watch = Replicas.Watch(new(header.Shard, header.To));
            var change = watch is null ? Task.CompletedTask : Task.WhenAny(watch.Peer.NextRoom(header.Traffic), watch.Left);

            // There may have been room since the last attempt.
            result = TrySend(header, new CopiedContent(payload.Span));
            if (result == MessageResult.QueueFull)
                await change.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        return Count(result);
    }

    /// <summary>Waits until the node of a replica is connected and answers, also at a new address of the replica.</summary>
    /// <param name="shard">The shard.</param>
    /// <param name="replica">The replica.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>False if the replica's address isn't known or is removed, or if the transport is closed.</returns>
    public async Task<bool> WaitUntilReachableAsync(ulong shard, ulong replica, CancellationToken cancellationToken = default)
    {
        var services = _core.Services;
        while (!_isDisposed && !services.IsShuttingDown)
        {
            using var watch = Replicas.Watch(new(shard, replica));
            if (watch is null)
                break;
            var answer = watch.Peer.NextAnswer;
            if (watch.Peer.TryReach())
                return true;

            // A link ends if its peer stays away, and must then be dialed again.
            var nextDial = Task.Delay(services.Settings.ReconnectBackoffMaximum, services.Environment.Time, cancellationToken);
            await Task.WhenAny(answer, watch.Left, nextDial).ConfigureAwait(false);
            cancellationToken.ThrowIfCancellationRequested();
        }
        return false;
    }

    /// <summary>
    /// Queues copies of several messages, which costs less than one <see cref="Send(in MessageHeader, ReadOnlySpan{byte})"/> for
    /// each if messages to one node follow each other. Never blocks.
    /// </summary>
    /// <param name="messages">The messages. They may go to different nodes and have different classes.</param>
    /// <returns>
    /// The number of accepted messages, and the reason if the next one was refused. To skip it, call the method again with the
    /// messages after it.
    /// </returns>
    public MessageBatchResult SendBatch(ReadOnlySpan<OutgoingMessage> messages)
    {
        var accepted = 0;
        while ((accepted += SendSmall(messages[accepted..])) < messages.Length)
        {
            // The next message is large or refused, or the first one to its node.
            ref readonly var next = ref messages[accepted];
            var result = Send(next.Header, next.Payload.Span);
            if (result != MessageResult.Accepted)
                return new MessageBatchResult(result, accepted);
            accepted++;
        }
        return new MessageBatchResult(MessageResult.Accepted, accepted);
    }

    /// <summary>
    /// Sends a snapshot that consists of files, and waits until the receiving engine has processed it. A newer snapshot for the
    /// same replica replaces it. If a process ends meanwhile, a later call with the unchanged files continues where this one
    /// ended. The snapshot waits for a slot (<see cref="ConsensusOptions.MaximumSnapshots"/>), and follows its replica to a new
    /// address.
    /// </summary>
    /// <param name="snapshot">The snapshot.</param>
    /// <param name="files">
    /// The files, up to 250,000. They must not change until the task completes. The receiver gets them in one folder. If two have
    /// the same name, all keep their subfolders.
    /// </param>
    /// <param name="progress">Receives the number of bytes that the receiver has stored. Must not block.</param>
    /// <param name="cancellationToken">Cancels the snapshot at both nodes.</param>
    /// <returns>The only status of this snapshot. Failures don't cause exceptions.</returns>
    /// <exception cref="ArgumentException">There are no files, or too much data.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public Task<SnapshotResult> SendSnapshotAsync(
        Snapshot snapshot, IReadOnlyList<FileInfo> files,
        IProgress<long>? progress = null, CancellationToken cancellationToken = default)
    {
        SnapshotFormat.Check(snapshot);
        ArgumentNullException.ThrowIfNull(files);
        ArgumentOutOfRangeException.ThrowIfZero(files.Count, nameof(files));
        return _snapshots.SendFilesAsync(snapshot, files, progress, cancellationToken);
    }

    /// <summary>Sends everything in a folder as a snapshot, with its subfolders. Otherwise like the overload for files.</summary>
    /// <param name="snapshot">The snapshot.</param>
    /// <param name="folder">The folder. Links are followed. Nothing in it may change until the task completes.</param>
    /// <param name="progress">Receives the number of bytes that the receiver has stored. Must not block.</param>
    /// <param name="cancellationToken">Cancels the snapshot at both nodes.</param>
    /// <returns>The only status of this snapshot. Failures don't cause exceptions.</returns>
    /// <exception cref="ArgumentException">There is too much data.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public Task<SnapshotResult> SendSnapshotAsync(
        Snapshot snapshot, DirectoryInfo folder, IProgress<long>? progress = null, CancellationToken cancellationToken = default)
    {
        SnapshotFormat.Check(snapshot);
        ArgumentNullException.ThrowIfNull(folder);
        return _snapshots.SendFolderAsync(snapshot, folder.FullName, progress, cancellationToken);
    }

    /// <summary>
    /// Sends a snapshot that is produced meanwhile, and waits until the receiving engine has processed it. The receiver gets a
    /// single file. If the snapshot fails, the enumerator is disposed, so that the producer doesn't wait.
    /// </summary>
    /// <param name="snapshot">The snapshot.</param>
    /// <param name="content">
    /// The content in blocks of any length. Each must stay unchanged until the next one is requested.
    /// </param>
    /// <param name="progress">Receives the number of bytes that the receiver has stored. Must not block.</param>
    /// <param name="cancellationToken">Cancels the snapshot at both nodes.</param>
    /// <returns>The only status of this snapshot. Failures don't cause exceptions.</returns>
    /// <exception cref="ArgumentException">There is too much data.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public Task<SnapshotResult> SendSnapshotAsync(
        Snapshot snapshot, IAsyncEnumerable<ReadOnlyMemory<byte>> content,
        IProgress<long>? progress = null, CancellationToken cancellationToken = default)
    {
        SnapshotFormat.Check(snapshot);
        ArgumentNullException.ThrowIfNull(content);
        return _snapshots.SendAsync(snapshot, SnapshotContent.Of(snapshot, content), progress, cancellationToken);
    }

    /// <summary>
    /// Sends the rest of a stream as a snapshot, and waits until the receiving engine has processed it. That reads it with
    /// <see cref="ReceivedSnapshot.OpenRead"/>. Only a seekable stream continues an earlier call with the same snapshot, and
    /// follows its replica to a new address once reading has begun.
    /// </summary>
    /// <param name="snapshot">The snapshot.</param>
    /// <param name="content">The content. The caller disposes it after the task has completed.</param>
    /// <param name="progress">Receives the number of bytes that the receiver has stored. Must not block.</param>
    /// <param name="cancellationToken">Cancels the snapshot at both nodes.</param>
    /// <returns>The only status of this snapshot. Failures don't cause exceptions.</returns>
    /// <exception cref="ArgumentException">There is too much data.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public Task<SnapshotResult> SendSnapshotAsync(
        Snapshot snapshot, Stream content, IProgress<long>? progress = null, CancellationToken cancellationToken = default)
    {
        SnapshotFormat.Check(snapshot);
        ArgumentNullException.ThrowIfNull(content);
        return _snapshots.SendAsync(snapshot, SnapshotContent.Of(snapshot, content), progress, cancellationToken);
    }

    /// <summary>
    /// The bytes of messages to a peer that are accepted and not yet acknowledged. Includes what others have queued on the same
    /// channels, such as snapshots.
    /// </summary>
    /// <param name="peer">The peer.</param>
    public long QueuedBytes(PeerAddress peer) => Replicas.FindPeer(peer)?.Queued ?? 0;

    /// <summary>
    /// Ends this transport, but not that of the actor system. Accepted messages are still sent, as far as the send queues of the
    /// channels have room for them. Snapshots that are being sent end with <see cref="SnapshotStatus.Closed"/>.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, true))
            return;
        Udp.Unregister(_options.Name);
        Udp.Unregister(_options.SnapshotRecipient);
        _early?.HandOver(kept => DropEarly(kept.Link), (in message) => DropEarly(message.Link));
        _core.Services.Replicas.Remove(Replicas.Missing);
        if (_watcher is not null)
            _core.Services.System.Stop(_watcher);
        _snapshots.Dispose();
        Replicas.Clear();
        if (_receiver is not null)
            await _receiver.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>From now on, the engine gets messages, snapshots and failures. Call it once.</summary>
    internal void Start(IConsensusHandler handler)
    {
        ArgumentNullException.ThrowIfNull(handler);
        var services = _core.Services;
        _handler = handler;
        var disk = _options.Disk ?? services.Environment.Disk;
        var store =
            new SnapshotStore(_options, handler, services.Environment.Time, disk) { Processed = _counters.OnSnapshotReceived };
        var receiver = Udp.ReceiveStreams(store, _options.SnapshotRecipient);
        _receiver = receiver;
        store.Cancel = offer => receiver.Cancel(offer, "a newer snapshot replaces it");
        var watcher = PeerWatcher.Props(Replicas, handler, () => services.Clock.Now);
        _watcher = services.System.SystemActorOf(watcher, $"actor-udp-replicas-{Interlocked.Increment(ref _created)}");
        _early?.HandOver(DeliverEarly, OnBatch);
        _core.Recipients.Register(_options.Name, new Recipient(OnBatch) { MayPostpone = true });
    }

    private MessageResult TrySend<TContent>(in MessageHeader header, in TContent content)
        where TContent : IMessageContent, allows ref struct
    {
        if (_isDisposed)
            return MessageResult.Closed;
        if (Replicas.Find(header.Shard, header.To) is not { } peer)
            return MessageResult.UnknownReplica;
        var result = peer.Send(header, content);

        // The outbox closes when its last replica moves away.
        var hasMoved = result != MessageResult.Accepted && Replicas.Find(header.Shard, header.To) != peer;
        return hasMoved ? TrySend(header, content) : result;
    }

    private MessageResult Count(MessageResult result)
    {
        if (result != MessageResult.Accepted)
            _counters.Refusals.Count(result.ToString());
        return result;
    }

    /// <summary>Queues the first messages, as long as they are small, go to the same node and have the same class.</summary>
    /// <returns>The number of accepted messages.</returns>
    private int SendSmall(ReadOnlySpan<OutgoingMessage> messages)
    {
        if (_isDisposed || messages.IsEmpty || Replicas.Find(messages[0].Header.Shard, messages[0].Header.To) is not { } peer)
            return 0;
        var count = 1;
        while (count < messages.Length
            && messages[count].Header.Traffic == messages[0].Header.Traffic
            && Replicas.Find(messages[count].Header.Shard, messages[count].Header.To) == peer)
        {
            count++;
        }
        return peer.SendSmall(messages[..count]);
    }

    private void OnBatch(in ReceivedPayload message) => Deliver(message.Link, message.Channel, message.Payload, message.Decoder);

    private void DeliverEarly(EarlyMessage message)
    {
        using var call = HandlerContext.Enter();
        try
        {
            Deliver(message.Link, message.Channel, message.Payload, message);
        }
        catch (Exception e)
        {
            Drop(message.Link, MessageDropReason.HandlerFailed, $"{e.GetType().Name}: {e.Message}", e);
        }
    }

    private void Deliver(InboundLink from, ChannelKind channel, ReadOnlySpan<byte> batch, IPausable lane)
    {
        var count = 0;
        var records = batch;
        var sender = Replicas.FindPeer(from.Peer);
        var decoder = lane as MessageDecoder;

        // Learning the replicas of millions of messages would occupy the transport's thread for seconds.
        var maximum = records.Length > BatchQueue.BatchSize ? 1 : int.MaxValue;
        while (count < maximum && BatchFormat.TryRead(ref records, out var read))
        {
            if (read.From != 0 && (sender is null || Replicas.Find(read.Shard, read.From) != sender))
                sender = Replicas.Learn(read.Shard, read.From, from, decoder);
            if (decoder is { IsPostponed: true })
                return;
            count++;
        }
        if (count == 0 || !records.IsEmpty || channel == ChannelKind.Unreliable)
        {
            Drop(from, MessageDropReason.BadEnvelope, $"{batch.Length} bytes");
            return;
        }
        sender?.OnHeard();
        var traffic = channel switch
        {
            ChannelKind.Control => TrafficClass.Heartbeat,
            ChannelKind.Ordinary => TrafficClass.Replication,
            _ => TrafficClass.Bulk,
        };
        _handler!.OnMessages(new MessageBatch(from.Peer, traffic, count, batch, lane));

        // The decoder counts the batch as one message.
        _counters.OnBatchReceived(count);
        _core.Services.Counters.Delivered(count - 1);
    }

    private void DropEarly(InboundLink from) => Drop(from, MessageDropReason.UnknownRecipient, "its engine has never started");

    private void Drop(InboundLink from, MessageDropReason reason, string detail, Exception? cause = null) =>
        _core.Services.Reports.OnDropped(new MessageDropped(from.Peer, reason, $"{_options.Name}: {detail}"), cause: cause);
}
