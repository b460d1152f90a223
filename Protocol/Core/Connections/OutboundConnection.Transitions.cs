
namespace ActorUdp.Protocol;

/// <content>The actions of <see cref="HandshakeTable"/>.</content>
internal sealed partial class OutboundConnection
{
    /// <summary>The delay after a Reject that needs a change of configuration, or of what the host name resolves to.</summary>
    private const long RejectedBackOff = 4 * MonotonicNanos.PerSecond;

    private UndeliveredReason _undelivered;
    private CloseReason? _closeReason;
    private long _flushDeadline = Deadline.Never;
    private long _backOffUntil = Deadline.Never;
    private long _waitingSince = Deadline.Never;

    // Lost with the last connection. The reason is known when the peer has answered the next dial.
    private Dropped _unreported;

    private bool _isRefusalReported;

    // Those of them that have never left this node.
    private readonly DroppedCopies _unsent = new();

    // Equal Rejects in a row raise one event.
    private ConnectionEvent _lastReject;
    private bool _isRejectNew;

    /// <summary>Returns the Reject that has arrived since the last call, also if it was a repetition without an event.</summary>
    public bool PollRejection(out ConnectionEvent rejected)
    {
        var isNew = _isRejectNew && _lastReject != default;
        (rejected, _isRejectNew) = (isNew ? _lastReject : default, false);
        return isNew;
    }

    /// <summary>Changes the state. The caller performs the action.</summary>
    /// <returns>False if the input is illegal in this state.</returns>
    private bool TryMove(OutboundInput input, out OutboundAction action)
    {
        Owner?.Check();
        var isLegal = HandshakeTable.TryFind(_state, input, out var transition);
        if (isLegal)
            _state = transition.Next;
        action = transition.Action;
        return isLegal;
    }

    /// <summary>Changes the state and performs the action.</summary>
    /// <param name="input">The input. Those with data from the peer have methods of their own.</param>
    /// <param name="now">The current time.</param>
    /// <param name="unreachable">Why the peer is unreachable, if the input says so.</param>
    /// <returns>False if the input is illegal in this state.</returns>
    private bool Fire(OutboundInput input, long now, UnreachableReason unreachable = default)
    {
        if (!TryMove(input, out var action))
            return false;
        Act(action, now, unreachable);
        return true;
    }

    private void Act(OutboundAction action, long now, UnreachableReason unreachable = default)
    {
        switch (action)
        {
            case OutboundAction.None:
            case OutboundAction.RenewCookie:
                break;
            case OutboundAction.Dial:
                Dial(now);
                break;
            case OutboundAction.Prove:
                _dialer.Prove(now);
                break;
            case OutboundAction.BackOff:
                ReportUnreachable(unreachable, refuses: !IsExpected(new(now)));
                ReportLostConnection(UndeliveredReason.ConnectionForgotten);
                BackOff(now, _dialer.NextBackOff());
                break;
            case OutboundAction.Redial:
                EndSession();
                _unreported = _lanes.DropSent(TakesBack is null ? null : _unsent);
                _refusals.Reset();
                _dialer.End();
                Dial(now);
                break;
            case OutboundAction.ProbeSoon:
                ProbeSoon(now);
                break;
            case OutboundAction.Suspend:
                _session!.IsSuspended = true;
                ReportUnreachable(unreachable);
                break;
            case OutboundAction.Resume:
                ReportReachable();
                break;
            case OutboundAction.ReportGivenUp:
                ReportDropped(UndeliveredReason.GaveUp);
                _waitingSince = Deadline.Never;
                break;
            case OutboundAction.DropConnection:
                EndSession();
                ReportDropped(UndeliveredReason.GaveUp);
                ReportUnreachable(unreachable);
                BackOff(now, MonotonicNanos.ToNanos(_settings.ReconnectBackoffMaximum));
                break;
            case OutboundAction.Flush:
                Flush(now);
                break;
            case OutboundAction.SendClose:
                _session!.SendClose(_closeReason.GetValueOrDefault(), now);
                break;
            case OutboundAction.Forget:
                Forget();
                break;
            case OutboundAction.Finish:
                Finish();
                break;
            default:
                Invariant.Check(false, "actions that need data from the peer are called directly");
                break;
        }
    }

