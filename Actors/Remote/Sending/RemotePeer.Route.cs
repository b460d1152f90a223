using ActorUdp.Diagnostics;
using ActorUdp.Protocol;

namespace ActorUdp.Remote;

/// <content>What happens to the connection, and how messages travel as a result.</content>
internal sealed partial class RemotePeer
{
    public void OnEvent(in ConnectionEvent happened)
    {
        switch (happened.Kind)
        {
            case ConnectionEventKind.Connected:
                _report.OnAnswering(isNew: true);
                OnConnected(happened);
                break;
            case ConnectionEventKind.Reachable:
                _report.OnAnswering(isNew: false);
                break;
            case ConnectionEventKind.Unreachable:
                _report.OnAbsent(isMissed: IsConnected && IsAwaited);
                if (happened.Unreachable == UnreachableReason.Refused)
                    Tell(route => route.OnRefused(Now));
                break;
            case ConnectionEventKind.Restarted:
                _report.OnAbsent(isMissed: false);
                if (!IsHolding && IsAddressShared)
                {
                    // The system with this name no longer exists.
                    Retire();
                }
                break;
            case ConnectionEventKind.ConnectionIdChanged:
                // A new dial. The node may have been replaced by one without ActorUdp.
                Reconsider(RouteInput.Replaced);
                break;
            case ConnectionEventKind.TlsFailed:
                _report.OnTlsFailed();
                Tell(route => route.OnTlsFailed(Now));
                break;
            case ConnectionEventKind.Rejected when happened.Text == OutboundConnection.BlockedHere:
                // Akka's log says that all messages to it become dead letters.
                GiveUp(new(UnsentReason.Quarantined, ReasonText.NodeQuarantined) { IsKnown = true }, includesSystem: true);
                break;
            case ConnectionEventKind.Rejected when happened.Reject == RejectReason.Refused:
                _report.OnQuarantinedThere();
                break;
            case ConnectionEventKind.Undelivered:
                if (_mayLoseSystem && happened.Undelivered != UndeliveredReason.PeerRestarted)
                    OnSystemLost();

                // When this node ends, nothing else reports those that wait.
                var waiting = _remoting.IsShutDown ? GiveUp(UdpRemoting.ShuttingDown, includesSystem: true) : 0;
                _report.OnUndelivered(
                    happened with { Count = happened.Count + waiting },
                    IsQuarantinedHere,
                    isExpected: happened.Undelivered == UndeliveredReason.ClosedByPeer && HasJustLeft);
                break;
            case ConnectionEventKind.ClosedByPeer:
                _report.OnAbsent(isMissed: false);
                if (happened.Close == CloseReason.Shutdown)
                {
                    // Akka would log that it can't connect. If the node returns, it is reached over UDP at once.
                    _remoting.Departed.Add(Name);
                }
                break;
            case ConnectionEventKind.Closed:
                // The link still exists. The next check dials again if messages wait, or forgets the node.
                _report.OnAbsent(isMissed: false);
                Reconsider(RouteInput.Replaced);
                _remoting.Paths.Watch(this);
                break;
        }
    }

    /// <summary>The node doesn't respond on the current path, or responds again.</summary>
    public void OnSearching(bool isSearching)
    {
        lock (_lock)
        {
            _isSearching = isSearching;

            // The end of a TLS handshake is reported before the end of the search.
            Observe();
        }
        if (isSearching)
            _remoting.Paths.Watch(this);
        else
            _link?.Wake();
    }

    /// <summary>
    /// The cluster has removed the node. If it is still running, it gets messages until it ends: singletons hand over their state. Otherwise,
    /// nobody waits for it any more.
    /// </summary>
    public void OnMemberRemoved(int uid)
    {
        if (_link is { IsRemoved: false } link && (int)(uint)link.Connection.RemoteUid is var known && (known == 0 || known == uid))
        {
            _removedMember = uid;
            if (IsConnected && !Responds && IsRemovedMember)
                link.Drop(UndeliveredReason.Closed);
            _remoting.Paths.Watch(this);
        }
    }

    /// <summary>The node sends messages over this transport, so it has ActorUdp.</summary>
    /// <remarks>Messages that still travel through Akka's own remoting must arrive first. The answer to a question follows them.</remarks>
    public void OnInbound() => Reconsider(RouteInput.TransportFound);

    /// <summary>Akka's own connection to the node has ended.</summary>
    /// <param name="happened">The event, which may also be about a connection of this transport.</param>
    public void OnDisassociated(AssociationEvent happened)
    {
        if (_report.HasPublished(happened))
            return;

        // No message that travelled through it can arrive any more.
        Reconsider(RouteInput.PlainEnded);
        _link?.Wake();
    }

