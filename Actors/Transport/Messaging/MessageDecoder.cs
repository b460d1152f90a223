using System.Buffers;
using System.Diagnostics;
using ActorUdp.Endpoints;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Streams;

namespace ActorUdp.Messaging;

/// <summary>
/// Decodes messages and delivers them to actors or handlers. A message that can't be delivered is counted and published as
/// <see cref="MessageDropped"/>; the connection continues. Lives as long as the connection, like the numbers that the peer
/// assigns. Owned by the receiver actor of the link.
/// </summary>
/// <param name="link">The connection.</param>
/// <param name="recipients">Those of this node.</param>
/// <param name="outbound">The links that replies use.</param>
/// <param name="handlerLock">Taken while a handler runs; null: none.</param>
internal sealed class MessageDecoder(InboundLink link, RecipientRegistry recipients, OutboundLinks outbound, Lock? handlerLock)
    : IPausable
{
    // Usually, only unreliable messages have headings without a number.
    private const int MaximumRecentHeadings = 16;

    // How much is decompressed in a turn of the transport's thread. Small messages can contain 255 times as many bytes.
    private const int MaximumDecompressed = 1 << 20;

    private readonly InboundNumbers<InboundHeading>?[] _numbers =
        new InboundNumbers<InboundHeading>?[LaneIds.FirstOrdinary + link.Connection.Peer.OrdinaryLanes];
    private readonly TransportCounters _counters = link.Services.Counters;
    private InboundHeading?[] _recentHeadings = [];
    private long _delivered;
    private int _deliveredToActors;
    private bool _hasMessages;
    private bool _hasOpenedWayBack;
    private bool _isEnding;
    private long _decompressed;

    // A message that is to be delivered again, on another thread. Until then, no other is polled, so that it remains valid.
    private InboundMessage _postponed;

    public InboundLink Link => link;

    /// <summary>Whether the last message must be delivered on another thread, because it needs code of the application.</summary>
    public bool IsPostponed { get; private set; }

    /// <summary>
    /// Whether nothing more can be delivered in this turn, also because so much was decompressed that other connections should
    /// have theirs.
    /// </summary>
    public bool IsExhausted => IsPostponed || _decompressed >= MaximumDecompressed;

    /// <summary>
    /// How often a recipient was called. If that hasn't changed, a message may be decoded again after an exception.
    /// </summary>
    public long Handled { get; private set; }

    /// <summary>A turn begins.</summary>
    /// <returns>The postponed message, which the caller must decode first; null: there is none.</returns>
    public InboundMessage? BeginTurn()
    {
        _decompressed = 0;
        _hasOpenedWayBack = false;
        if (!IsPostponed)
            return null;
        IsPostponed = false;
        return _postponed;
    }

    /// <summary>
    /// Delivers the current message again on another thread if this is the transport's. Handlers may call it, and must return
    /// then.
    /// </summary>
    /// <returns>Whether the message is postponed.</returns>
    public bool TryPostpone() => IsPostponed = EndpointThread.IsCurrent;

    /// <summary>
    /// No further message of the current one's lane is delivered until a task has completed. Only handlers that get one message
    /// at a time may call it, and not for an unreliable message.
    /// </summary>
    public void PauseUntil(Task task)
    {
        if (task.IsCompleted || _isEnding)
            return;

        // What has arrived on a lost connection must precede the messages of the next one.
        link.Connection.HoldLast(() => !task.IsCompleted && !_isEnding && !link.IsReplaced);
        _ = WakeAfterAsync(task);
    }

    /// <summary>The connection ends. The peer has an acknowledgement for the messages that wait, so they are delivered.</summary>
    public void EndPauses() => _isEnding = true;

    /// <summary>
    /// A channel back to the dialer. It is limited like all peers that only received messages name. Thread-safe.
    /// </summary>
    public PeerChannel OpenReply(ChannelKind kind, string recipient) =>
        new(link.Services, outbound, link.ReplyAddress, kind, recipient, replyTo: null, link.Introducer) { IsTraced = true };

    /// <summary>Reads the envelope of a message, and delivers its payload.</summary>
    public void Decode(in InboundMessage message)
    {
        var bytes = message.Payload.Span;
        if (Envelope.TryReadNumber(bytes, out var known) && message.Lane >= 0
            && _numbers[message.Lane]?.Find(known) is { } frequent)
        {
            // Nearly all messages.
            Deliver(frequent, message.Kind, bytes[1..], length: 0, traceParent: null, envelope: bytes[0]);
        }
        else if (TraceContext.TryRead(ref bytes, out var traceParent)
            && TryReadLength(ref bytes, out var length)
            && Envelope.TryRead(bytes, out var number, out var full, out var payload)
            && FindHeading(message, number, full) is { } heading
            && (length == 0
                || CompressedFormat.IsAllowed(
                    link.Connection.Compression, length, payload.Length, link.Services.Protocol.MaximumMessageSize)))
        {
            Deliver(heading, message.Kind, payload, (int)length, traceParent);
        }
        else
        {
            _counters.Count(Verdict.BadEnvelope);
            Drop(MessageDropReason.BadEnvelope, $"{message.Payload.Length} bytes");
        }
        if (IsPostponed)
            _postponed = message;
    }

    /// <summary>
    /// Adds the delivered messages to the counters and reports them to the transport's thread, because actors may wait for its
    /// core. Call it once per batch, before the acknowledgement is sent.
    /// </summary>
    public void CountDelivered()
    {
        if (_delivered > 0)
        {
            _counters.Delivered(_delivered);
            if (_deliveredToActors > 0)
                EndpointThread.OnDelivered(_deliveredToActors);
            if (_hasMessages)
                StreamThreads.OnMessages();
            _delivered = _deliveredToActors = 0;
            _hasMessages = false;
        }
    }

    // Replies to bulk messages are usually small. They must not wait behind bulk data of the other direction.
    private static ChannelKind ReplyKind(ChannelKind request) =>
        request == ChannelKind.Control ? ChannelKind.Control : ChannelKind.Ordinary;

    private async Task WakeAfterAsync(Task task)
    {
        await task.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        link.Wake();
    }

    /// <returns>Null if the number isn't assigned, or the channel has no numbers.</returns>
    private InboundHeading? FindHeading(in InboundMessage message, int number, ReadOnlySpan<byte> full)
    {
        if (number == 0)
            return FindRecent(full, ReplyKind(message.Kind));
        if (message.Lane < 0)
        {
            // Unreliable messages arrive in any order.
            return null;
        }
        var numbers = _numbers[message.Lane] ??= new InboundNumbers<InboundHeading>();
        if (!full.IsEmpty)
            numbers.Assign(number, FindRecent(full, ReplyKind(message.Kind)));
        return numbers.Find(number);
    }

    private InboundHeading FindRecent(ReadOnlySpan<byte> full, ChannelKind replyKind)
    {
        if (_recentHeadings.Length == 0)
            _recentHeadings = new InboundHeading?[MaximumRecentHeadings];

        // The last character of the recipient's name. Names often differ only there.
        ref var known = ref _recentHeadings[(full.Length + full[full[0]]) % MaximumRecentHeadings];
        if (known is null || !known.Matches(full, replyKind))
            known = new InboundHeading(full.ToArray(), replyKind, recipients, this);
        return known;
    }

    /// <summary>
    /// Reads the length before compression, which precedes the envelope of a message with a compressed payload. Otherwise, it is
    /// 0.
    /// </summary>
    /// <returns>False if the message is invalid.</returns>
    private bool TryReadLength(ref ReadOnlySpan<byte> message, out ulong length)
    {
        length = 0;
        if (message is not [CompressedFormat.Mark, ..])
            return true;
        var reader = new SpanReader(message[1..]);
        length = reader.ReadVarInt();
        message = reader.Rest;
        return length > 0;
    }

    /// <param name="heading">The heading.</param>
    /// <param name="channel">The kind of channel.</param>
    /// <param name="payload">The payload.</param>
    /// <param name="length">The length of the payload before it was compressed; 0 if it isn't.</param>
    /// <param name="traceParent">The trace context, or null.</param>
    /// <param name="envelope">
    /// The envelope, if messages that begin with the same byte may follow in the same batch; 0: none do.
    /// </param>
    private void Deliver(
        InboundHeading heading, ChannelKind channel, ReadOnlySpan<byte> payload,
        int length, string? traceParent, byte envelope = 0)
    {
        if (heading.Recipient is not { } recipient)
        {
            Drop(MessageDropReason.UnknownRecipient, heading.Name, heading.Name);
            return;
        }
        var needsApplication = recipient.Handler is null
            ? !recipient.IsOrdinary
            : traceParent is not null && TraceContext.HasListeners;
        var entrance = needsApplication ? recipient.Entrance : null;
        if (needsApplication && entrance is null && TryPostpone())
            return;
        if (!_hasOpenedWayBack && !heading.IsOfRemoting)
            OpenWayBack();
        _hasMessages |= channel != ChannelKind.Bulk && !recipient.IsOfStreams;
        if (recipient.Handler is not null)
        {
            if (length == 0)
            {
                Handle(recipient, channel, heading, payload, traceParent, envelope);
                return;
            }
            var buffer = ArrayPool<byte>.Shared.Rent(length);
            if (TryDecompress(payload, buffer.AsSpan(0, length)))
                Handle(recipient, channel, heading, buffer.AsSpan(0, length), traceParent, envelope: 0);
            ArrayPool<byte>.Shared.Return(buffer);
        }
        else
        {
            link.Services.Memory.Receiving.BeforeAllocation();
            var copy = length == 0 ? payload.ToArray() : GC.AllocateUninitializedArray<byte>(length);
            if (length == 0 || TryDecompress(payload, copy))
            {
                var received = new PeerMessage(copy, link.ReplyAddress, heading.ReplyTo) { TraceParent = traceParent };
                if (entrance is null)
                    recipient.Actor!.Tell(received, ActorRefs.NoSender);
                else
                    TellLater(entrance, recipient.Actor!, received);
                Handled++;
                _delivered++;
                _deliveredToActors++;
            }
        }
    }

    /// <summary>A message that has arrived can be answered, also if the peer was unreachable until now.</summary>
    private void OpenWayBack()
    {
        _hasOpenedWayBack = true;
        link.OnHeard();
        outbound.Find(link.ReplyAddress)?.OnPeerHeard(link);
    }

    private static void TellLater(OrderedCalls entrance, IActorRef actor, PeerMessage message) =>
        entrance.Add(() => actor.Tell(message, ActorRefs.NoSender));

    private bool TryDecompress(ReadOnlySpan<byte> payload, Span<byte> target)
    {
        _decompressed += target.Length;
        if (CompressedFormat.TryDecompress(link.Connection.Compression, payload, target))
            return true;
        _counters.Count(Verdict.BadEnvelope);
        Drop(MessageDropReason.BadEnvelope, $"{payload.Length} compressed bytes that aren't a payload of {target.Length} bytes");
        return false;
    }

    /// <summary>Calls a handler with a message, and with those that follow it if they have the same envelope.</summary>
    private void Handle(
        Recipient recipient, ChannelKind channel, InboundHeading heading,
        ReadOnlySpan<byte> payload, string? traceParent, byte envelope)
    {
        var progress = new BatchProgress();
        var following = envelope == 0 || recipient.MayPostpone ? default : link.Connection.Following;
        Exception? failure = null;
        using (HandlerContext.Enter(handlerLock))
        {
            Handled++;
            try
            {
                CallInSpan(
                    recipient.Handler!,
                    new ReceivedBatch(heading, recipient, channel, payload, following, envelope, ref progress),
                    traceParent);
                _delivered += IsPostponed ? 0 : 1;
            }
            catch (Exception e)
            {
                // A failure in the application's handler, or in its listener for traces, affects only the message that it took
                // last.
                failure = e;
            }

            // The handler may have left an activity open. The next message doesn't belong to it.
            if (Activity.Current is not null)
                Activity.Current = null;
        }
        if (progress.Messages > 0)
        {
            link.Connection.Take(progress.Messages, progress.Length);
            _delivered += progress.Messages;
        }

        // Last, because the report needs memory. If that fails, the handler must not get its messages again.
        if (failure is null)
            return;
        var detail = $"{heading.Name}: {failure.GetType().Name}: {failure.Message}";
        Drop(MessageDropReason.HandlerFailed, detail, heading.Name, failure);
    }

    private static void CallInSpan(PayloadBatchHandler handler, ReceivedBatch batch, string? traceParent)
    {
        if (traceParent is null)
        {
            handler(batch);
            return;
        }
        using var activity = TraceContext.Process(batch.Name, traceParent);
        try
        {
            handler(batch);
        }
        catch (Exception e)
        {
            activity?.SetStatus(ActivityStatusCode.Error, e.Message);
            throw;
        }
    }

    private void Drop(MessageDropReason reason, string detail, string subject = "", Exception? cause = null) =>
        link.Services.Reports.OnDropped(new MessageDropped(link.Peer, reason, detail), subject, cause: cause);
}
