using ActorUdp.Diagnostics;
using ActorUdp.Endpoints;
using ActorUdp.Messaging;
using ActorUdp.Protocol;

namespace ActorUdp.Consensus;

/// <summary>
/// The messages to one peer. Producers write them into batches. The transport's thread moves the batches to the channels whenever
/// it is about to send to the peer. Thread-safe.
/// </summary>
internal sealed class PeerOutbox
{
    // After this number of bytes, a turn of the transport's thread moves no more batches.
    private const int MaximumMoved = 256 << 10;

    // By traffic class.
    private static readonly ChannelKind[] _kinds = [ChannelKind.Control, ChannelKind.Ordinary, ChannelKind.Bulk];
    private static readonly double[] _shares = [1, 0.9, 0.5];

    private readonly TransportCore _core;
    private readonly string _recipient;
    private readonly BatchQueue[] _queues = [new(), new(), new()];
    private readonly BatchQueue.Batch[] _held = new BatchQueue.Batch[_kinds.Length];
    private readonly long[] _limits;
    private readonly LinkHold _hold = new();

    // By traffic class: a message may get another result than QueueFull.
    private readonly ChangeSignal[] _room = [new(), new(), new()];
    private readonly ChangeSignal _answered = new();

    // Held while the connection changes, and while batches move to its channels.
    private readonly Lock _lock = new();
    private volatile PeerChannel[] _channels = [];
    private volatile OutboundLink? _link;
    private Introducer? _introducer;
    private long _unacknowledged;
    private long _dialedAt = long.MinValue / 2;
    private long _heardAt;
    private bool _isClosed;

    /// <param name="core">The transport.</param>
    /// <param name="peer">The peer.</param>
    /// <param name="recipient">The name of the recipient at the peer.</param>
    /// <param name="introducer">The connection whose messages name the peer; null if the application names it.</param>
    public PeerOutbox(TransportCore core, PeerAddress peer, string recipient, Introducer? introducer)
    {
        _core = core;
        _recipient = recipient;
        _introducer = introducer;
        _limits = [.. _shares.Select(share => (long)(share * core.Services.Settings.ReplicaQueue))];
        Peer = peer;
        OnHeard();
    }

    public PeerAddress Peer { get; }

    /// <summary>Whether the application knows that the peer is unreachable. Owned by <see cref="PeerWatcher"/>.</summary>
    public bool IsReported { get; set; }

    /// <summary>When a message from the peer arrived last, in nanoseconds on the transport's clock.</summary>
    public long HeardAt => Volatile.Read(ref _heardAt);

    /// <summary>Bytes that are accepted and not yet acknowledged.</summary>
    public long Queued =>
        _queues[0].Bytes + _queues[1].Bytes + _queues[2].Bytes
        + (_link is { IsRemoved: false } ? Volatile.Read(ref _unacknowledged) : 0);

    /// <summary>Why the peer is unavailable; null if it isn't, or if it has no link.</summary>
    public PeerUnavailableException? Unavailable => _link is { IsRemoved: false } link ? link.Waits.Unavailable : null;

    /// <inheritdoc cref="PeerEvents.HasShutDown"/>
    public bool HasShutDown => _link?.Events.HasShutDown == true;

    /// <summary>Completes when a turn finds the peer connected.</summary>
    public Task NextAnswer => _answered.Next;

    /// <summary>Completes when a message of a class may get another result than <see cref="MessageResult.QueueFull"/>.</summary>
    public Task NextRoom(TrafficClass traffic) => Task.WhenAny(_room[(int)traffic].Next, _link?.Removed ?? Task.CompletedTask);

    /// <summary>Whether the peer is connected and answers. If there is no link to it, it is dialed.</summary>
    public bool TryReach() => Dial() is { } link && IsAnswering(link);