    private void Dial(long now)
    {
        EndHandshake();
        LocalConnectionId = _newConnectionId();
        Invariant.Check(LocalConnectionId != 0, "a connection ID is not 0");
        _backOffUntil = Deadline.Never;
        _dialer.Begin(now);
        _events.Enqueue(new ConnectionEvent { Kind = ConnectionEventKind.ConnectionIdChanged });
    }

    private void Establish(in SessionParameters parameters, string nodeName, long now)
    {
        _dialer.End();
        _dialer.ResetBackOff();
        _refusals.Reset();
        _resetCheck = default;
        _waitingSince = Deadline.Never;
        _lastReject = default;
        var previous = RemoteUid;
        _parameters = new(Epoch: 0, parameters.Uid, parameters.Features);
        var isRestart = previous != 0 && previous != parameters.Uid;
        if (isRestart && _unsent.Messages.Count > 0)
            GiveBackUnsent();
        ReportLostConnection(isRestart ? UndeliveredReason.PeerRestarted : UndeliveredReason.ConnectionForgotten);
        Report(_lanes.LimitMessageSize(_peerMaximumMessage), UndeliveredReason.TooLarge);
        _session = new SendSession(_settings, _lanes, parameters, LocalConnectionId, now);
        if (_knownDatagramSize != 0)
            _session.OnPathChanged(_knownDatagramSize, now);
        _parameters = new(LocalConnectionId, parameters.Uid, parameters.Features);
        if (isRestart)
        {
            _events.Enqueue(
                new ConnectionEvent { Kind = ConnectionEventKind.Restarted, OldUid = previous, PeerUid = parameters.Uid });
        }
        _events.Enqueue(new ConnectionEvent
        {
            Kind = ConnectionEventKind.Connected,
            PeerUid = parameters.Uid,
            Text = nodeName,
            IsNewIncarnation = previous != parameters.Uid,
        });
        ReportReachable();
        if (_closeReason is not null)
            Fire(OutboundInput.CloseRequested, now);
    }

    private Verdict OnRejected(
        RejectReason reason, ulong uid, string text, long now, bool isByUs = false, bool isAuthentic = true)
    {
        if (!TryMove(OutboundInput.RejectReceived, out _))
            return Verdict.UnexpectedType;
        var rejected = new ConnectionEvent { Kind = ConnectionEventKind.Rejected, Reject = reason, Text = text, PeerUid = uid };
        if (rejected != _lastReject)
            _events.Enqueue(rejected);
        (_lastReject, _isRejectNew) = (rejected, true);
        ReportLostConnection(UndeliveredReason.ConnectionForgotten);
        _breaker.Suspend();
        var isTemporary = !isAuthentic
            || reason is RejectReason.TooManyConnections or RejectReason.ShuttingDown
                or RejectReason.TlsMismatch or RejectReason.WrongAddress;
        if (!isTemporary)
        {
            ReportDropped(UndeliveredReason.Rejected);
            _waitingSince = Deadline.Never;
        }
        // A blocked incarnation may be replaced soon.
        var isLong = !isTemporary && !isByUs;
        BackOff(now, isLong ? Math.Min(RejectedBackOff, MonotonicNanos.ToNanos(_settings.GiveUpTimeout)) : _dialer.NextBackOff());
        return Verdict.Ok;
    }

    private void OnClosedByPeer(CloseReason reason, long now)
    {
        if (!TryMove(OutboundInput.CloseReceived, out var action))
            return;
        if (action == OutboundAction.Finish)
        {
            Finish();
            return;
        }
        EndSession();
        _events.Enqueue(new ConnectionEvent { Kind = ConnectionEventKind.ClosedByPeer, Close = reason, PeerUid = RemoteUid });
        ReportDropped(UndeliveredReason.ClosedByPeer);
        _breaker.Suspend();
        BackOff(now, _dialer.NextBackOff());
    }

