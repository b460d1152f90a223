using System.Text;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Protocol;

/// <content>Datagrams and timers.</content>
internal sealed partial class OutboundConnection
{
    /// <summary>The text of a Rejected event if this node has blocked the peer, not the peer this node.</summary>
    public const string BlockedHere = "this node has blocked that incarnation of the peer";

    /// <summary>
    /// A call that is later than this means that the process was suspended. A busy machine causes shorter delays.
    /// </summary>
    private const long SuspensionThreshold = 100 * MonotonicNanos.PerMillisecond;

    /// <summary>A peer that hasn't responded for this time may have been replaced by another incarnation.</summary>
    private const long VerifyAfter = MonotonicNanos.PerSecond;

    private long _calledAt;
    private ResetCheck _resetCheck;

    // The address that the peer has named in its Welcome.
    private byte[] _peerAddress = [];

    /// <summary>
    /// Excludes the time in which this process was suspended, or by which its clock jumped, from all timeouts and round trips:
    /// answers could not be received.
    /// </summary>
    private void DetectSuspension(long now)
    {
        Owner?.Check();
        if (now - _calledAt >= SuspensionThreshold)
        {
            var due = FindNextTimeout();
            var suspended = due == Deadline.Never ? 0 : now - Math.Max(due, _calledAt);
            if (suspended >= SuspensionThreshold)
            {
                _dialer.OnResumed(suspended);
                _session?.OnResumed(suspended, now);
                _waitingSince = Deadline.After(_waitingSince, suspended);
            }
        }
        _calledAt = now;
    }

    private Verdict Dispatch(in PacketHeader header, ReadOnlySpan<byte> body, bool isFromPeer, long now)
    {
        if (header.Type == PacketType.Reset)
            return OnReset(header, body, isFromPeer, now);
        if (header.ConnectionId != LocalConnectionId)
            return Verdict.UnknownConnection;
        return header.Type switch
        {
            PacketType.Data => OnData(body, now),
            PacketType.Retry => OnRetry(header.PacketNumber, body, now),
            // With TLS, the Welcome is inside it, and a Reject that anyone may have sent only delays the next dial.
            PacketType.Welcome when _tls is null => OnWelcome(body, now, PacketProtection.Checksum, _dialer.RttSample(now)),
            PacketType.Reject => OnReject(body, now, isAuthentic: _tls is null),
            PacketType.Handshake => OnHandshake(body, now),
            _ => Verdict.UnexpectedType,
        };
    }

    private Verdict OnRetry(ulong attempt, ReadOnlySpan<byte> body, long now)
    {
        var verdict = RetryMessage.Read(body, out var retry);
        if (verdict != Verdict.Ok)
            return verdict;
        if (Renewal?.TakesRetry(attempt, retry, now) == true)
            return Verdict.Ok;
        if ((_session is not null && !_dialer.IsVerification(attempt)) || IsOtherProcess(retry.Uid))
            return Verdict.UnexpectedType;
        if (_session is { } session)
            return OnVerified(retry, session, now);
        if (OldRelease.HasSent(retry))
            return OnRejected(RejectReason.VersionMismatch, retry.Uid, OldRelease.OfListener, now, isAuthentic: _tls is null);

        // The incarnation that sent the cookie may have created a connection. With a new ID, its delayed datagrams are ignored.
        if (_state == OutboundState.Proving && retry.Uid != _dialer.CookieUid)
            return Fire(OutboundInput.PeerReplaced, now) ? Verdict.Ok : Verdict.UnexpectedType;
        if (!TryMove(OutboundInput.RetryReceived, out var action))
            return Verdict.UnexpectedType;
        _dialer.SetCookie(retry);
        Answerer = Answerer.Of(retry.Uid, retry.Fields);
        Act(action, now);
        return Verdict.Ok;
    }

    private bool IsOtherProcess(ulong uid)
    {
        var isOther = Addressee.Uid != 0 && uid != Addressee.Uid;
        IsMisdirected |= isOther;
        return isOther;
    }

    // The same incarnation either still has the connection, or answers its datagrams with a Reset.
    private Verdict OnVerified(in RetryMessage retry, SendSession session, long now)
    {
        // A node with another address hasn't replaced the peer, which may still run elsewhere.
        if (Addressee.Address is not null && _peerAddress.Length > 0
            && !retry.Fields.Address.IsEmpty && !retry.Fields.Address.SequenceEqual(_peerAddress))
        {
            return Verdict.UnexpectedType;
        }
        if (_tls is not null && retry.Uid != session.Parameters.Uid)
        {
            // Anyone may have sent it. A Reset for the PING proves it sooner than a TLS handshake, and costs far less.
            session.RequestPing();
            _dialer.ProveReplacement(retry, now);
            return Verdict.Ok;
        }

        // The probe timeout has grown during the silence, or on another path. The peer can be reached now.
        session.RequestPing();
        _dialer.End();
        _resetCheck.OnVerified();
        if (retry.Uid != session.Parameters.Uid)
            Fire(OutboundInput.PeerReplaced, now);
        return Verdict.Ok;
    }

