using System.Buffers;
using System.IO.Pipelines;
using System.Security.Cryptography;
using ActorUdp.Configuration;
using ActorUdp.Diagnostics;
using ActorUdp.Endpoints;
using ActorUdp.Protocol;

namespace ActorUdp.Streams;

/// <summary>Receives one stream. The transport's thread queues chunks, and a task stores them.</summary>
internal sealed class StreamReceive(NodeServices node, ulong host, StreamOffer offer, IncomingStream stream, PeerChannel sender)
{
    private readonly Lock _lock = new();

    // Received bytes that aren't stored yet. IncomingStream limits them. Small chunks share a buffer, so that they need no more
    // memory.
    private readonly Pipe _received =
        new(new PipeOptions(pauseWriterThreshold: 0, minimumSegmentSize: 64 * 1024, useSynchronizationContext: true));
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _stopped = new();
    private readonly MonotonicNanos _started = node.Clock.Now;
    private PeerChannel _sender = sender;
    private long _heard = node.Clock.Now.Value;

    public ulong Host => host;

    public StreamOffer Offer => offer;

    /// <summary>Completes when nothing is stored any more.</summary>
    public Task Ended => _ended.Task;

    /// <summary>When the sender was heard last.</summary>
    public MonotonicNanos Heard => new(Volatile.Read(ref _heard));

    private string Description => $"stream {SettingKind.Quote(offer.Name)} from {offer.Peer}";

    // No later send can continue content without an ID.
    private bool HasSenderGivenUp => node.Clock.Now - Heard > offer.Lifetime;

    private StreamFrame? End
    {
        get
        {
            lock (_lock)
                return stream.End;
        }
    }

    /// <summary>The sender's hash, if all bytes are stored.</summary>
    private StreamFrame.Finish? Finish
    {
        get
        {
            lock (_lock)
                return stream.IsComplete ? stream.Finish : null;
        }
    }

    public void OnFrame(StreamFrame frame, PeerChannel from)
    {
        Volatile.Write(ref _heard, node.Clock.Now.Value);
        lock (_lock)
        {
            _sender = from;
            if (frame is StreamFrame.Cancel cancel)
                stream.Refuse(StreamRefusal.Cancelled, cancel.Text);
            else
                stream.OnFrame(frame);
        }
        _received.Reader.CancelPendingRead();
        Answer();
    }

    public void OnChunk(long offset, ReadOnlySpan<byte> bytes)
    {
        Volatile.Write(ref _heard, node.Clock.Now.Value);
        lock (_lock)
        {
            var added = _stopped.IsCancellationRequested ? 0 : stream.OnChunk(offset, bytes.Length);
            if (added > 0)
            {
                bytes[^added..].CopyTo(_received.Writer.GetSpan(added));
                _received.Writer.Advance(added);
                _ = _received.Writer.FlushAsync();
                return;
            }
        }
        Answer();
    }

    /// <summary>Ends the stream and removes what is stored.</summary>
    public void Refuse(StreamRefusal reason, string text) => Update(s => s.Refuse(reason, text));

    /// <summary>Stops storing. If the stream wasn't refused, what is stored is kept.</summary>
    public void Suspend() => _ = TryAsync(() => new(node.Environment.StreamThreads.CancelAsync(_stopped)));

