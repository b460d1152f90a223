using ActorUdp.Messaging;
using ActorUdp.Protocol;

namespace ActorUdp;

/// <summary>
/// Receives the messages for a name in batches, without copying or allocating. It runs on the transport's thread, so all peers
/// wait for it: it must be fast and never block. See <see cref="UdpTransport.Register(string, PayloadBatchHandler)"/>.
/// </summary>
/// <param name="batch">The messages. They are valid until the handler returns.</param>
public delegate void PayloadBatchHandler(ReceivedBatch batch);

/// <summary>
/// Messages for one name that arrived together, in the order in which they were sent. All have the same sender. They refer to the
/// receive buffer, for a <see cref="PayloadBatchHandler"/>.
/// </summary>
public readonly ref struct ReceivedBatch
{
    private readonly InboundHeading _heading;
    private readonly Recipient _recipient;
    private readonly ReadOnlySpan<byte> _first;
    private readonly MessageRun _following;
    private readonly byte _envelope;
    private readonly ref BatchProgress _progress;

    /// <param name="heading">The heading of all messages.</param>
    /// <param name="recipient">The recipient.</param>
    /// <param name="channel">The kind of channel.</param>
    /// <param name="first">The payload of the first message.</param>
    /// <param name="following">What follows the first message.</param>
    /// <param name="envelope">The envelope of messages that belong to the batch. The first other message ends it.</param>
    /// <param name="progress">Gets what the handler takes of <paramref name="following"/>.</param>
    internal ReceivedBatch(
        InboundHeading heading,
        Recipient recipient,
        ChannelKind channel,
        ReadOnlySpan<byte> first,
        MessageRun following,
        byte envelope,
        ref BatchProgress progress)
    {
        _heading = heading;
        _recipient = recipient;
        _first = first;
        _following = following;
        _envelope = envelope;
        _progress = ref progress;
        Channel = channel;
    }

    /// <summary>The kind of channel that carried the messages.</summary>
    public ChannelKind Channel { get; }

    /// <summary>The node that sent the messages.</summary>
    public PeerAddress Peer => _heading.Link.ReplyAddress;

    /// <summary>The channel for replies, as in <see cref="ReceivedPayload.ReplyTo"/>.</summary>
    public PeerChannel? ReplyTo => _heading.ReplyTo;

    /// <summary>The recipient's name.</summary>
    internal string Name => _heading.Name;

    /// <summary>Enumerates the messages. There is at least one.</summary>
    public Enumerator GetEnumerator() => new(this);

    /// <summary>Enumerates the messages of a batch.</summary>
    public ref struct Enumerator
    {
        private readonly ReceivedBatch _batch;
        private MessageRun _following;
        private ReadOnlySpan<byte> _payload;
        private int _taken;

        internal Enumerator(ReceivedBatch batch)
        {
            _batch = batch;
            _following = batch._following;
        }

        /// <summary>The current message.</summary>
        public readonly ReceivedPayload Current => new(_batch.Peer, _batch._heading, _batch.Channel, _payload);

        /// <summary>Takes the next message.</summary>
        /// <returns>False after the last one, or if the name has another recipient now.</returns>
        public bool MoveNext()
        {
            if (_taken == 0)
            {
                _taken = 1;
                _payload = _batch._first;
                return true;
            }
            if (_batch._recipient.IsRevoked
                || !_following.TryNext(out var message)
                || message.IsEmpty
                || message[0] != _batch._envelope)
            {
                _following = default;
                return false;
            }
            _payload = message[1..];
            _batch._progress.OnTaken(_taken++, _following.Position);
            return true;
        }
    }
}
