namespace ActorUdp.Protocol;

/// <summary>A message that arrived whole.</summary>
/// <param name="Lane">The lane it came on, -1 for unreliable ones.</param>
/// <param name="Kind">The kind of that lane.</param>
/// <param name="Payload">Its bytes: valid until the next poll of the same connection.</param>
internal readonly record struct InboundMessage(int Lane, ChannelKind Kind, ReadOnlyMemory<byte> Payload)
{
    /// <summary>
    /// The beginning of a large message, if the application separates it (<see cref="InboundConnection.HeadLength"/>). The
    /// payload is then the rest, in an array of its own that remains valid.
    /// </summary>
    public ReadOnlyMemory<byte> Head { get; init; }
}
