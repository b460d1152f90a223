using System.Collections.Concurrent;
using ActorUdp.Configuration;
using ActorUdp.Endpoints;
using ActorUdp.Messaging;
using ActorUdp.Protocol;

namespace ActorUdp.Streams;

/// <summary>Sends one stream: reads the content, and moves frames between <see cref="OutgoingStream"/> and the peer.</summary>
internal sealed class StreamSend : IAsyncDisposable
{
    private const int MaximumWaitingFrames = 64;

    private static readonly TimeSpan _tick = TimeSpan.FromMilliseconds(100);

    // A Channel would wake its reader through the thread pool, which a simulation doesn't control.
    private readonly ConcurrentQueue<StreamFrame> _inbox = new();
    private readonly ChangeSignal _news = new();

    private readonly NodeServices _node;
    private readonly PeerChannel _channel;
    private readonly string _name;
    private readonly StreamContent _content;
    private readonly StreamOptions _options;
    private readonly OutgoingStream _stream;
    private readonly StreamWindow _window;
    private readonly StreamRateLimit[] _limits;
    private readonly MonotonicNanos _started;
    private readonly SignOfLife _life;
    private readonly ITimer _ticks;
    private readonly CancellationTokenSource _ended = new();
    private CancellationToken _caller;
    private Task? _reading;
    private long _sent;

    public StreamSend(NodeServices node, PeerChannel channel, Guid id, string name, StreamContent content, StreamOptions options,
        StreamRateLimit hostLimit)
    {
        _node = node;
        _channel = channel;
        _name = name;
        _content = content;
        _options = options;
        _started = node.Clock.Now;
        _limits = options.RateLimit is null ? [hostLimit] : [hostLimit, options.RateLimit];
        var giveUp = options.GiveUpTimeout ?? node.Settings.GiveUpTimeout;
        var contentId = options.ContentId ?? content.Id ?? TransientId.Create(node.NewId(), giveUp);
        _stream = new OutgoingStream(id, contentId, name, content.Length, options.Metadata, giveUp, _started)
        {
            IsPublic = options.IsPublic || content.IsPublic,
        };
        _window = new StreamWindow(id, content, ChunkLength(_limits), OnContentFailed);
        _life = new SignOfLife(id, channel, _started);
        _ticks = node.Clock.Provider.CreateTimer(_ => OnTick(), null, _tick, _tick);
    }

    /// <summary>Called by any thread with the receiver's answers.</summary>
    public void OnFrame(StreamFrame frame)
    {
        // The receiver repeats lost answers.
        if (_inbox.Count < MaximumWaitingFrames)
            _inbox.Enqueue(frame);
        _news.Raise();
    }

    public async Task<StreamResult> RunAsync(CancellationToken cancellationToken)
    {
        _caller = cancellationToken;
        try
        {
            while (_stream.Outcome is null)
            {
                // WhenAny below completes normally.
                cancellationToken.ThrowIfCancellationRequested();
                var news = _news.Next;
                ReadInbox();
                EndIfRejected();
                if (_stream.PollFrame(_node.Clock.Now) is { } frame)
                {
                    await SendAsync(frame.Encode(), cancellationToken).ConfigureAwait(true);
                }
                else if (_stream.Outcome is null && !await SendChunkAsync(cancellationToken).ConfigureAwait(true))
                {
                    // Content can come slowly. Answers are processed meanwhile.
                    var inbox = news.WaitAsync(cancellationToken);
                    var next = _reading is null ? inbox : Task.WhenAny(_reading, inbox);
                    await next.ConfigureAwait(true);
                }
            }
        }
        catch (Exception e) when (IsCancellation(e is StreamContentException ? e.InnerException : e))
        {
            Cancel("the sender cancelled the stream");
            throw new OperationCanceledException(cancellationToken);
        }
        catch (StreamContentException e)
        {
            _stream.Fail(StreamStatus.ContentFailed, e.Message);
        }
        catch
        {
            Cancel("the sending application failed");
            throw;
        }

        // The text for the caller may contain paths, or a message of the application.
        var outcome = _stream.Outcome;
        if (outcome.Status is StreamStatus.ContentFailed)
            Cancel("the sender could not read the content, or it has changed");
        return new StreamResult(
            outcome.Status, outcome.Refusal, TextOf(outcome), _stream.Stored, _sent, _window.Hash, (int)_stream.Attempts,
                _node.Clock.Now - _started);
    }

