using System.Buffers;
using System.Net.Sockets;
using System.Threading.Channels;
using ActorUdp.Security;
using ActorUdp.Sockets;
using Akka.Remote.Transport;
using Google.Protobuf;

namespace ActorUdp.Remote.Tcp;

/// <summary>One connection of the <see cref="TcpTransport"/>. One task reads, and one writes. Thread-safe.</summary>
/// <param name="owner">The transport.</param>
/// <param name="remote">The other end, for Akka.</param>
/// <param name="network">The connection.</param>
/// <param name="handshake">Its successful handshake; null without TLS.</param>
/// <param name="first">The frame that a dialer has sent; null if this node has dialed.</param>
internal sealed class TcpAssociation(
    TcpTransport owner, Address remote, ITcpConnection network, TcpHandshake? handshake, ByteString? first)
    : AssociationHandle(owner.Address, remote), IPeerStream
{
    private const int BatchSize = 64 << 10;
    private const long RenewalIntervalMilliseconds = 2_000;

    private readonly Channel<(int Head, ByteString Payload)> _unsent =
        Channel.CreateUnbounded<(int, ByteString)>(new() { SingleReader = true });

    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile TcpHandshake? _handshake = handshake;
    private volatile bool _isClosing;
    private Pause? _pause;
    private long _unsentBytes;
    private long _renewAt;

    public required PeerAddress Peer { get; init; }

    public PeerCredentials? Credentials => _handshake?.Credentials;

    private Stream Stream => (Stream?)_handshake?.Stream ?? network.Stream;

    private bool IsDial => first is null;

    public override bool Write(ByteString payload)
    {
        if (Volatile.Read(ref _unsentBytes) > owner.MaximumUnsent)
            return false;
        Interlocked.Add(ref _unsentBytes, payload.Length);
        return _unsent.Writer.TryWrite((payload.Length, payload));
    }

    [Obsolete("Only for Akka.")]
    public override void Disassociate() => _ = CloseAsync();

    /// <summary>Sends what is left, and waits until the peer closes. Unread bytes cause a reset, which loses data.</summary>
    public async Task CloseAsync()
    {
        _isClosing = true;
        _unsent.Writer.TryComplete();
        await _ended.Task.WaitAsync(owner.FlushTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Abort();
    }

    public void Abort()
    {
        _unsent.Writer.TryComplete();
        _ended.TrySetResult();
        network.Dispose();
    }

    public void Renew()
    {
        if (_handshake is not { IsAgreed: true } || Environment.TickCount64 < _renewAt)
            return;
        _renewAt = Environment.TickCount64 + RenewalIntervalMilliseconds;
        if (IsDial)
            BeginPause();
        else
            _unsent.Writer.TryWrite((ClassicFrames.AskForPause, ByteString.Empty));
    }

    /// <summary>Completes, never with an error, when the connection has ended.</summary>
    public async Task RunAsync()
    {
        var writing = WriteAsync();
        var reason = DisassociateInfo.Unknown;
        try
        {
            await UnlessEndedAsync(ReadHandlerSource.Task).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            var akka = await ReadHandlerSource.Task.ConfigureAwait(false);
            if (first is not null)
                akka.Notify(new InboundPayload(first));
            Action<ByteString> deliver = payload => Deliver(akka, payload);
            while (await FrameReader.ReadAsync(Stream, owner.Settings.Frames, deliver, IsPause).ConfigureAwait(false))
                await RepeatHandshakeAsync().ConfigureAwait(false);
        }
        catch (InvalidDataException e)
        {
            owner.Warn(Peer, $"is closed: {e.Message}");
        }
        catch (Exception e)
        {
            // As with DotNetty. Akka logs the end of the association.
            if (e.InnerException is SocketException { SocketErrorCode: SocketError.ConnectionReset })
                reason = DisassociateInfo.Shutdown;
        }
        Abort();
        _ = ReadHandlerSource.Task.ContinueWith(akka => akka.Result.Notify(new Disassociated(reason)), TaskScheduler.Default);
        await writing.ConfigureAwait(false);
        _handshake?.Dispose();
    }

    private async Task UnlessEndedAsync(Task task)
    {
        if (await Task.WhenAny(task, _ended.Task).ConfigureAwait(false) != task)
            throw new OperationCanceledException();
    }

    private void Deliver(IHandleEventListener akka, ByteString payload)
    {
        if (!_isClosing)
            akka.Notify(new InboundPayload(payload));
    }

    /// <summary>The dialer pauses first, and begins the handshake when the listener has paused, too.</summary>
    private bool IsPause(int head)
    {
        var mayRenew = _handshake is { IsAgreed: true };
        if (mayRenew && head == ClassicFrames.Pause && (!IsDial || Volatile.Read(ref _pause) is not null))
            return IsDial || BeginPause();
        if (!mayRenew || head != ClassicFrames.AskForPause || !IsDial)
        {
            throw new InvalidDataException(
                $"a frame has {(uint)head} bytes, but maximum-frame-size is {owner.Settings.Frames.Maximum} here.");
        }
        BeginPause();
        return false;
    }

    private bool BeginPause() => Interlocked.CompareExchange(ref _pause, new(), null) is null
        && _unsent.Writer.TryWrite((ClassicFrames.Pause, ByteString.Empty));

    private async Task RepeatHandshakeAsync()
    {
        var pause = _pause!;
        await UnlessEndedAsync(pause.Written.Task).ConfigureAwait(false);
        var (previous, next) = (_handshake!, _handshake!.Next());

        // The writer limits the time.
        await next.RunAsync(CancellationToken.None).ConfigureAwait(false);
        using var unused = next is { IsAgreed: true, Failure: null } ? previous : next;
        if (!next.IsAgreed)
            throw new InvalidDataException(next.Failure?.Text);
        if (next.Failure is { } failure)
            owner.Warn(Peer, $"keeps its previous keys, because a repeated TLS handshake failed: {failure.Text}");
        else
            _handshake = next;
        Volatile.Write(ref _pause, null);
        pause.Over.SetResult();
    }

    private async Task WriteAsync()
    {
        try
        {
            var batch = new ArrayBufferWriter<byte>();
            while (await _unsent.Reader.WaitToReadAsync().ConfigureAwait(false))
            {
                Pause? pause = null;
                while (pause is null && batch.WrittenCount < BatchSize && _unsent.Reader.TryRead(out var frame))
                {
                    owner.Settings.Frames.Write(batch, frame.Head, frame.Payload.Span);
                    Interlocked.Add(ref _unsentBytes, -frame.Payload.Length);
                    pause = frame.Head == ClassicFrames.Pause ? _pause : null;
                }
                await Stream.WriteAsync(batch.WrittenMemory).ConfigureAwait(false);
                batch = batch.Capacity > 4 * BatchSize ? new() : batch;
                batch.ResetWrittenCount();
                if (pause is not null)
                {
                    pause.Written.SetResult();
                    await UnlessEndedAsync(pause.Over.Task).WaitAsync(owner.Settings.Timeout).ConfigureAwait(false);
                }
            }
            network.EndSending();
        }
        catch (Exception)
        {
            // The reader delivers what has arrived, and tells Akka.
            _unsent.Writer.TryComplete();
            await _ended.Task.WaitAsync(owner.FlushTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            Abort();
        }
    }

    private sealed class Pause
    {
        public TaskCompletionSource Written { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Over { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
