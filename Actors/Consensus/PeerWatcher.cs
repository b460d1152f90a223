using ActorUdp.Endpoints;
using ActorUdp.Protocol;

namespace ActorUdp.Consensus;

/// <summary>Reports unreachable replicas to the engine, and removes learned replicas that have been silent for long.</summary>
internal sealed class PeerWatcher : ReceiveActor, IWithTimers
{
    private static readonly TimeSpan _forgetAfter = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan _forgetInterval = TimeSpan.FromMinutes(1);

    private readonly ReplicaRegistry _replicas;
    private readonly IConsensusHandler _handler;
    private readonly Func<MonotonicNanos> _now;
    private readonly ILoggingAdapter _log = TransportLog.Of(Context);

    /// <param name="replicas">The replicas.</param>
    /// <param name="handler">The engine.</param>
    /// <param name="now">The transport's clock.</param>
    public PeerWatcher(ReplicaRegistry replicas, IConsensusHandler handler, Func<MonotonicNanos> now)
    {
        _replicas = replicas;
        _handler = handler;
        _now = now;
        Receive<PeerConnected>(e => OnAvailable(e.Peer));
        Receive<PeerReachable>(e => OnAvailable(e.Peer));
        Receive<PeerUnreachable>(e => OnUnavailable(e.Peer, e.Reason));
        Receive<PeerRejected>(e => OnUnavailable(e.Peer, UnavailableReason.Rejected, e.Reason));
        Receive<PeerClosed>(e => OnUnavailable(e.Peer, UnavailableReason.Closed));
        Receive<TlsFailed>(e => OnUnavailable(e.Peer, UnavailableReason.TlsFailed), e => !e.IsInbound);
        Receive<MessagesUndelivered>(OnUndelivered);
        Receive<Forget>(_ => _replicas.ForgetSilent(_now().Value - MonotonicNanos.ToNanos(_forgetAfter)));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(ReplicaRegistry replicas, IConsensusHandler handler, Func<MonotonicNanos> now) =>
        LocalProps.Of(() => new PeerWatcher(replicas, handler, now));

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(PeerEvent));
        Timers.StartPeriodicTimer(nameof(Forget), Forget.Instance, _forgetInterval);

        // The engine may have sent before this actor has subscribed.
        foreach (var peer in _replicas.Peers)
        {
            if (peer.Unavailable is { } cause)
                OnUnavailable(peer.Peer, cause.Reason, cause.Reject);
        }
    }

    // Most events are about messages of other users of the transport.
    protected override void Unhandled(object message)
    {
    }

    private void OnAvailable(PeerAddress address)
    {
        if (_replicas.FindPeer(address) is { } peer)
            peer.IsReported = false;
    }

    private void OnUnavailable(PeerAddress address, UnavailableReason reason, RejectReason? reject = null)
    {
        if (_replicas.FindPeer(address) is { } peer)
        {
            peer.OnUnavailable();
            if (!peer.IsReported)
            {
                peer.IsReported = true;
                Report(new UnreachablePeer(address, reason, _replicas.At(address)) { Reject = reject });
            }
        }
    }

    private void OnUndelivered(MessagesUndelivered lost)
    {
        if (_replicas.FindPeer(lost.Peer) is { IsReported: false })
            Report(new UnreachablePeer(lost.Peer, UnavailableReason.Closed, _replicas.At(lost.Peer)));
    }

    private void Report(UnreachablePeer peer)
    {
        using var call = HandlerContext.Enter();
        try
        {
            _handler.OnUnreachable(peer);
        }
        catch (Exception e)
        {
            _log.Error(e, "The consensus engine failed to handle that {Node} is unreachable.", peer.Peer);
        }
    }

    private sealed class Forget : INoSerializationVerificationNeeded
    {
        public static readonly Forget Instance = new();
    }
}
