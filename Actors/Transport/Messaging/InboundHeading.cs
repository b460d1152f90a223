using System.Text;
using ActorUdp.Endpoints;

namespace ActorUdp.Messaging;

/// <summary>
/// A received heading with its recipient and the channel for replies, which are looked up once. Owned by the receiver actor of
/// the link.
/// </summary>
/// <param name="bytes">The heading.</param>
/// <param name="replyKind">The kind of channel for replies.</param>
/// <param name="recipients">The recipients of this node.</param>
/// <param name="decoder">That of the connection.</param>
internal sealed class InboundHeading(byte[] bytes, ChannelKind replyKind, RecipientRegistry recipients, MessageDecoder decoder)
{
    private WeakReference<Recipient>? _recipient;
    private PeerChannel? _replyTo;

    /// <summary>How the names begin that Akka's remoting registers for itself.</summary>
    private static ReadOnlySpan<byte> OfRemoting => "/system/actor-udp"u8;

    /// <summary>The connection that the heading came on.</summary>
    public InboundLink Link => decoder.Link;

    public MessageDecoder Decoder => decoder;

    /// <summary>Whether the recipient belongs to Akka's remoting, and not to the application.</summary>
    public bool IsOfRemoting { get; } = NamesRemoting(bytes);

    /// <summary>The recipient's name, for events.</summary>
    public string Name
    {
        get
        {
            Envelope.Split(bytes, out var name, out _);
            return Encoding.UTF8.GetString(name);
        }
    }

    /// <summary>The recipient; null if the name isn't registered.</summary>
    public Recipient? Recipient
    {
        get
        {
            if (_recipient is not null && _recipient.TryGetTarget(out var known) && !known.IsRevoked)
                return known;
            Envelope.Split(bytes, out var name, out _);
            var found = Link.IsWebSocket && IsOfRemoting ? null : recipients.Find(name);
            _recipient = found?.Handle;
            return found;
        }
    }

    /// <summary>The channel for replies; null if the sender wants none.</summary>
    public PeerChannel? ReplyTo
    {
        get
        {
            if (_replyTo is null)
            {
                Envelope.Split(bytes, out _, out var name);
                _replyTo = name.IsEmpty
                    ? null
                    : decoder.OpenReply(replyKind, Encoding.UTF8.GetString(name));
            }
            return _replyTo;
        }
    }

    /// <summary>Whether the heading is this one.</summary>
    public bool Matches(ReadOnlySpan<byte> heading, ChannelKind kind) => replyKind == kind && heading.SequenceEqual(bytes);

    private static bool NamesRemoting(byte[] heading)
    {
        Envelope.Split(heading, out var name, out _);
        return name.StartsWith(OfRemoting);
    }
}