    private void ProbeSoon(long now)
    {
        var isGone = _refusals.OnRefused(now, MonotonicNanos.ToNanos(_settings.ReconnectBackoffMaximum));
        if (isGone && _state == OutboundState.Established)
            Fire(OutboundInput.PeerSilent, now, UnreachableReason.Refused);
    }

    private void BackOff(long now, long delay)
    {
        _dialer.End();
        _backOffUntil = now + delay;
    }

    private void Flush(long now)
    {
        _breaker.Close();
        _lanes.Seal();
        if (_flushDeadline == Deadline.Never)
            _flushDeadline = now + MonotonicNanos.ToNanos(_settings.ShutdownFlushTimeout);
        if (_lanes.IsDrained)
            Fire(OutboundInput.Drained, now);
    }

    private void Forget()
    {
        EndAll();
        (_parameters, _lastReject, _isRefusalReported) = (ConnectionParameters.None, default, false);
        _dialer.ResetBackOff();
        _breaker.Resume();

        // Nothing is polled any more, and the next message must wake the owner.
        Interlocked.Exchange(ref _admission, (int)Admission.Anything);
    }

    private void Finish()
    {
        _breaker.Close();
        _lanes.Seal();
        EndAll();

        // Low watermarks must be reported before the last event.
        _watch.Collect(_events);
        _events.Enqueue(new ConnectionEvent { Kind = ConnectionEventKind.Closed });
        _lanes.Trim();
    }

    private void EndAll()
    {
        EndSession();
        EndHandshake();
        _dialer.End();
        ReportLostConnection(UndeliveredReason.ConnectionForgotten);
        ReportDropped(_undelivered);
        _flushDeadline = _backOffUntil = _waitingSince = Deadline.Never;
    }

    private void EndSession()
    {
        // The caller also drops the queues, which ends their epoch, before another session can begin.
        _parameters = _parameters with { Epoch = 0 };
        if (_session is { } session)
            _counters.Absorb(session.Loss, session.Mtu);
        _session = null;
        _flowStuckSince = Deadline.Never;
        Renewal?.Dispose();
        Renewal = null;
        _lanes.Unreliable.Drop();
    }

    private void ReportUnreachable(UnreachableReason reason, bool refuses = true)
    {
        // That nobody listens at the address any more is news about a peer that was silent, or has closed the connection.
        var isRefused = reason == UnreachableReason.Refused;
        if (_breaker.Suspend(refuses) || (isRefused && !_isRefusalReported))
            _events.Enqueue(new ConnectionEvent { Kind = ConnectionEventKind.Unreachable, Unreachable = reason });
        _isRefusalReported |= isRefused;
    }

    private void ReportReachable()
    {
        _isRefusalReported = false;
        if (_breaker.Resume())
            _events.Enqueue(new ConnectionEvent { Kind = ConnectionEventKind.Reachable, PeerUid = RemoteUid });
    }

    private void ReportLostConnection(UndeliveredReason reason)
    {
        Report(_unreported, reason);
        _unreported = default;
        _unsent.Clear();
    }

    private void GiveBackUnsent()
    {
        _unreported -= _unsent.Total;
        TakesBack!(_unsent.Messages);
        _unreported += _unsent.Total;
    }

    private void ReportDropped(UndeliveredReason reason) => Report(_lanes.DropAll(), reason);

    private void Report(Dropped dropped, UndeliveredReason reason)
    {
        if (dropped.Messages == 0)
            return;
        Interlocked.Add(ref _counters.Undelivered, dropped.Messages);
        _events.Enqueue(new ConnectionEvent
        {
            Kind = ConnectionEventKind.Undelivered,
            Count = dropped.Messages - dropped.OverheadMessages,
            Bytes = dropped.Bytes - dropped.OverheadBytes,
            Undelivered = reason,
        });
    }
}
