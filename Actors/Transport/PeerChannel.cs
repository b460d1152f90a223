using System.Runtime.CompilerServices;
using ActorUdp.Endpoints;
using ActorUdp.Messaging;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using Envelope = ActorUdp.Messaging.Envelope;

namespace ActorUdp;

/// <summary>
/// A channel to a named recipient at a peer. Each send returns whether the message was accepted. Messages of one channel arrive
/// in the order in which they were accepted, except on unreliable channels. Thread-safe.
/// </summary>
/// <example>
/// <code>
/// PeerChannel orders = UdpTransport.Get(system).Open("10.0.0.7:9000", ChannelKind.Ordinary, "orders");
/// SendResult result = await orders.SendAsync("one apple"u8.ToArray(), cancellationToken);
/// if (result != SendResult.Accepted)
///     Console.WriteLine($"The order was refused: {result}");
/// </code>
/// </example>
public sealed class PeerChannel
{
    private readonly NodeServices _services;
    private readonly OutboundLinks _links;
    private readonly Introducer? _introducer;
    private readonly EnvelopePart _heading;
    private readonly int _channel;
    private readonly bool _isOfStreams;
    private readonly PayloadCompressor _compressor = new();
    private volatile OutboundLink? _link;

    /// <param name="services">Those of this node.</param>
    /// <param name="links">Those of this node.</param>
    /// <param name="peer">The peer.</param>
    /// <param name="kind">The kind of channel.</param>
    /// <param name="recipient">The recipient's name at the peer.</param>
    /// <param name="replyTo">The name at this node that gets the replies, or null.</param>
    /// <param name="introducer">The connection whose messages name the peer; null if the application does.</param>
    internal PeerChannel(
        NodeServices services, OutboundLinks links, PeerAddress peer, ChannelKind kind, string recipient, string? replyTo,
        Introducer? introducer = null)
    {
        var heading = Envelope.Heading(recipient, replyTo);
        _services = services;
        _links = links;
        _introducer = introducer;
        Peer = peer;
        _heading = new EnvelopePart(heading, PartKind.Lasting);

        // All messages to a recipient use the same lane, which keeps their order.
        Envelope.Split(heading, out var name, out _);
        _channel = ChannelKinds.LaneFor(kind, LaneIds.HashOf(name), services.Protocol.OrdinaryLanes);

        // A stream repeats what is lost, and reports its own result.
        _isOfStreams = recipient == Envelope.StreamReplies || replyTo == Envelope.StreamReplies;
        Kind = kind;
        Recipient = recipient;
    }

    /// <summary>The peer.</summary>
    public PeerAddress Peer { get; }

    /// <summary>The kind of channel.</summary>
    public ChannelKind Kind { get; }

    /// <summary>The recipient's name at the peer.</summary>
    public string Recipient { get; }

    /// <summary>Whether messages carry the trace context of the application. Streams and consensus engines have none.</summary>
    internal bool IsTraced { get; init; }

    /// <summary>
    /// Says for how long the peer is wanted. Null: for ever, because the application may use the channel again.
    /// </summary>
    internal LinkHold? Hold { get; init; }

    /// <summary>Why the peer is unavailable; null if it is connected, or nothing is known yet.</summary>
    internal PeerUnavailableException? Unavailable => _link?.Waits.Unavailable;

    /// <summary>The number of the channel in its connection.</summary>
    internal int Number => _channel;

    /// <summary>Queues a copy of the bytes. Never blocks.</summary>
    /// <param name="payload">The bytes. Together with the envelope, at most <c>maximum-message-size</c>.</param>
    /// <returns>
    /// Accepted: the message will be delivered once and in order, or reported by <see cref="MessagesUndelivered"/>.
    /// BackPressured: the queue is full; wait for <see cref="Watermark"/> Low or use <see cref="SendAsync"/>. NotConnected: the
    /// peer is unreachable. Closed: the peer or this node is closing the connection. TooLarge: the message exceeds
    /// <c>maximum-message-size</c>, or <c>control-maximum-message-size</c> on control channels, or one datagram on unreliable
    /// channels.
    /// </returns>
    public SendResult TrySend(ReadOnlySpan<byte> payload) => Append(payload, owned: default);