    public async ValueTask DisposeAsync()
    {
        await _ticks.DisposeAsync().ConfigureAwait(true);
        await TryAsync(() => new(_node.Environment.StreamThreads.CancelAsync(_ended))).ConfigureAwait(true);
        await (_reading ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _ended.Dispose();
        _window.Dispose();
        await TryAsync(_content.DisposeAsync).ConfigureAwait(true);

        // The application's code may still run, if it ignores the token.
        _ = TryAsync(() => new(_content.Stopped));
    }

    // Chunks of 50 ms keep the rate even.
    private static int ChunkLength(StreamRateLimit[] limits) =>
        (int)Math.Clamp(limits.Min(limit => limit.BytesPerSecond) / 20, StreamRateLimit.Minimum, OutgoingStream.MinimumWindow);

    private void OnTick()
    {
        _news.Raise();
        _life.OnTick(_node.Clock.Now);
    }

    /// <summary>Waiting doesn't help if the peer has said that it doesn't talk to this node.</summary>
    private void EndIfRejected()
    {
        if (_channel.Unavailable is not { Reason: UnavailableReason.Rejected or UnavailableReason.TlsFailed } cause)
            return;
        var passesByItself = cause.Reject is RejectReason.ShuttingDown or RejectReason.TooManyConnections;
        if (!passesByItself)
            _stream.OnFrame(new StreamFrame.Refuse(_stream.Id, StreamRefusal.NotAccepted, cause.Message), _node.Clock.Now);
    }

    private string TextOf(StreamOutcome outcome)
    {
        if (outcome.Status != StreamStatus.Unreachable || _node.IsShuttingDown)
            return outcome.Text;
        var cause = _channel.Unavailable?.Message ?? $"check that {_channel.Peer} has a receiver named '{_channel.Recipient}'";
        return $"{outcome.Text}: {cause}";
    }

    // What can't be closed must not hide the result.
    private async Task TryAsync(Func<ValueTask> action)
    {
        try
        {
            await action().ConfigureAwait(true);
        }
        catch (Exception e)
        {
            OnContentFailed(e);
        }
    }

    // The content often uses the caller's token, too.
    private bool IsCancellation(Exception? thrown) => thrown is OperationCanceledException && _caller.IsCancellationRequested;

    private void OnContentFailed(Exception thrown)
    {
        if (!IsCancellation(thrown))
            Log("Reading the content", thrown);
    }

    private void Log(string callback, Exception thrown) =>
        _node.Callbacks.OnFailed(callback, thrown, $"stream {SettingKind.Quote(_name)} to {_channel.Peer}");

    private void ReadInbox()
    {
        while (_inbox.TryDequeue(out var frame))
        {
            var stored = _stream.Stored;
            _stream.OnFrame(frame, _node.Clock.Now);
            if (_stream.Stored != stored)
                ReportProgress();
        }
    }

    private void ReportProgress()
    {
        try
        {
            _options.Progress?.Report(_stream.Stored);
        }
        catch (Exception e) when (!IsCancellation(e))
        {
            Log("The receiver of the progress", e);
            throw;
        }
    }

    /// <returns>False if there is nothing to send now.</returns>
    private async ValueTask<bool> SendChunkAsync(CancellationToken cancellationToken)
    {
        if (_reading is { IsCompleted: false })
            return false;
        if (_reading is not null)
        {
            await _reading.ConfigureAwait(true);
            _reading = null;
            ReportEnd();
            return true;
        }
        _window.Release(_stream.Stored);
        if (_stream.Room == 0 || _stream.Position == _window.Length)
            return false;
        var read = _window.ReadAsync(_stream.Position, _ended.Token);
        if (!read.IsCompleted)
        {
            // The window keeps the chunk.
            _reading = read.AsTask();
            return false;
        }
        var next = await read.ConfigureAwait(true);
        ReportEnd();
        if (next is not { Length: > 0 } chunk)
            return true;
        if (chunk.End - _stream.Position > _stream.Room)
            return false;
        foreach (var limit in _limits)
        {
            var wait = limit.Reserve(chunk.Length, _node.Clock.Now - MonotonicNanos.Zero);
            if (wait > TimeSpan.Zero)
                await Task.Delay(wait, _node.Clock.Provider, cancellationToken).ConfigureAwait(true);
        }
        if (await SendAsync(chunk.Message, cancellationToken).ConfigureAwait(true))
        {
            _stream.OnSent(chunk.End);
            _sent += chunk.Length;
        }
        return true;
    }

    private void ReportEnd()
    {
        if (_window.Length is { } length)
            _stream.OnEnd(length, _window.Hash);
    }

    private async ValueTask<bool> SendAsync(ReadOnlyMemory<byte> message, CancellationToken cancellationToken)
    {
        var result = await _channel.SendOwnedAsync(message, cancellationToken).ConfigureAwait(true);
        _life.OnSent(_node.Clock.Now);
        if (_node.IsShuttingDown)
            _stream.Fail(StreamStatus.Unreachable, "this node is shutting down");
        else if (result != SendResult.Accepted)
            _stream.OnLost(_node.Clock.Now);
        return result == SendResult.Accepted;
    }

    // Waits for space in the queue, which is often full while a stream is sent. The caller doesn't wait.
    private void Cancel(string text) => _ = _channel.SendAsync(new StreamFrame.Cancel(_stream.Id, text).Encode()).AsTask();
}
