using System.Diagnostics.CodeAnalysis;
using ActorUdp.Sockets;

namespace ActorUdp.Remote.Settings;

/// <summary>Converts Akka's addresses to those of the transport. Both have the same host and port.</summary>
internal static class AkkaAddresses
{
    public static bool TryToPeer(Address address, [NotNullWhen(true)] out PeerAddress? peer)
    {
        // Akka's addresses have a port, so that they can't be those of unix sockets.
        var host = WithoutBrackets(address.Host ?? "");
        peer = string.IsNullOrWhiteSpace(host) || host.StartsWith(UnixEndPoint.Prefix, StringComparison.OrdinalIgnoreCase)
            || address.Port is not (> 0 and <= ushort.MaxValue)
            ? null
            : new PeerAddress(host, address.Port.Value);
        return peer is not null;
    }

    /// <summary>
    /// Whether the answer to an <see cref="Identify"/> names an actor of another node. Otherwise there is none. With Akka's
    /// setting <c>serialize-messages</c>, the answer then names the dead letters of this node.
    /// </summary>
    public static bool IsAtNode([NotNullWhen(true)] IActorRef? subject) => subject?.Path.Address.HasGlobalScope == true;

    /// <summary>An IPv6 address without the brackets that it has in an Akka address.</summary>
    public static string WithoutBrackets(string host) => host is ['[', .. var inner, ']'] ? inner : host;
}
