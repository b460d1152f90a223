using ActorUdp.Protocol.Wire;

namespace ActorUdp.Protocol;

/// <summary>
/// What the writer of a message must know about an outbound connection. Immutable, so that the parts belong together.
/// </summary>
/// <param name="Epoch">
/// Identifies the connection for <see cref="OutboundMessage.Epoch"/>, or 0 without one. It is unique across all connections.
/// </param>
/// <param name="Uid">The peer's incarnation at the last connection, or 0 before the first.</param>
/// <param name="Features">What that incarnation understands.</param>
internal sealed record ConnectionParameters(ulong Epoch, ulong Uid, Features Features)
{
    public static readonly ConnectionParameters None = new(0, 0, Features.None);

    /// <summary>Whether a message may use a feature. It must then have this <see cref="Epoch"/>.</summary>
    public bool Allows(Features feature) => Epoch != 0 && (Features & feature) != 0;
}
