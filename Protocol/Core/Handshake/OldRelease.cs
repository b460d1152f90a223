using ActorUdp.Protocol.Wire;

namespace ActorUdp.Protocol;

/// <summary>
/// Recognizes nodes before 0.9.0, which get no connection. Up to 0.5.0, they have version 1 of the wire. Later ones have version
/// 2, but not the field <see cref="HandshakeField.Features"/>.
/// </summary>
internal static class OldRelease
{
    /// <summary>The text of the Reject. Both nodes log it.</summary>
    public const string OfDialer = "the node that connects has ActorUdp 0.8.0 or earlier" + Step;

    /// <summary>The reason why this node ends its own dial.</summary>
    public const string OfListener = "the node at that address has ActorUdp 0.8.0 or earlier" + Step;

    private const string Step = "; upgrade all nodes to 0.9.0 first, and only then to a later release";

    /// <param name="hello">One with a cookie, or the one inside TLS. The Hello before TLS never has fields.</param>
    public static bool HasSent(scoped in HelloMessage hello) =>
        hello.IsSecure ? hello.MaximumVersion < HandshakeFields.FirstVersion : hello.Fields.Features == Features.None;

    public static bool HasSent(scoped in RetryMessage retry) => !retry.Fields.IsPresent;

    public static bool HasSent(scoped in WelcomeMessage welcome) => welcome.Fields.Features == Features.None;
}
