using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using ActorUdp.Endpoints;
using ActorUdp.Messaging;
using ActorUdp.Protocol;

namespace ActorUdp.Streams;

/// <summary>The streams that this node sends. Thread-safe.</summary>
internal sealed class StreamSender
{
    /// <summary>The name that receives the answers of all receivers.</summary>
    private const string ReplyName = "actor-udp-streams";

    private static readonly TimeSpan _longestTimeout = TimeSpan.FromDays(365);

    private readonly ConcurrentDictionary<Guid, StreamSend> _active = new();
    private readonly ConcurrentDictionary<string, StreamRateLimit> _hostLimits = new(StringComparer.OrdinalIgnoreCase);

    private readonly NodeServices _node;
    private readonly RandomNumberGenerator _random;
    private readonly Func<PeerAddress, string, string, PeerChannel> _open;

    /// <param name="node">The node.</param>
    /// <param name="recipients">Gets the recipient for replies.</param>
    /// <param name="random">Makes the IDs of streams.</param>
    /// <param name="open">Opens a bulk channel to a recipient at a peer, with a name for replies.</param>
    public StreamSender(
        NodeServices node, RecipientRegistry recipients, RandomNumberGenerator random, Func<PeerAddress, string, string,
            PeerChannel> open)
    {
        (_node, _random, _open) = (node, random, open);
        recipients.Register(ReplyName, new Recipient(OnReply) { IsOfStreams = true });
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
            throw new ArgumentException($"The {nameof(StreamOptions.GiveUpTimeout)} of the stream is {timeout}; allowed is up to {_longestTimeout}.");
        var id = NewId();
        var channel = _open(peer, options.Recipient, ReplyName);
        var content = open();
        var send = new StreamSend(_node, channel, id, name, content, options, HostLimit(peer));
        await using (send.ConfigureAwait(false))
        {
            _active[id] = send;
            try
            {
                // The caller continues while another thread reads the content.
                return await StreamThreads.Run(() => send.RunAsync(cancellationToken)).ConfigureAwait(false);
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
        _random.GetBytes(bytes);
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
