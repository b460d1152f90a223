namespace ActorUdp.Remote.Messages;

/// <summary>
/// A process that has connected to this node. References to its own actors that arrive from it are bound to it, because several
/// processes may name the same address. Thread-safe.
/// </summary>
/// <param name="name">The address that it names as its own.</param>
/// <param name="alias">The name of the link over its flow.</param>
/// <param name="uid">Its UID.</param>
internal abstract class PeerProcess(PeerAddress name, PeerAddress alias, ulong uid)
{
    // Only references name the actor system. Null: none has arrived yet.
    private string? _system;

    public PeerAddress Name => name;

    public PeerAddress Alias => alias;

    public ulong Uid => uid;

    /// <summary>The process whose message this thread delivers, if an address in that message is its own.</summary>
    public static PeerProcess? Sending(Address address) =>
        Origin.Current?.Process is { } from && from.Owns(address) ? from : null;

    /// <summary>
    /// Whether a reference in one of its messages is to its own actor. The first such one names its actor system.
    /// </summary>
    public bool Owns(Address address)
    {
        if (address.Port != name.Port || !address.Host.AsSpan().Trim("[]").Equals(name.Host, StringComparison.OrdinalIgnoreCase))
            return false;
        _system ??= address.System;
        return MayBe(address);
    }

    /// <summary>Whether it may be the actor system with an address at its host and port.</summary>
    public bool MayBe(Address address) => _system is null || _system == address.System;
}