    /// <summary>Stores the content.</summary>
    /// <param name="store">The store.</param>
    /// <param name="earlier">The end of earlier attempts that use the same place.</param>
    /// <returns>The final answer, or null if the stream was suspended.</returns>
    public async Task<byte[]?> RunAsync(StreamStore store, Task earlier)
    {
        var wait = new TransferWait(node, $"The {Description}");
        StreamTarget? target = null;
        var hasStoreFailed = false;
        try
        {
            await wait.ForAsync(StreamWaitReason.Earlier, earlier).ConfigureAwait(true);
            target = await store.OpenAsync(offer, wait, _stopped.Token).ConfigureAwait(true);
            while (!await StoreAsync(target).ConfigureAwait(true))
            {
                // What an earlier attempt stored was damaged, or belongs to other content. Begin again.
                await target.DiscardAsync().ConfigureAwait(true);
                await target.DisposeAsync().ConfigureAwait(true);
                target = null;
                Update(s => s.OnDiscarded());
                target = await store.OpenAsync(offer, wait, _stopped.Token).ConfigureAwait(true);
            }
        }
        catch (OperationCanceledException) when (_stopped.IsCancellationRequested)
        {
        }
        catch (Exception e)
        {
            Log(e);
            hasStoreFailed = e is not StreamRefusedException;
            (var reason, var text) = StorageFault.Of(e, isOwnFolder: store.Parts is not null);
            Refuse(reason, text);
        }

        // A newer attempt continues with what is stored, but never after a failed write or flush.
        var isOver = End is null ? HasSenderGivenUp : End is StreamFrame.Refuse { Reason: not StreamRefusal.Superseded };
        var isUseless = isOver || hasStoreFailed;
        if (target is not null)
        {
            if (isUseless)
                await TryAsync(target.DiscardAsync).ConfigureAwait(true);
            await TryAsync(target.DisposeAsync).ConfigureAwait(true);
        }
        lock (_lock)
        {
            _received.Writer.Complete();
            _received.Reader.Complete();
        }
        _ended.SetResult();
        Answer();
        node.Events.Publish(End switch
        {
            StreamFrame.Completed => new StreamReceived(offer.Peer, offer.Name, stream.Stored, node.Clock.Now - _started),
            StreamFrame.Refuse refuse => new StreamInterrupted(offer.Peer, offer.Name, refuse.Reason, refuse.Text),
            _ => new StreamInterrupted(
                offer.Peer, offer.Name, null,
                $"nothing was received for a long time; {(isUseless ? 0 : stream.Stored)} bytes are kept"),
        });
        return End?.Encode();
    }

    // What can't be removed or closed must not hide the result. The application's store can throw anything.
    private async Task TryAsync(Func<ValueTask> action)
    {
        try
        {
            await action().ConfigureAwait(true);
        }
        catch (Exception e)
        {
            Log(e);
        }
    }

    private void Log(Exception thrown)
    {
        if (thrown is EngineFailedException engine)
            node.Callbacks.OnFailed($"IConsensusHandler.{engine.Callback}", engine.InnerException!, Description);
        else if (thrown is not StreamRefusedException)
            node.Callbacks.OnFailed("The store", thrown, Description);
    }

    /// <returns>False if an earlier attempt stored something else.</returns>
    private async Task<bool> StoreAsync(StreamTarget target)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var earlier = await HashStoredAsync(target, hash).ConfigureAwait(true);
        if (earlier > offer.Length)
            return false;
        Update(s => s.OnOpened(earlier));
        StreamFrame.Finish? finish;
        while ((finish = Finish) is null)
        {
            var read = await _received.Reader.ReadAsync(_stopped.Token).ConfigureAwait(true);
            var bytes = read.Buffer.First;
            if (!bytes.IsEmpty)
            {
                StreamThreads.Append(hash, bytes.Span);
                await target.WriteAsync(bytes, _stopped.Token).ConfigureAwait(true);
            }
            var length = bytes.Length;
            _received.Reader.AdvanceTo(read.Buffer.GetPosition(length));
            if (length > 0)
                Update(s => s.OnStored(length));
        }
        if (!hash.GetHashAndReset().AsSpan().SequenceEqual(finish.Hash.Span))
        {
            return earlier > 0 ? false : throw new StreamRefusedException(
                StreamRefusal.HashMismatch, "the received bytes don't have the hash that the sender computed");
        }
        await target.CompleteAsync(finish.Hash, _stopped.Token).ConfigureAwait(true);
        Update(s => s.Complete());
        return true;
    }

    private async Task<long> HashStoredAsync(StreamTarget target, IncrementalHash hash)
    {
        if (target.OpenStored() is not { } stored)
            return 0;
        long length = 0;
        var buffer = ArrayPool<byte>.Shared.Rent(OutgoingStream.MinimumWindow);
        await using (stored.ConfigureAwait(true))
        {
            while (await StreamThreads.ReadAsync(stored, buffer, _stopped.Token).ConfigureAwait(true) is > 0 and int read)
            {
                StreamThreads.Append(hash, buffer.AsSpan(0, read));
                length += read;
            }
        }
        ArrayPool<byte>.Shared.Return(buffer);
        return length;
    }

    private void Update(Action<IncomingStream> change)
    {
        lock (_lock)
            change(stream);
        Answer();
    }

    private void Answer()
    {
        while (true)
        {
            StreamFrame? frame;
            PeerChannel to;
            lock (_lock)
            {
                // The sender hears of the end when nothing incomplete is left.
                frame = stream.PollFrame(mayEnd: _ended.Task.IsCompleted);
                to = _sender;
            }
            if (frame is null)
                break;
            to.TrySend(frame.Encode());
        }
        if (End is not null)
        {
            // The store may be waiting for something.
            Suspend();
        }
    }
}
