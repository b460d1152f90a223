using ActorUdp.Endpoints;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Messaging;

/// <summary>
/// Writes one message for the connection that a lane has now: first what precedes the payload, then the payload, which may be
/// compressed. If that connection ends in the meantime, <see cref="Send"/> says so, and the caller writes the message again.
/// </summary>
internal ref struct MessageWriter
{
    private readonly OutboundLink _link;
    private readonly int _lane;
    private readonly Span<byte> _head;

    /// <param name="link">The peer.</param>
    /// <param name="lane">The lane.</param>
    /// <param name="head">Memory for what precedes the payload.</param>
    public MessageWriter(OutboundLink link, int lane, Span<byte> head)
    {
        var numbered = link.Numbered;
        (_link, _lane) = (link, lane);
        _head = head;
        Head = new SpanWriter(head);
        Connection = numbered.Connection;
        Numbers = lane == ChannelKinds.UnreliableLane ? null : numbered.NumbersOf(lane);
    }

    /// <summary>What precedes the payload.</summary>
    public SpanWriter Head;

    public OutboundConnection Connection { get; }

    /// <summary>
    /// The numbers that the message may use. Null: the lane is unreliable, or the connection isn't established.
    /// </summary>
    public LaneNumbers? Numbers { get; }

    /// <summary>The connection that the message needs; 0: any.</summary>
    public readonly ulong Epoch => Numbers?.Epoch ?? 0;

    /// <inheritdoc cref="OutboundMessage.Revision"/>
    public long Revision { get; set; }

    /// <inheritdoc cref="OutboundMessage.IsOverhead"/>
    public bool IsOverhead { get; init; }

    /// <inheritdoc cref="OutboundMessage.FurtherMessages"/>
    public int FurtherMessages { get; init; }

    /// <summary>Whether the message is for the connection that exists now.</summary>
    public readonly bool IsConnected => Epoch != 0 && Connection.Parameters.Epoch == Epoch;

    /// <summary>Whether the message may use a feature.</summary>
    public readonly bool Allows(Features feature) =>
        Connection.Parameters is var parameters && parameters.Epoch == Epoch && parameters.Allows(feature);

    /// <summary>Writes that the payload is compressed, if the connection allows it. Then send the compressed one.</summary>
    /// <param name="mark">The first byte of such a message.</param>
    /// <param name="length">The length of the payload before.</param>
    /// <param name="maximumHead">The most bytes that may precede it.</param>
    public bool TryCompress(byte mark, int length, int maximumHead)
    {
        // The limit applies to the original message. If this one is above or close to it, the connection decides.
        if (!Allows(Features.Compression) || length > Connection.MaximumMessage(_lane) - maximumHead)
            return false;
        Head.Reserve(CompressedFormat.WriteHeader(Head.Rest, mark, length));
        return true;
    }

    /// <summary>Queues the message.</summary>
    /// <param name="payload">The payload.</param>
    /// <param name="owned">The same payload if it never changes; otherwise empty.</param>
    /// <returns><see cref="SendResult.StaleEpoch"/> if the connection has ended.</returns>
    public readonly SendResult Send(ReadOnlySpan<byte> payload, ReadOnlyMemory<byte> owned) => _link.Send(new OutboundMessage
    {
        Lane = _lane,
        Head = _head[..Head.Position],
        Body = owned.IsEmpty ? payload : default,
        OwnedBody = owned,
        Epoch = Epoch,
        Revision = Revision,
        IsOverhead = IsOverhead,
        FurtherMessages = FurtherMessages,
    });
}
