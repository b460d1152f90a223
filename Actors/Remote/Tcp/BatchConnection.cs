using ActorUdp.Sockets;
using Akka.Remote.Transport;
using Google.Protobuf;

namespace ActorUdp.Remote.Tcp;

/// <summary>
/// A TCP connection of Akka's remoting that also carries <see cref="BatchFrames"/>, if the first frames of both ends offer that.
/// Akka doesn't see those, which saves most copies of each byte. It still opens, uses and ends the connection. Thread-safe.
/// </summary>
internal sealed class BatchConnection : AssociationHandle, IHandleEventListener, IBatchConnection
{
    private readonly AssociationHandle _inner;
    private readonly IBatchSocket _socket;
    private readonly long _maximumFrame;
    private readonly Address? _dialed;
    private readonly Lock _ending = new();
    private IHandleEventListener? _akka;
    private bool _hasOffered;
    private volatile bool _hasEnded;

    // The node at the other end, if it has offered batches.
    private volatile Address? _peer;
    private volatile int _frameLimit;

    // Only for the thread that reads.
    private bool _hasRead;
    private (IDatagramHandler Router, ActorAddress Source)? _route;

    /// <param name="inner">The connection.</param>
    /// <param name="socket">Sends and gets the datagrams.</param>
    /// <param name="maximumFrame">The largest frame that this node reads.</param>
    /// <param name="dialed">The address that this node has dialed. Null: it has accepted the connection.</param>
    public BatchConnection(AssociationHandle inner, IBatchSocket socket, long maximumFrame, Address? dialed)
        : base(inner.LocalAddress, inner.RemoteAddress)
    {
        _inner = inner;
        _socket = socket;
        _maximumFrame = maximumFrame;
        _dialed = dialed;
        ReadHandlerSource.Task.ContinueWith(
            akka => BeginReading(akka.Result), CancellationToken.None,
            TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
    }

    /// <summary>Is disposed when the connection ends.</summary>
    public IDisposable? Visit { get; init; }

    public bool IsDialed => _dialed is not null;

    public bool HasEnded => _hasEnded;

    /// <summary>Called by Akka, for one frame at a time.</summary>
    public override bool Write(ByteString payload)
    {
        // A listener only answers the dialer's offer.
        var mayOffer = IsDialed || _peer is not null;
        var isOfferDue = mayOffer && !_hasOffered && _socket.Connections.AreOffered;
        var offers = isOfferDue && PduInternals.OriginIn(payload) is not null;
        if (!_inner.Write(offers ? BatchFrames.AddOffer(payload, _maximumFrame) : payload))
        {
            // Until a dialer has written its first frame, Akka ignores the end of the connection, and tries for 15 s.
            return IsDialed && PduInternals.OriginIn(payload) is not null;
        }
        _hasOffered |= offers;
        if (PduInternals.IsMessage(payload.Span))
            OnUsedByAkka();
        return true;
    }

    public bool TryWrite(ReadOnlySpan<byte> batch, int segment) => BatchFrames.TryWrite(_inner, batch, segment, _frameLimit);

    public void Notify(IHandleEvent ev)
    {
        if (ev is Disassociated)
            End();
        if (ev is not InboundPayload { Payload: var payload } || !TryTake(payload))
            _akka!.Notify(ev);
    }

    [Obsolete("Only for Akka.")]
    public override void Disassociate()
    {
        End();
        _inner.Disassociate();
    }

    private void BeginReading(IHandleEventListener akka)
    {
        _akka = akka;
        _inner.ReadHandlerSource.TrySetResult(this);
    }

    private bool TryTake(ByteString payload)
    {
        if (!_hasRead)
        {
            ReadOffer(payload);
            return false;
        }
        if (_peer is not { } peer || !BatchFrames.IsBatch(payload.Span))
            return false;
        _route ??= _socket.TryRoute(peer, this);
        if (_route is var (router, source))
            BatchFrames.Read(payload.Memory, router, source);
        return true;
    }

    private void ReadOffer(ByteString first)
    {
        _hasRead = true;
        if (BatchFrames.OfferIn(first) is not { } maximumFrame)
            return;
        _frameLimit = BatchFrames.LimitFor(maximumFrame);
        _peer = PeerIn(first);
    }

    private Address? PeerIn(ByteString first)
    {
        if (PduInternals.OriginIn(first) is not var (system, host, port))
            return null;
        var isValid = Address.TryParse($"akka.{LocalAddress.Protocol}://{system}@{host}:{port}", out var claimed);
        return isValid && AkkaAddresses.TryToPeer(claimed, out _) ? claimed : null;
    }

    private void OnUsedByAkka()
    {
        // A node that was dialed must not get the datagrams for another address that it claims.
        if (_peer is not { } peer || _dialed?.WithProtocol(peer.Protocol).Equals(peer) == false)
            return;
        lock (_ending)
        {
            if (!_hasEnded)
                _socket.Connections.OnUsed(peer, this);
        }
    }

    private void End()
    {
        Visit?.Dispose();
        lock (_ending)
        {
            _hasEnded = true;
            if (_peer is { } peer)
                _socket.Connections.OnEnded(peer, this);
        }
    }
}
