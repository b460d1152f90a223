using System.Text;

namespace ActorUdp.Specs.Transport.Endpoints;

/// <summary>
/// Each message to this recipient names a peer, to which it is sent on. ActorUdp.Remote replies to the sender of a message in the
/// same way.
/// </summary>
internal static class NamedPeers
{
    /// <summary>The recipient's name.</summary>
    public const string Recipient = "named-peers";

    /// <summary>The name that gets the message at the named peer.</summary>
    public const string Target = "x";

    public static void Register(Node node)
    {
        var core = node.Udp.Core;
        node.Udp.Register(Recipient, (in ReceivedPayload message) =>
        {
            var text = Encoding.ASCII.GetString(message.Payload).TrimEnd('\0');
            var dialer = message.Peer;
            var introducer = core.Inbound.First(link => link.Peer == dialer).Introducer;
            new PeerChannel(
                core.Services, core.Outbound, PeerAddress.Parse(text), ChannelKind.Ordinary, Target, replyTo: null, introducer)
                .TrySend(text);
        });
    }

    /// <summary>Sends a message that names a peer.</summary>
    /// <param name="from">The dialer.</param>
    /// <param name="address">The address of the named peer.</param>
    /// <param name="padding">Additional bytes, which allow the node to send more.</param>
    public static void Send(HostilePeer from, string address, int padding = 0) =>
        from.Send(Recipient, [.. Encoding.ASCII.GetBytes(address), .. new byte[padding]]);
}