    public MessageResult Send<TContent>(in MessageHeader header, in TContent content)
        where TContent : IMessageContent, allows ref struct
    {
        if ((_link is { IsRemoved: false } link ? link : Dial()) is not { } open || open.Connection.Refusal is not null)
            return _core.Services.IsShuttingDown ? MessageResult.Closed : MessageResult.CircuitOpen;
        var traffic = (int)header.Traffic;
        var size = content.Size;
        var maximum = MaximumBatch(open, traffic);
        if (size > maximum - BatchFormat.MaximumHeader)
            return MessageResult.TooLarge;
        if (Queued >= _limits[traffic])
            return MessageResult.QueueFull;
        bool wake;
        var isAdded = BatchQueue.IsLarge(size)
            ? _queues[traffic].TryAdd(LargeBatch(_channels[traffic], header, content, size), out wake)
            : _queues[traffic].TryAdd(header, content, size, maximum, out wake);
        if (!isAdded)
            return MessageResult.UnknownReplica;
        if (wake)
            open.WakeToSend();
        return MessageResult.Accepted;
    }

    /// <summary>Queues messages of one traffic class with one lock, up to the first one that is large or has no room.</summary>
    /// <returns>The number of accepted messages. The next one must be sent alone.</returns>
    public int SendSmall(ReadOnlySpan<OutgoingMessage> messages)
    {
        if (_link is not { IsRemoved: false } link || link.Connection.Refusal is not null)
            return 0;
        var traffic = (int)messages[0].Header.Traffic;
        var maximum = MaximumBatch(link, traffic);
        var room = _limits[traffic] - Queued;
        var count = 0;
        for (; count < messages.Length && room > 0; count++)
        {
            var size = messages[count].Payload.Length;
            if (BatchQueue.IsLarge(size) || size > maximum - BatchFormat.MaximumHeader)
                break;
            room -= size;
        }
        var wake = false;
        try
        {
            return count > 0 && _queues[traffic].TryAdd(messages[..count], maximum, ref wake) ? count : 0;
        }
        finally
        {
            if (wake)
                link.WakeToSend();
        }
    }

    /// <summary>
    /// Call when the application names the peer. The limits for peers that only messages name then no longer apply.
    /// </summary>
    public void OnRequested()
    {
        lock (_lock)
        {
            _introducer = null;
            if (_link is not { } link)
                return;
            link.Request(keeps: false);
            _hold.MoveTo(link);
        }
    }

    /// <summary>A message from the peer has arrived.</summary>
    public void OnHeard() => Volatile.Write(ref _heardAt, _core.Services.Clock.Now.Value);

    /// <summary>Gives up the waiting messages if the peer doesn't answer.</summary>
    public void OnUnavailable()
    {
        lock (_lock)
        {
            if (_link is not { IsRemoved: false, Connection.Refusal: null })
                DropAll();
        }
        RaiseRoom();
    }

    /// <summary>
    /// No replica is at this address any more. Messages that wait are still sent, and then the peer is forgotten.
    /// </summary>
    public void Close()
    {
        foreach (var queue in _queues)
            queue.Close();
        lock (_lock)
        {
            _isClosed = true;
            if (_link is { } link)
            {
                // Sending may run a turn of the peer on this thread, which must not move the same batches.
                link.Transmitting -= OnTurn;
                if (!link.IsRemoved)
                    MoveBatches(link, long.MaxValue);
            }
            DropAll();
            _link = null;
            _hold.Dispose();
        }
        RaiseRoom();
    }

    private static bool IsAnswering(OutboundLink link) =>
        link.Connection is { State: OutboundState.Established, Refusal: null } && link.Waits.Unavailable is null;

    private void RaiseRoom() => Array.ForEach(_room, room => room.Raise());

    private int MaximumBatch(OutboundLink link, int traffic) =>
        link.Connection.MaximumMessage(_channels[traffic].Number) - Messaging.Envelope.MaximumLength;

    private static BatchQueue.Batch LargeBatch<TContent>(
        PeerChannel channel, in MessageHeader header, in TContent content, int size)
        where TContent : IMessageContent, allows ref struct
    {
        var buffer = GC.AllocateUninitializedArray<byte>(BatchFormat.MaximumHeader + size);
        var written = BatchFormat.WriteHeader(buffer, header, size);
        MessageContent.Write(content, buffer.AsSpan(written, size));
        var length = written + size;
        return new BatchQueue.Batch(buffer, length, Messages: 1) { Compressed = channel.Compress(buffer.AsSpan(0, length)) };
    }