    /// <summary>
    /// Queues bytes that never change again. Payloads of 64 KiB and more are sent without copying them, and read again for
    /// retransmissions. The same bytes may be sent several times and to several peers. Otherwise like <see cref="TrySend"/>.
    /// </summary>
    /// <param name="payload">The bytes. They must not change after the call unless it refuses them.</param>
    public SendResult TrySendOwned(ReadOnlyMemory<byte> payload) => Append(payload.Span, payload);

    /// <summary>Like <see cref="TrySend"/>, but waits while the queue is full.</summary>
    /// <param name="payload">The bytes. They must not change until the task completes.</param>
    /// <param name="cancellationToken">Cancels the wait. The message is then not queued.</param>
    /// <returns>Any result except BackPressured.</returns>
    public ValueTask<SendResult> SendAsync(ReadOnlyMemory<byte> payload, CancellationToken cancellationToken = default) =>
        SendWithSpace(() => TrySend(payload.Span), cancellationToken);

    /// <summary>Like <see cref="TrySendOwned"/>, but waits while the queue is full.</summary>
    /// <param name="payload">The bytes. They must not change after the call.</param>
    /// <param name="cancellationToken">Cancels the wait. The message is then not queued.</param>
    /// <returns>Any result except BackPressured.</returns>
    public ValueTask<SendResult> SendOwnedAsync(ReadOnlyMemory<byte> payload, CancellationToken cancellationToken = default) =>
        SendWithSpace(() => TrySendOwned(payload), cancellationToken);

    /// <summary>
    /// Queues copies of several messages, as one <see cref="TrySend"/> for each does, until one is refused. Never blocks.
    /// </summary>
    /// <param name="payloads">The messages. They must not change until the method returns.</param>
    /// <returns>
    /// How many messages were accepted, and if not all were, why the next one wasn't. The reasons are those of
    /// <see cref="TrySend"/>.
    /// </returns>
    public SendBatchResult TrySendBatch(ReadOnlySpan<ReadOnlyMemory<byte>> payloads)
    {
        for (var accepted = 0; accepted < payloads.Length; accepted++)
        {
            var result = TrySend(payloads[accepted].Span);
            if (result != SendResult.Accepted)
                return new SendBatchResult(result, accepted);
        }
        return new SendBatchResult(SendResult.Accepted, payloads.Length);
    }

    /// <summary>Like <see cref="TrySendBatch"/>, but waits while the queue is full.</summary>
    /// <param name="payloads">The messages. They must not change until the task completes.</param>
    /// <param name="cancellationToken">Cancels the wait. Messages that were accepted until then are sent.</param>
    /// <returns>Any result except BackPressured.</returns>
    public async ValueTask<SendBatchResult> SendBatchAsync(
        ReadOnlyMemory<ReadOnlyMemory<byte>> payloads, CancellationToken cancellationToken = default)
    {
        var accepted = 0;
        var result = await SendWithSpace(
            () =>
            {
                var sent = TrySendBatch(payloads.Span[accepted..]);
                accepted += sent.Accepted;
                return sent.Result;
            },
            cancellationToken).ConfigureAwait(false);
        return new SendBatchResult(result, accepted);
    }

    /// <summary>Compresses a payload for <see cref="TrySendCompressed"/> if the peer allows it and it shrinks.</summary>
    internal CompressedPayload Compress(ReadOnlySpan<byte> payload) =>
        Compresses(Dial(), payload) ? _compressor.Compress(_services.Compression, payload) : default;

    /// <summary>Like <see cref="TrySendOwned"/>, but the caller has already tried to compress the payload.</summary>
    internal SendResult TrySendCompressed(ReadOnlyMemory<byte> payload, in CompressedPayload compressed) =>
        Append(Dial(), payload.Span, payload, compressed, further: 0);

    /// <summary>Like <see cref="TrySend"/>, for a payload that counts as several messages if it is lost.</summary>
    internal SendResult TrySendPacked(ReadOnlySpan<byte> payload, int messages) => Append(payload, owned: default, messages - 1);