    private Verdict OnWelcome(ReadOnlySpan<byte> body, long now, PacketProtection protection, long rttSample)
    {
        var verdict = WelcomeMessage.Read(body, out var welcome);
        if (verdict != Verdict.Ok)
            return verdict;
        if (welcome.Version > HandshakeFields.FirstVersion
            || welcome.OrdinaryLanes < _settings.OrdinaryLanes
            || welcome.Uid == _identity.Uid)
        {
            return Verdict.BadHandshake;
        }

        if (IsOtherProcess(welcome.Uid))
            return Verdict.UnexpectedType;
        if (OldRelease.HasSent(welcome))
            return OnRejected(RejectReason.VersionMismatch, welcome.Uid, OldRelease.OfListener, now);
        if (Refuses?.Invoke(welcome.Uid) == true)
            return OnRejected(RejectReason.Refused, welcome.Uid, BlockedHere, now, isByUs: true);
        if (!TryMove(OutboundInput.WelcomeReceived, out _))
            return Verdict.UnexpectedType;
        var isCompressed = welcome.Compression != Compression.Off
            && _settings.CompressionOf(isEncrypted: _tls is not null) == welcome.Compression;
        var parameters = new SessionParameters(
            welcome.ConnectionId,
            welcome.Uid,
            welcome.ResetToken,
            Math.Min(_settings.DatagramSize, welcome.DatagramSize),
            Math.Min(_settings.LargestDatagram, welcome.DatagramSize),
            welcome.InitialWindow,
            welcome.MaximumAckDelayMicroseconds * MonotonicNanos.PerMicrosecond,
            rttSample,
            welcome.Features | welcome.Fields.Features | (isCompressed ? Features.Compression : Features.None),
            IsSameMachine,
            protection);
        _peerMaximumMessage = (int)Math.Min(welcome.MaximumMessageSize, int.MaxValue);
        Answerer = Answerer.Of(welcome.Uid, welcome.Fields);
        _peerAddress = welcome.Fields.Address.ToArray();
        Establish(parameters, Encoding.UTF8.GetString(welcome.NodeName), now);
        return Verdict.Ok;
    }

    private Verdict OnReject(ReadOnlySpan<byte> body, long now, bool isAuthentic)
    {
        var verdict = RejectMessage.Read(body, out var reject);
        // Applications restart a node that others have blocked. A listener with TLS says so only inside TLS.
        if (!isAuthentic && reject.Reason == RejectReason.Refused)
            return Verdict.UnexpectedType;
        return verdict == Verdict.Ok
            ? OnRejected(reject.Reason, reject.Uid, Encoding.UTF8.GetString(reject.Text), now, isAuthentic: isAuthentic)
            : verdict;
    }

    private Verdict OnReset(in PacketHeader header, ReadOnlySpan<byte> body, bool isFromPeer, long now)
    {
        var verdict = ResetMessage.Read(body, out var reset);
        if (verdict != Verdict.Ok)
            return verdict;
        if (_session is not { } session || header.ConnectionId != session.Parameters.ConnectionId)
            return Verdict.UnknownConnection;
        if (!reset.Token.Matches(session.Parameters.Token))
        {
            // It is forged, or the peer was replaced by a node with another secret.
            _dialer.Verify(now);
            return Verdict.BadToken;
        }
        if (Addressee.IsOverFlow && !_resetCheck.OnReset(isFromPeer))
        {
            _dialer.Verify(now);
            return Verdict.UnexpectedType;
        }
        return Fire(OutboundInput.ResetReceived, now) ? Verdict.Ok : Verdict.UnexpectedType;
    }