    /// <summary>Dials the peer, at most once per maximum back-off.</summary>
    private OutboundLink? Dial()
    {
        lock (_lock)
        {
            if (_link is { IsRemoved: false } current)
                return current;
            DropAll();
            var now = _core.Services.Clock.Now.Value;
            if (_isClosed || now - _dialedAt < MonotonicNanos.ToNanos(_core.Services.Settings.ReconnectBackoffMaximum))
                return null;
            _dialedAt = now;
            _unacknowledged = 0;
            _channels = [.. _kinds.Select(OpenChannel)];
            var link = _core.Outbound.Dial(Peer, _introducer, keeps: false, hold: _hold);
            link.Transmitting += OnTurn;

            // A peer without an advertised address can't be reached after its connection has ended.
            _link = link;
            return link.IsRemoved ? null : link;
        }
    }

    private PeerChannel OpenChannel(ChannelKind kind) =>
        new(_core.Services, _core.Outbound, Peer, kind, _recipient, replyTo: null, _introducer) { Hold = _hold };

    /// <summary>The transport's thread is about to send to the peer.</summary>
    private void OnTurn()
    {
        lock (_lock)
        {
            if (_link is not { } link)
                return;
            if (!MoveBatches(link, MaximumMoved))
                link.Wake();
            if (IsAnswering(link))
                _answered.Raise();
            var queued = Queued;
            for (var traffic = 0; traffic < _kinds.Length; traffic++)
            {
                if (queued < _limits[traffic] || link.Connection.Refusal is not null)
                    _room[traffic].Raise();
            }
        }
    }

    /// <summary>
    /// Moves batches to the channels. If a channel is full, its batches wait for the next turn, which follows the next
    /// acknowledgement.
    /// </summary>
    /// <returns>False if there may be more to move at once.</returns>
    private bool MoveBatches(OutboundLink link, long maximum)
    {
        long unacknowledged = 0, refused = 0;
        for (var traffic = 0; traffic < _kinds.Length; traffic++)
        {
            var channel = _channels[traffic];
            ref var batch = ref _held[traffic];
            while (maximum > 0 && (batch.Length > 0 || _queues[traffic].TryTake(out batch)))
            {
                ReadOnlyMemory<byte> messages = batch.Buffer.AsMemory(0, batch.Length);
                var result = batch.IsOwned
                    ? channel.TrySendCompressed(messages, batch.Compressed)
                    : channel.TrySendPacked(messages.Span, batch.Messages);
                if (result == SendResult.BackPressured)
                    break;
                if (result == SendResult.Accepted)
                    _core.Services.Counters.Consensus.OnBatchSent(batch.Messages);
                else
                    refused += batch.Messages;
                maximum -= batch.Length;

                // Before the release, so that producers never see room that isn't there.
                Interlocked.Add(ref _unacknowledged, batch.Length);
                _queues[traffic].Release(batch);
                batch = default;
            }
            unacknowledged += link.Connection.QueuedBytes(channel.Number);
        }
        Volatile.Write(ref _unacknowledged, unacknowledged);
        ReportLost(refused);
        return maximum > 0;
    }

    private void DropAll()
    {
        long lost = 0;
        for (var traffic = 0; traffic < _kinds.Length; traffic++)
        {
            ref var batch = ref _held[traffic];
            while (batch.Length > 0 || _queues[traffic].TryTake(out batch))
            {
                lost += batch.Messages;
                _queues[traffic].Release(batch);
                batch = default;
            }
        }
        ReportLost(lost);
    }

    /// <summary>Reports accepted messages that no channel has got. The connection reports the others.</summary>
    private void ReportLost(long messages)
    {
        if (messages == 0)
            return;
        var services = _core.Services;
        var cause = _link?.Waits.Unavailable?.Message ?? $"the connection to {Peer} hasn't taken all waiting messages";
        services.Counters.Count(services.IsShuttingDown ? UnsentReason.ShuttingDown : UnsentReason.NoAnswer, messages);
        services.Losses.Report(LogLevel.WarningLevel, cause, messages);
    }
}