    /// <summary>
    /// Checks how the node can be reached. Called regularly while that is unknown, or while it doesn't respond.
    /// </summary>
    /// <returns>False if it no longer needs to be called.</returns>
    public bool Check()
    {
        RouteWork work;
        bool continues;
        lock (_lock)
        {
            if (IsPlain)
                return false;
            if (_link is not { IsRemoved: false })
            {
                if (!IsHolding)
                {
                    Retire();
                    return false;
                }
                if (Now.Value - _dialedAt >= _dialInterval)
                    Link.Wake();
            }
            _route.AllowsUdp = _remoting.AllowsUdp;
            work = _route.Poll(
                new RouteFacts
                {
                    AllowsSecondPath = IsAwaited && _remoting.HasTcp

                        // Akka would log that it can't connect. Messages are given up before this time is over.
                        && !_remoting.Departed.HasLeft(Name, within: 2 * _remoting.Patience.Gate),
                    IsRefused = _link?.Unavailable?.IsRefusal == true,
                    IsUnknown = _link?.Connection.RemoteUid is null or 0,
                    IsRemoved = IsRemovedMember,
                },
                Now);
            TakePath();
            Observe();

            // A closed connection is removed soon. Then this object is, too.
            continues = _route.IsConnected
                ? _route.State != RouteState.Udp
                : !work.HasFlag(RouteWork.GiveUp) || IsHolding || _link?.Connection.State == OutboundState.Closed;
        }
        if (work.HasFlag(RouteWork.ProbeUdp))
            _ = _remoting.Paths.ProbeAsync(this);
        if (work.HasFlag(RouteWork.TrySecondPath))
            _ = _remoting.Paths.AskAsync(this);
        if (work.HasFlag(RouteWork.GiveUp))
        {
            var includesSystem = work.HasFlag(RouteWork.GiveUpSystem);
            if (includesSystem && IsHolding)
                OnSystemLost();
            GiveUp(WhyGivenUp, includesSystem);
        }
        return continues;
    }

    /// <summary>The node answered through Akka's own remoting.</summary>
    /// <param name="hasTransport">Whether it uses ActorUdp.</param>
    public void OnAnswer(bool hasTransport)
    {
        var isPlain = false;
        lock (_lock)
        {
            if (IsPlain)
                return;
            var link = Link;
            if (hasTransport)
            {
                // The Hellos over UDP may have used up what is allowed before the first answer.
                link.Introductions.OnAnswered();
                _route.OnTransportAnswered(Now);
                Observe();
                if (!Responds)
                {
                    _route.OnSecondPathFound(Now);
                    TakePath();
                }
            }
            else if (!Responds && _route.OnTransportMissing(Now))
            {
                isPlain = true;
                link.Drop(UndeliveredReason.PeerRestarted);
            }
        }
        if (isPlain)
        {
            _remoting.Log.Info("{0} doesn't use ActorUdp. Messages to it use Akka.Remote.", Address);
            MoveAll();
        }
        else
        {
            Link.Wake();
        }
    }

    /// <summary>The node doesn't respond over UDP, and has a wrong certificate over TCP.</summary>
    /// <param name="reason">What is wrong.</param>
    public void OnTlsFailed(string reason)
    {
        Tell(route => route.OnTlsFailed(Now));
        _report.OnTlsFailedOverTcp(reason);
    }

    /// <summary>Messages use TCP, and the node was asked over UDP.</summary>
    /// <param name="responds">Whether it answered.</param>
    public void OnProbed(bool responds)
    {
        if (_link is { Detour: not null } link)
        {
            if (responds)
                Tell(route => route.Fire(RouteInput.UdpAnswered, Now));
            _report.OnProbed(responds, link.HasSmallMtu);
        }
    }

    private Rejection WhyGivenUp => true switch
    {
        _ when IsRemovedMember => new(UnsentReason.NoAnswer, ReasonText.NodeRemoved) { IsKnown = true },
        _ when _remoting.Departed.HasLeft(Name, within: _remoting.Patience.Answer + _remoting.Patience.Gate) =>
            new(UnsentReason.NoAnswer, ReasonText.NodeShutDown) { IsKnown = true },
        _ when _report.HasTlsFailed => new(UnsentReason.TlsFailed, ReasonText.NodeTlsFailed),
        _ when _link?.Unavailable is { Reason: not UnavailableReason.Closed } cause => new(UnsentReason.NoAnswer, cause.Message),
        _ => new(UnsentReason.NoAnswer, ReasonText.NodeSilent),
    };

    /// <summary>Whether a node with another system name has the same host and port.</summary>
    private bool IsAddressShared => _link is { } link && _remoting.Peers.Any(other => other != this && other.Uses(link));

