using System.Security.Cryptography;
using System.Text;
using ActorUdp.Endpoints;
using ActorUdp.Protocol;
using ActorUdp.Sockets;
using ActorUdp.Streams;

namespace ActorUdp;

/// <summary>Receives the streams for one name. Thread-safe.</summary>
public sealed class StreamReceiver : IAsyncDisposable
{
    /// <summary>The default name.</summary>
    public const string DefaultName = "streams";

    private const int MaximumStreams = 256;
    private const int MaximumStreamsPerHost = 64;
    private const int MaximumEnded = 256;

    // Received bytes that aren't stored yet are in memory. A host that sends many streams gets small windows: at most 62 MiB
    // together.
    private const int MaximumLargeWindows = 32;
    private const int MaximumLargeWindowsPerHost = 4;
    private const uint LargeWindow = OutgoingStream.MaximumWindow;
    private const uint SmallWindow = 512 << 10;

    private static readonly TimeSpan _checkInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan _tidyInterval = TimeSpan.FromMinutes(1);

    // A sender that gives up at the last moment must not find its stream ended.
    private static readonly TimeSpan _silenceMargin = TimeSpan.FromSeconds(5);

    private readonly NodeServices _node;
    private readonly StreamStore _store;
    private readonly Lock _lock = new();
    private readonly Dictionary<Guid, StreamReceive> _active = [];
    private readonly Dictionary<Guid, byte[]> _ended = [];
    private readonly Queue<Guid> _endedOrder = [];
    private readonly ITimer _silenceCheck;
    private readonly ITimer? _tidy;
    private readonly Task _replaced;
    private bool _isDisposed;

