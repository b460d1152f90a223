namespace ActorUdp.Security;

/// <summary>What Akka's own transports do about TLS. The default is that of a node without them.</summary>
internal readonly record struct AkkaPorts
{
    /// <summary>Whether the transport with the node's address has TLS.</summary>
    public bool HasTls { get; init; }

    /// <summary>A setting of Akka that asks for TLS, although no transport applies it; null if there is none.</summary>
    public string? Unapplied { get; init; }

    /// <summary>A port that accepts connections without TLS, and what to do about it; null if there is none.</summary>
    public string? Open { get; init; }

    /// <summary>A port that checks certificates by Akka's rules instead of ours, and what to do; null if there is none.</summary>
    public string? WithOwnRules { get; init; }

    /// <summary>The ports of an actor system whose provider isn't ActorUdp's. Our settings then only apply to channels.</summary>
    public static AkkaPorts OfOtherProvider(ExtendedActorSystem system)
    {
        if (system.Provider.DefaultAddress is not { HasGlobalScope: true } address)
            return default;
        var port = $"the actors at {address}, because akka.actor.provider isn't that of ActorUdp. "
            + "Use ActorUdp's provider, or give the channels an actor system of their own.";
        return address.Protocol.Contains(".ssl.", StringComparison.Ordinal)
            ? new() { WithOwnRules = port }
            : new() { Open = port };
    }
}