    /// <summary>Whether the cluster has removed the node, and no other process has connected from its address since then.</summary>
    private bool IsRemovedMember => _removedMember is not 0 and int removed
        && (_remoting.Core.Inbound.Where(link => link.Peer == Name).MaxBy(link => link.AcceptedAt) is not { } latest
            || (int)(uint)latest.Connection.Peer.Uid == removed);

    /// <summary>Whether this node has quarantined the incarnation of the last connection.</summary>
    private bool IsQuarantinedHere => _link?.Connection.RemoteUid is > 0 and ulong uid && _remoting.Core.Refuses?.Invoke(Name, uid) == true;

    /// <summary>Whether the node has just shut down in order.</summary>
    private bool HasJustLeft => _remoting.Departed.HasLeft(Name, within: _remoting.Patience.Gate);

    /// <summary>Whether messages for the node aren't confirmed yet.</summary>
    private bool IsAwaited => IsHolding || _link?.Connection.IsDrained == false;

    /// <summary>Whether messages of the node have arrived since a time on the transport's clock.</summary>
    private bool HasSentSince(long time) => _remoting.Core.Inbound.Any(link => link.Peer == Name && link.LastTurn >= time);

    /// <summary>Without its system messages, the state of the current incarnation is out of date.</summary>
    private void OnSystemLost()
    {
        if (_link?.Connection.RemoteUid is > 0 and ulong uid)
            _remoting.Incomplete.Add(Name, (int)(uint)uid);
    }

    private void Retire()
    {
        lock (_lock)
        {
            IsRetired = true;
            if (_link is { } link)
            {
                // The connection remains if another system has taken over the address.
                lock (link)
                    link.BeforeTransmit -= OnTurn;
            }

            // Another thread may be about to send a message through this object. It then dials again.
            _link = null;
            _route.Fire(RouteInput.Replaced, Now);
            _route.Fire(RouteInput.PlainEnded, Now);
        }
        _remoting.Remove(this);
        if (IsHolding)
        {
            // A message came at this moment.
            OnHolding();
        }
    }

    private void OnConnected(in ConnectionEvent happened)
    {
        lock (_lock)
        {
            _removedMember = 0;
            _remoting.Departed.Remove(Name);
            Observe();
        }
        if (_remoting.Incomplete.Contains(Name, (int)(uint)happened.PeerUid))
            QuarantineCurrent("system messages to it were lost");
        _link?.Wake();
    }

    /// <summary>The connection may respond now, or not any more. Call it under the lock.</summary>
    private void Observe()
    {
        var wasUndecided = _route.IsUndecided;
        _route.Observe(Responds, Now);
        if (wasUndecided && IsConnected)
        {
            _heldAt = long.MinValue / 2;
            if (_route.State == RouteState.Udp)
            {
                _remoting.Log.Info("Messages to {0} use UDP.", Address);
            }
            else
            {
                // It may not be watched any more, because it didn't answer for a while. Then nobody would check UDP.
                _remoting.Paths.Watch(this);
            }
        }
    }

    /// <summary>Lets datagrams use the path of the route. Call it under the lock.</summary>
    private void TakePath()
    {
        if (_link is not { } link)
            return;
        if (_detour is not null && !_route.UsesSecondPath)
        {
            if (ReferenceEquals(_detour, link.Detour))
                link.Detour = null;
            _detour = null;
        }
        else if (_detour is null && _route.UsesSecondPath)
        {
            // The path without UID remains valid when the node restarts.
            _detour = link.Detour ??= _remoting.Tcp.PathTo(UdpActorRef.At(_remoting, Address, "system", "actor-udp"));
        }
    }

    private void Tell(Action<PeerRoute> input)
    {
        lock (_lock)
        {
            input(_route);
            TakePath();
        }
    }

    private void QuarantineCurrent(string reason)
    {
        if (_link?.Connection.RemoteUid is > 0 and ulong uid)
        {
            _remoting.Log.Error("{0} is quarantined: {1}.", Address, reason);
            _remoting.Quarantine(Address, (int)(uint)uid);
        }
    }

    /// <summary>Something may change how the node is reached.</summary>
    private void Reconsider(RouteInput happened)
    {
        lock (_lock)
        {
            var wasPlain = IsPlain;
            var hasChanged = happened == RouteInput.TransportFound ? _route.OnPeerDialed(Now) : _route.Fire(happened, Now);
            if (!hasChanged)
                return;
            if (happened != RouteInput.Replaced)
                Observe();
            if (wasPlain)
                _ = Link;
        }
        _remoting.Paths.Watch(this);
    }
}