    private bool Compresses(OutboundLink link, ReadOnlySpan<byte> payload) =>
        payload.Length >= PayloadCompressor.MinimumLength
        && _channel != ChannelKinds.UnreliableLane
        && link.Connection is { Refusal: null } connection
        && connection.Parameters.Allows(Features.Compression);

    /// <param name="payload">The payload.</param>
    /// <param name="owned">The same payload if it never changes; otherwise empty.</param>
    /// <param name="further">See <see cref="OutboundMessage.FurtherMessages"/>.</param>
    private SendResult Append(ReadOnlySpan<byte> payload, ReadOnlyMemory<byte> owned, int further = 0)
    {
        var link = Dial();
        if (_compressor.IsPaused)
        {
            // Incompressible data should cost as little as without compression. A payload that is refused comes again.
            var result = Append(link, payload, owned, default, further);
            if (result == SendResult.Accepted)
                _compressor.OnSkipped(payload.Length);
            return result;
        }

        // A full queue refuses the payload, and the caller tries again later. Compressing it each time would be a waste.
        if (!Compresses(link, payload) || link.Connection.IsFull(_channel))
            return Append(link, payload, owned, default, further);
        using var compressed = _compressor.Compress(_services.Compression, payload);
        return Append(link, payload, owned, compressed, further);
    }

    private SendResult Append(
        OutboundLink link, ReadOnlySpan<byte> payload, ReadOnlyMemory<byte> owned, in CompressedPayload compressed, int further,
        bool mayReopen = true)
    {
        SendResult result;
        do
        {
            result = TryAppend(link, payload, owned, compressed, further);
        }
        while (result == SendResult.StaleEpoch);

        var isRefusedAnswer = result == SendResult.NotConnected && _introducer is not null && mayReopen;
        if (isRefusedAnswer && link.TryReopenForAnswer())
            return Append(link, payload, owned, compressed, further, mayReopen: false);
        return result;
    }

    /// <returns><see cref="SendResult.StaleEpoch"/> if the connection with the used number ended in the meantime.</returns>
    [SkipLocalsInit]
    private SendResult TryAppend(
        OutboundLink link, ReadOnlySpan<byte> payload, ReadOnlyMemory<byte> owned, in CompressedPayload compressed, int further)
    {
        Span<byte> head = stackalloc byte[TraceContext.Length + CompressedFormat.MaximumHeader + Envelope.MaximumLength];
        var message = new MessageWriter(link, _channel, head) { IsOverhead = _isOfStreams, FurtherMessages = further };
        if (IsTraced
            && TraceContext.Current is { } activity
            && message.IsConnected
            && payload.Length <= message.Connection.MaximumMessage(_channel) - Envelope.MaximumLength - TraceContext.Length)
        {
            TraceContext.Write(message.Head.Reserve(TraceContext.Length), activity);
        }
        if (!compressed.IsEmpty && message.TryCompress(CompressedFormat.Mark, payload.Length, Envelope.MaximumLength))
        {
            payload = compressed.Bytes;
            owned = default;
        }
        var number = message.Numbers is { } numbers ? _heading.NumberIn(numbers.Headings) : null;
        var isAnnounced = number is { IsAnnounced: true };
        message.Head.Reserve(Envelope.Write(message.Head.Rest, number?.Number ?? 0, isAnnounced ? default : _heading.Bytes));
        var result = message.Send(payload, owned);
        if (result == SendResult.Accepted && !isAnnounced)
            number?.OnAnnounced();
        return result;
    }

    private async ValueTask<SendResult> SendWithSpace(Func<SendResult> trySend, CancellationToken cancellationToken)
    {
        while (true)
        {
            var result = trySend();
            if (result != SendResult.BackPressured)
                return result;

            // Try again after registering, because space may have become available in between.
            var space = Dial().Waits.WhenSpace(_channel);
            result = trySend();
            if (result != SendResult.BackPressured)
                return result;
            await space.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Returns the link to the peer. After a disconnect, the peer is dialed again.</summary>
    private OutboundLink Dial() => _link is { IsRemoved: false } link
        ? link
        : _link = _links.Dial(Peer, _introducer, keeps: Hold is null, hold: Hold);
}
