using System.Collections.Concurrent;
using System.Text;
using ActorUdp.Endpoints;
using ActorUdp.Messaging;
using ActorUdp.Protocol;
using Envelope = ActorUdp.Messaging.Envelope;

namespace ActorUdp.Streams;

/// <summary>The streams that this node sends. Thread-safe.</summary>
internal sealed class StreamSender
{
    private static readonly TimeSpan _longestTimeout = TimeSpan.FromDays(365);

    private readonly ConcurrentDictionary<Guid, StreamSend> _active = new();
    private readonly ConcurrentDictionary<string, StreamRateLimit> _hostLimits = new(StringComparer.OrdinalIgnoreCase);

    private readonly NodeServices _node;
    private readonly OutboundLinks _links;

    /// <param name="node">The node.</param>
    /// <param name="recipients">Gets the recipient for replies.</param>
    /// <param name="links">The links to the receivers.</param>
    public StreamSender(NodeServices node, RecipientRegistry recipients, OutboundLinks links)
    {
        _node = node;
        _links = links;
        recipients.Register(Envelope.StreamReplies, new Recipient(OnReply) { IsOfStreams = true });
    }

    /// <param name="peer">The receiver.</param>
    /// <param name="name">The name of the content.</param>
    /// <param name="open">Opens the content.</param>
    /// <param name="options">The options.</param>
    /// <param name="cancellationToken">Cancels the stream at both ends.</param>
    public async Task<StreamResult> SendAsync(
        PeerAddress peer, string name, Func<StreamContent> open, StreamOptions? options, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(peer);
        options ??= new StreamOptions();
        Check("name", Encoding.UTF8.GetByteCount(name), 1, StreamFrame.MaximumName);
        Check("metadata", options.Metadata.Length, 0, StreamFrame.MaximumMetadata);
        if (options.GiveUpTimeout is { } timeout && (timeout <= TimeSpan.Zero || timeout > _longestTimeout))
        {
            throw new ArgumentException(
                $"The {nameof(StreamOptions.GiveUpTimeout)} of the stream is {timeout}; allowed is up to {_longestTimeout}.");
        }
        var id = NewId();
        using var hold = new LinkHold();
        var channel =
            new PeerChannel(_node, _links, peer, ChannelKind.Bulk, options.Recipient, Envelope.StreamReplies) { Hold = hold };
        StreamContent content;
        try
        {
            content = open();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new(StreamStatus.ContentFailed, Refusal: null, e.Message, 0, 0, Sha256: default, Attempts: 0, TimeSpan.Zero);
        }
        var send = new StreamSend(_node, channel, id, name, content, options, HostLimit(peer));
        await using (send.ConfigureAwait(false))
        {
            _active[id] = send;
            try
            {
                // The caller continues while another thread reads the content.
                return await _node.Environment.StreamThreads.Run(() => send.RunAsync(cancellationToken)).ConfigureAwait(false);
            }
            finally
            {
                _active.TryRemove(id, out _);
            }
        }
    }

    private static void Check(string what, int bytes, int minimum, int maximum)
    {
        if (bytes < minimum || bytes > maximum)
            throw new ArgumentException($"The {what} of the stream takes {bytes} bytes; allowed are {minimum} to {maximum}.");
    }

    private Guid NewId()
    {
        Span<byte> bytes = stackalloc byte[16];
        _node.Environment.Random.GetBytes(bytes);
        return new Guid(bytes);
    }

    private StreamRateLimit HostLimit(PeerAddress peer) =>
        _hostLimits.GetOrAdd(peer.Host, static (_, rate) => new StreamRateLimit(rate), _node.Settings.StreamRateLimit);

    private void OnReply(in ReceivedPayload message)
    {
        if (StreamFrame.TryDecode(message.Payload, out var frame) && _active.TryGetValue(frame.Id, out var send))
            send.OnFrame(frame);
    }
}