    /// <param name="node">The transport.</param>
    /// <param name="store">The store.</param>
    /// <param name="name">The name.</param>
    /// <param name="replaced">The end of an earlier receiver, which may use the same store.</param>
    internal StreamReceiver(NodeServices node, StreamStore store, string name, Task replaced)
    {
        _node = node;
        _store = store;
        _replaced = replaced;
        Name = name;
        _silenceCheck = node.Clock.Provider.CreateTimer(_ =>
            EndSilent(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        if (store.Parts is { } parts)
            _tidy = node.Clock.Provider.CreateTimer(_ => Tidy(parts), null, _tidyInterval, _tidyInterval);
    }

    /// <summary>The name that other nodes send to.</summary>
    public string Name { get; }

    /// <summary>The streams that are being received.</summary>
    public IReadOnlyList<StreamOffer> Active
    {
        get
        {
            lock (_lock)
                return [.. _active.Values.Where(stream => !stream.Ended.IsCompleted).Select(stream => stream.Offer)];
        }
    }

    /// <summary>
    /// Cancels a stream, and removes what is stored of it. The sender gets <see cref="StreamRefusal.Cancelled"/>.
    /// </summary>
    /// <param name="offer">One of <see cref="Active"/>.</param>
    /// <param name="reason">The explanation for the sender.</param>
    /// <returns>False if the stream has ended. If it is ending, it may still be stored.</returns>
    public bool Cancel(StreamOffer offer, string reason)
    {
        // If the content is being sent again, the earlier stream ends soon.
        var streams = ActiveWith(offer.ContentId);
        Array.ForEach(streams, stream => stream.Refuse(StreamRefusal.Cancelled, reason));
        return streams.Length > 0;
    }

    /// <summary>
    /// Ends all streams, and ignores new ones. What is stored is kept. Senders continue if
    /// <see cref="UdpTransport.ReceiveStreams"/> is called again for the name before they give up.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        StreamReceive[] streams;
        lock (_lock)
        {
            _isDisposed = true;
            streams = [.. _active.Values];
        }
        _tidy?.Dispose();
        await _silenceCheck.DisposeAsync().ConfigureAwait(false);
        Array.ForEach(streams, stream => stream.Suspend());
        await Task.WhenAll(streams.Select(stream => stream.Ended)).ConfigureAwait(false);
    }

    /// <summary>Called by the transport's thread.</summary>
    internal void OnMessage(in ReceivedPayload message)
    {
        if (message.ReplyTo is not { } sender)
            return;
        if (StreamFrame.Chunk.TryRead(message.Payload, out var id, out var offset, out var bytes))
        {
            if (Find(id) is { } stream)
                stream.OnChunk(offset, bytes);
        }
        else if (StreamFrame.TryDecode(message.Payload, out var frame))
        {
            OnFrame(frame, sender, message.Peer, message.Host);
        }
    }

    // The same content can be sent under several names at once.
    private static Guid ContentId(ulong host, StreamFrame.Offer offer) =>
        new(
            SHA256.HashData(Encoding.UTF8.GetBytes($"{HostCounts.LongNumberOf(host)}\n{offer.Content}\n{offer.Name}"))
                .AsSpan(0, 16));

    // The disk may block.
    private void Tidy(IdleParts parts)
    {
        if (parts.HasExpired)
            _node.Environment.StreamThreads.Start(parts.RemoveExpired);
    }

    private StreamReceive[] ActiveWith(Guid content)
    {
        lock (_lock)
            return [.. _active.Values.Where(stream => stream.Offer.ContentId == content)];
    }

    // Only the sender knows the random ID, whatever address it has now.
    private StreamReceive? Find(Guid id)
    {
        lock (_lock)
            return _active.GetValueOrDefault(id);
    }

    private void OnFrame(StreamFrame frame, PeerChannel sender, PeerAddress peer, ulong host)
    {
        if (Find(frame.Id) is { } stream)
        {
            stream.OnFrame(frame, sender);
            return;
        }
        byte[]? end;
        lock (_lock)
            _ended.TryGetValue(frame.Id, out end);
        if (end is not null)
            sender.TrySend(end);
        else if (frame is StreamFrame.Offer offer)
            Begin(offer, sender, peer, host);
        else if (frame is StreamFrame.Query or StreamFrame.Finish)
            sender.TrySend(new StreamFrame.OfferAgain(frame.Id).Encode());
    }

    private void Begin(StreamFrame.Offer offer, PeerChannel sender, PeerAddress peer, ulong host)
    {
        StreamReceive stream;
        StreamReceive[] earlier;
        lock (_lock)
        {
            if (_isDisposed)
            {
                // The sender asks again, and may find a new receiver.
                return;
            }

            // A sender may hear of the end of a stream, and offer the next one, before the first is removed here.
            StreamReceive[] running = [.. _active.Values.Where(s => !s.Ended.IsCompleted)];
            var ofHost = running.Count(s => s.Host == host);
            if (ofHost >= MaximumStreamsPerHost || running.Length >= MaximumStreams)
            {
                var text = $"the receiver is processing {running.Length} streams, {ofHost} of them from this host";
                sender.TrySend(new StreamFrame.Refuse(offer.Id, StreamRefusal.TooManyStreams, text).Encode());
                return;
            }
            var content = ContentId(host, offer);
            earlier = ActiveWith(content);
            var isLarge = ofHost < MaximumLargeWindowsPerHost && _active.Count < MaximumLargeWindows;
            stream = new StreamReceive(
                _node,
                host,
                new StreamOffer(content, peer, offer.Name, offer.Length < 0 ? null : offer.Length, offer.Metadata)
                {
                    IsPublic = (offer.Attempt & StreamFrame.Offer.PublicBit) != 0,
                    Lifetime = TransientId.LifetimeOf(offer.Content),
                },
                new IncomingStream(offer, isLarge ? LargeWindow : SmallWindow),
                sender);
            _active.Add(offer.Id, stream);
            if (_active.Count == 1)
                _silenceCheck.Change(_checkInterval, _checkInterval);
        }
        Array.ForEach(earlier, s => s.Refuse(StreamRefusal.Superseded, "the same content is being sent again"));
        _ = RunAsync();

        async Task RunAsync()
        {
            var before = Task.WhenAll([_replaced, .. earlier.Select(s => s.Ended)]);
            var storing = _node.Environment.StreamThreads.Run(() => stream.RunAsync(_store, before));
            Remove(offer.Id, await storing.ConfigureAwait(false));
        }
    }

    private void Remove(Guid id, byte[]? end)
    {
        lock (_lock)
        {
            _active.Remove(id);
            if (end is not null && _ended.TryAdd(id, end))
                _endedOrder.Enqueue(id);
            if (_endedOrder.Count > MaximumEnded)
                _ended.Remove(_endedOrder.Dequeue());
            if (_active.Count == 0 && !_isDisposed)
                _silenceCheck.Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }
    }

    private void EndSilent()
    {
        var limit = _node.Clock.Now.Plus(-MonotonicNanos.ToNanos(_node.Settings.GiveUpTimeout + _silenceMargin));
        StreamReceive[] silent;
        lock (_lock)
            silent = [.. _active.Values.Where(s => s.Heard < limit)];
        Array.ForEach(silent, stream => stream.Suspend());
    }
}
