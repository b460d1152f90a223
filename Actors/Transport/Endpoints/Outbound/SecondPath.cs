using ActorUdp.Configuration;
using ActorUdp.Protocol;
using ActorUdp.Sockets;

namespace ActorUdp.Endpoints;

/// <summary>
/// What carries a peer's datagrams when its address doesn't answer over UDP: TCP, or a flow that the peer has opened. TCP also
/// carries data while it is faster. <see cref="PeerDialing"/> decides when it is tried, used and left. Attempts and
/// probes run on the thread pool, one at a time, and the sender's next turn gets the result. Owned by the sender actor.
/// </summary>
internal abstract class SecondPath(OutboundLink link, InboundLinks inbound) : ISecondPath
{
    // How many addresses of a host name a probe tries.
    private const int ProbedAddresses = 4;

    private bool _isBusy;
    private bool _isRepeatedFailureReported;

    /// <summary>Where datagrams travel now; null: to the peer's address, over UDP. Any thread may read it.</summary>
    public ArrivalPath? Path
    {
        get => Flow is { } alias ? inbound.PathTo(alias) : field;
        private set;
    }

    /// <summary>The alias of the peer's process while its own flow is the second path; otherwise null.</summary>
    public PeerAddress? Flow { get; private set; }

    /// <summary>Why the last attempt has failed, if a refusal over UDP says less; null after a successful one.</summary>
    public Refusal? Problem { get; protected set; }

    /// <summary>Whether the TCP port has accepted a connection, on which no answer has arrived.</summary>
    public bool IsPortOpen => Problem?.Reason == UnavailableReason.Refused;

    /// <summary>When the last attempt began, if the peer's TCP port has refused it; otherwise null.</summary>
    public MonotonicNanos? RefusedAt { get; protected set; }

    /// <summary>
    /// Whether TCP stays in use after a repeated failure, although the last probe over UDP had an answer. Any thread.
    /// </summary>
    public bool OnlyProbesPass { get; private set; }

    /// <summary>Whether TCP is in use because it was preferred, and no probe over UDP has failed since. Any thread.</summary>
    public bool WasPreferred { get; protected set; }

    public abstract RouteFacts Facts { get; }

    // When a service mesh appears, a connection must first notice that UDP is silent.
    public virtual bool AllowsUdp =>
        link.Locator.HasUdp || (Services.Mesh.ForbidsUdp && link.Route.State is RouteState.Udp or RouteState.UdpSilent);

    /// <summary>Whether a connected peer must be silent for as long as a new one, until TCP is tried.</summary>
    public virtual bool StartsLate => false;

    public virtual bool IsClosed => Flow is not null && Path is null;

    public abstract bool IsOpen { get; }

    public virtual bool IsPreferred => false;

    /// <summary>Where data travels while TCP is chosen. Only valid after <see cref="IsOpen"/>.</summary>
    public ArrivalPath? Beside { get; protected set; }

    protected OutboundLink Link => link;

    protected InboundLinks Inbound => inbound;

    protected NodeServices Services => link.Services;

    public abstract void Try();

    public abstract void Open();

    public virtual void UseOpen() => (Path, WasPreferred) = (Beside, true);

    public virtual void Leave()
    {
        Flow = null;
        Path = null;
        OnlyProbesPass = false;
        WasPreferred = false;
    }

    /// <summary>Datagrams use the flow of the peer's process, until its address answers again.</summary>
    public void UseFlow(PeerAddress alias, MonotonicNanos now)
    {
        var isTcp = inbound.PathTo(alias)?.IsTcp == true;
        if (!link.Dialing.OnFlowFound(link.Connection, isTcp, now))
            return;
        link.DialLimits.OnAnswered();
        Flow = alias;
        Problem = null;
    }

    public void ProbeUdp() => Run(() => link.Locator.RespondsAsync(ProbedAddresses, link.Connection.RemoteUid), (responds, now) =>
    {
        if (Path is null)
            return;
        WasPreferred &= responds;
        var mustWait = responds && !link.Route.OnUdpAnswered(now);
        OnlyProbesPass = mustWait && link.Route.HasFailedAgain && link.UsesTcp;
        if (!mustWait)
            OnProbed(responds);
        else if (OnlyProbesPass)
            WarnOfRepeatedFailure();
    });

    public virtual void OnNotNeeded()
    {
    }

    /// <summary>The connection of Akka's own remoting that has carried the datagrams has ended.</summary>
    public virtual void OnConnectionEnded()
    {
    }

    /// <summary>The link is removed.</summary>
    public virtual void OnRemoved()
    {
    }

    /// <summary>The peer was asked over UDP while this path was in use.</summary>
    protected abstract void OnProbed(bool responds);

    /// <summary>The peer has answered on a path over TCP.</summary>
    /// <returns>Whether datagrams use it from now on.</returns>
    protected bool TryUse(ArrivalPath path, MonotonicNanos now)
    {
        // The Hellos over UDP may have used up what is allowed before the first answer.
        link.DialLimits.OnAnswered();
        if (Services.Settings.Path == PathKind.Udp && link.Peer.WebSocketUri is null)
        {
            // An Akka node has only asked whether the peer has ActorUdp.
            link.Route.OnTransportAnswered(now);
            link.Dialing.OnMissing(link.Connection, isRefused: false, now);
            return false;
        }
        if (!link.Dialing.OnFound(link.Connection, now))
            return false;
        Flow = null;
        Path = path;
        _isRepeatedFailureReported &= link.Route.HasFailedAgain;
        return true;
    }

    /// <summary>
    /// Starts work, unless other work hasn't ended. Not on the transport's thread, because sockets call listeners.
    /// </summary>
    protected void Run<T>(Func<Task<T>> work, Action<T, MonotonicNanos> finish)
    {
        if (_isBusy)
            return;
        _isBusy = true;
        Task.Run(work).ContinueWith(
            ended => link.Post(now =>
            {
                _isBusy = false;
                if (!link.IsRemoved)
                    finish(ended.GetAwaiter().GetResult(), now);
            }),
            TaskScheduler.Default);
    }

    private void WarnOfRepeatedFailure()
    {
        if (_isRepeatedFailureReported)
            return;
        _isRepeatedFailureReported = true;
        Services.Log.Warning(ReasonText.OfRepeatedFailure(link.Peer.HostAndPort));
    }
}