    private Verdict OnData(ReadOnlySpan<byte> body, long now)
    {
        if (_session is not { } session)
            return Verdict.UnexpectedType;
        var verdict = session.Check(body);
        if (verdict != Verdict.Ok)
            return verdict;
        session.OnPeerResponded();
        _resetCheck = default;
        Volatile.Write(ref _heardUid, session.Parameters.Uid);
        Volatile.Write(ref _heardAt, now);
        if (!_dialer.IsPathUnproven)
            _dialer.End();
        _refusals.Reset();
        Fire(OutboundInput.DataReceived, now);
        CloseReason? close = null;
        var isFlowStuck = false;
        var isAsked = session.AwaitsIncarnation;
        var frames = new FrameReader(body);
        while (frames.TryNext(out var frame, out _))
        {
            if (frame.Type == FrameType.Close)
                close = frame.CloseReason;
            else if (frame.Type == FrameType.FlowStuck)
                isFlowStuck = true;
            else
                session.Apply(frame, now);
        }
        _flowStuckSince = isFlowStuck ? Math.Min(_flowStuckSince, now) : Deadline.Never;
        if (isAsked && !session.AwaitsIncarnation)
        {
            // It is still the same one.
            _lanes.Release(LocalConnectionId);
            _parameters = _parameters with { Epoch = LocalConnectionId };
        }
        // Another incarnation has connected, and this one ends: held messages are for the other one.
        if (close is not null && session.AwaitsIncarnation && Fire(OutboundInput.PeerReplaced, now))
            return Verdict.Ok;
        if (close is { } reason)
            OnClosedByPeer(reason, now);
        else if (_state == OutboundState.Closing)
            ContinueClosing(now);
        return Verdict.Ok;
    }

    private void ContinueClosing(long now)
    {
        if (_lanes.IsCloseAcknowledged)
            Fire(OutboundInput.CloseAcknowledged, now);
        else if (_lanes.IsDrained)
            Fire(OutboundInput.Drained, now);
    }

    private void HandleTimeouts(long now)
    {
        if (now >= _flushDeadline && Fire(OutboundInput.FlushTimedOut, now))
            return;
        if (now >= _dialer.FailsAt)
            Fire(OutboundInput.DialTimedOut, now, UnreachableReason.Timeout);
        if (now >= _backOffUntil)
            Fire(OutboundInput.BackOffElapsed, now);
        UpdateWaiting(now);
        if (now >= GiveUpAt)
            Fire(OutboundInput.GiveUp, now, UnreachableReason.Silent);
        if (_session is not { } session)
            return;
        session.OnTimeout(now);
        if (now >= VerifyAt)
            _dialer.Verify(now);
        if (now >= SilentAt)
            Fire(OutboundInput.PeerSilent, now, UnreachableReason.Silent);
        if (now < _refusals.NextProbe || _dialer.IsPathUnproven)
            return;
        _refusals.OnProbe();
        session.RequestPing();
    }

    // Without a connection, messages are given up some time after the first of them began to wait.
    private void UpdateWaiting(long now)
    {
        if (_session is not null || _lanes.IsDrained)
            _waitingSince = Deadline.Never;
        else if (_waitingSince == Deadline.Never)
            _waitingSince = now;
    }

    private long GiveUpAt => Deadline.After(
        _session?.UnansweredSince ?? _waitingSince,
        MonotonicNanos.ToNanos(_settings.GiveUpTimeout));

    private long SilentAt => _state == OutboundState.Established
        ? Deadline.After(_session!.UnansweredSince, MonotonicNanos.ToNanos(_settings.UnreachableTimeout))
        : Deadline.Never;

    private long VerifyAt => _dialer.IsActive ? Deadline.Never : DoubtAt;

    private long DoubtAt => _session is { } session
        ? Deadline.After(session.UnansweredSince, Math.Min(VerifyAfter, MonotonicNanos.ToNanos(_settings.UnreachableTimeout) / 2))
        : Deadline.Never;

    private int Transmit(Span<byte> target, DatagramParts? parts, long now)
    {
        ContinueHandshake(now);

        // Handshakes may take another path than data.
        IsLastSingle = true;
        if (now >= _dialer.NextHello)
            return _dialer.WriteHello(target, LocalConnectionId, now);
        if (_handshake?.PollTransmit(target, now) is > 0 and var length)
            return length;
        if (Renewal?.PollTransmit(target, now) is > 0 and var renewing)
            return renewing;
        if (_session is not { } session)
        {
            UpdateWaiting(now);
            return 0;
        }
        var written = MaySendData ? session.PollTransmit(target, parts, HasBatches, now) : 0;
        IsLastSingle = session.IsLastSingle;
        return written;
    }

    private long FindNextTimeout() => _state is OutboundState.Idle or OutboundState.Closed
        ? Deadline.Never
        : Deadline.Earliest(
            _flushDeadline, _backOffUntil, _dialer.FailsAt, VerifyAt, SilentAt, GiveUpAt, IsMuted ? Deadline.Never : TransmitAt);

    private long TransmitAt => Deadline.Earliest(
        _dialer.NextHello,
        _handshake?.NextTimeout ?? Deadline.Never,
        Renewal?.NextTimeout ?? Deadline.Never,
        MaySendData ? _session!.NextTimeout : Deadline.Never,
        IsPathValidated ? _refusals.NextProbe : Deadline.Never);
}
