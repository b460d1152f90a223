using static ActorUdp.Protocol.RouteInput;

namespace ActorUdp.Protocol;

/// <summary>What the owner of a route must do now.</summary>
[Flags]
internal enum RouteWork
{
    /// <summary>Nothing.</summary>
    None = 0,

    /// <summary>Find out whether the peer can be reached on the second path.</summary>
    TrySecondPath = 1,

    /// <summary>Ask the peer over UDP. The second path stays in use meanwhile.</summary>
    ProbeUdp = 2,

    /// <summary>Give up the messages that wait for the peer, except for system messages.</summary>
    GiveUp = 4,

    /// <summary>Give up system messages as well.</summary>
    GiveUpSystem = 8,
}

/// <summary>What to do with a second path that was found.</summary>
internal enum SecondPathUse
{
    /// <summary>It isn't needed any more.</summary>
    None,

    /// <summary>The peer may just have started, or woken up. Ask it over UDP once more before the second path is used.</summary>
    AfterUdp,

    /// <summary>Use it now.</summary>
    Now,
}

/// <summary>What the owner of a route knows about the peer.</summary>
/// <param name="AllowsSecondPath">Whether the second path may be tried.</param>
/// <param name="PausedUntil">When it may be tried at the earliest; null: now.</param>
/// <param name="IsRefused">Whether nobody listens at the peer's address, or there is no such host.</param>
/// <param name="IsUnknown">Whether no process has ever answered at the address.</param>
/// <param name="IsRemoved">Whether the cluster has removed the peer.</param>
/// <param name="IsRejecting">Whether the peer answers over UDP, but rejects the connection.</param>
/// <param name="HasDialedOnSecondPath">Whether the peer has just connected to this node on the second path.</param>
/// <param name="PreparesSecondPath">
/// Whether the first attempt begins within the head start of UDP. The second path is still only used after that time.
/// </param>
/// <param name="CheckTime">
/// How long it took to find the peer's TCP port open, in nanoseconds. Akka's remoting only then begins its own lookup and
/// connection, and gets the whole timeout for them.
/// </param>
internal readonly record struct RouteFacts(
    bool AllowsSecondPath, long? PausedUntil, bool IsRefused, bool IsUnknown, bool IsRemoved, bool IsRejecting,
    bool HasDialedOnSecondPath = false, bool PreparesSecondPath = false, long CheckTime = 0);

/// <summary>How long messages wait for a peer that doesn't answer, in nanoseconds.</summary>
/// <param name="Answer">While the first answer of the peer is missing.</param>
/// <param name="Gate">
/// If nobody listens at its address. Also how long messages aren't accepted after others were given up.
/// </param>
/// <param name="System">For system messages.</param>
internal sealed record PeerTimeouts(long Answer, long Gate, long System);

/// <summary>
/// Decides on which path one peer is reached, and how long messages wait for it. <see cref="RouteTable"/> has its states, and
/// <see cref="PeerDialing"/> tells the story. Pure: what happens and the time are arguments. Owned by the sender.
/// </summary>
/// <param name="timeouts">How long messages wait; null: the connection alone decides that.</param>
/// <param name="now">The current time.</param>
internal sealed class PeerRoute(PeerTimeouts? timeouts, MonotonicNanos now)
{
    /// <summary>
    /// How long a peer may take for its first answer over UDP until the second path is tried as well. Nodes on busy machines
    /// answer late, and many TCP connections would make them even slower.
    /// </summary>
    public const long DialGrace = MonotonicNanos.PerSecond;

    /// <summary>
    /// The same for Akka's messages, until the peer has sent anything. Akka's times for joining assume TCP, whose handshakes then
    /// run beside the Hellos, as in RFC 8305. By default, the second Hello leaves at this time, so UDP still wins after one loss.
    /// </summary>
    public const long HeadStart = 200 * MonotonicNanos.PerMillisecond;

    /// <summary>
    /// The same for a connected peer. It begins with the first datagram that doesn't arrive, because callers may only wait for a
    /// second.
    /// </summary>
    public const long SilenceGrace = MonotonicNanos.PerSecond / 2;

    /// <summary>The time between two attempts to find the second path.</summary>
    public const long AttemptInterval = MonotonicNanos.PerSecond;

    /// <summary>How often a peer on the second path is asked over UDP.</summary>
    public const long ProbeInterval = 5 * MonotonicNanos.PerSecond;

    /// <summary>
    /// How long a peer may be silent on the second path until it is asked over UDP again.
    /// A busy one must be able to answer in this time.
    /// </summary>
    public const long SecondPathTimeout = 5 * MonotonicNanos.PerSecond;

    /// <summary>
    /// The pause after a failed TLS handshake. It is longer than the time between two dials, because a certificate that fails
    /// over UDP isn't tried over TCP.
    /// </summary>
    public const long TlsPause = 10 * MonotonicNanos.PerSecond;

    // After an answer that says that the peer doesn't have this transport.
    private const long DoubtInterval = MonotonicNanos.PerSecond / 4;

    // The shortest time between two attempts after CheckSoon.
    private const long CheckInterval = 50 * MonotonicNanos.PerMillisecond;

    // The actor that answers appears shortly after the peer's port opens, so that one empty answer means nothing.
    private const int EmptyAnswersNeeded = 2;

    private const long Never = long.MinValue / 2;

    private readonly PeerSilence _silence = new(now);
    private readonly PathBackoff _return = new();
    private RouteState _state = RouteState.Asked;
    private long _waitingSince = now.Value;
    private long _triedAt = Never;
    private long _polledAt = now.Value;
    private long _probedAt;
    private long _tlsFailedAt = Never;
    private long _expectedAt = Never;
    private long _gaveUpAt = Never;
    private long _portReachedAt = Never;
    private int _emptyAnswers;
    private bool _isTrying;
    private bool _checksSoon;
    private bool _isUrgent;
    private bool _wasMissing;

    // Whether a refusal over UDP only counts if the attempt on the second path fails, too.
    private bool _defersRefusal;

    // Whether the peer has answered on the second path, and is asked over UDP once more.
    private bool _isLastChance;
    private bool _wasBackingOff;
    private bool _wasProving;

    // Whether the second path was last a flow over UDP.
    private bool _isUdpFlow;

    /// <summary>Whether this node can send over UDP.</summary>
    public bool AllowsUdp { get; set; } = true;

    /// <summary>The state.</summary>
    public RouteState State => _state;

    /// <summary>Whether there is a connection, although the peer may be silent.</summary>
    public bool IsConnected => _state.IsConnected();

    /// <summary>Whether the peer answers.</summary>
    public bool Responds => _state.Responds();

    /// <summary>Whether UDP has just had its chance, so that an attempt needn't ask there first.</summary>
    public bool HasAskedOverUdp => _state == RouteState.Udp || _isLastChance;

    /// <summary>Whether the peer has just answered on the second path, and has been asked over UDP once more.</summary>
    public bool IsLastChance => _isLastChance;

    /// <summary>
    /// Whether a peer that has answered over UDP may only have paused. UDP has failed if the silence outlasts that.
    /// </summary>
    public bool MayBePaused
    {
        get
        {
            var mayAnswer = AllowsUdp && !Facts.HasDialedOnSecondPath && !_defersRefusal;
            return mayAnswer && !_isLastChance && _state is RouteState.Udp or RouteState.UdpSilent;
        }
    }

    /// <summary>When a dial has last made progress, or was rejected.</summary>
    public MonotonicNanos? HeardAt { get; private set; }

    /// <summary>Whether UDP has last failed soon after messages had returned to it.</summary>
    public bool HasFailedAgain => _return.HasFailedAgain;

    /// <summary>Whether it isn't known yet whether and how the peer answers. Messages wait.</summary>
    public bool IsUndecided => !IsConnected && _state != RouteState.AkkaRemote;

    /// <summary>Whether datagrams use the second path.</summary>
    public bool UsesSecondPath => _state is RouteState.AskedOnSecondPath or RouteState.SecondPath or RouteState.SecondPathSilent;

    /// <summary>
    /// Whether datagrams use a flow over UDP that doesn't deliver. It may have the fault of the address, so TCP is tried beside
    /// it.
    /// </summary>
    public bool IsOnSilentFlow => _isUdpFlow && UsesSecondPath && !Responds;

    /// <summary>Whether an attempt to find the second path has failed since the peer last answered.</summary>
    public bool WasMissing => _wasMissing;

    /// <summary>What is known about the peer. The owner sets it before it calls a method.</summary>
    public RouteFacts Facts { get; set; }

    /// <summary>When <see cref="Poll"/> must be called again; null: after the next input or change of the facts.</summary>
    public MonotonicNanos? NextTimeout => Math.Min(PathAt, GiveUpAt) is var next and not Deadline.Never ? new(next) : null;

    private long PathAt => _state switch
    {
        RouteState.AkkaRemote => Deadline.Never,

        // The facts are only read again when the answer is overdue.
        RouteState.Udp when _silence.OverdueAt > _polledAt => _silence.OverdueAt,
        RouteState.Udp => Math.Max(_silence.UnansweredSince + Grace, AttemptAt),
        _ when _isLastChance && !_isTrying && Facts.AllowsSecondPath => _silence.Since + Grace,
        RouteState.SecondPath => AllowsUdp ? _probedAt + ProbeInterval : Deadline.Never,
        _ when IsOnSilentFlow => Math.Min(SecondPathFailsAt, Math.Max(_silence.Since + SilenceGrace, AttemptAt)),
        RouteState.AskedOnSecondPath or RouteState.SecondPathSilent => SecondPathFailsAt,
        RouteState.Asked when _checksSoon && !_isTrying && Facts.AllowsSecondPath =>
            Math.Max(_triedAt + CheckInterval, _tlsFailedAt + TlsPause),
        RouteState.Asked when Facts.PreparesSecondPath && _triedAt == Never && !_wasProving && !_defersRefusal =>
            Math.Max(_silence.Since + Math.Min(Grace, CheckInterval), AttemptAt),
        _ => Math.Max(_defersRefusal ? Never : _silence.Since + Grace, AttemptAt),
    };

    private long SecondPathFailsAt => _silence.Since + SecondPathTimeout;

    private long AttemptAt => Facts.AllowsSecondPath
        ? Math.Max(Math.Max(_triedAt + AttemptInterval, _tlsFailedAt + TlsPause), Facts.PausedUntil ?? Never)
        : Deadline.Never;

    // The first of the times in GiveUp that the last poll hasn't reached.
    private long GiveUpAt => timeouts is not null && IsUndecided
        ? Deadline.Earliest(Later(_waitingSince + Longest), Later(_expectedAt + Longest), Later(_waitingSince + timeouts.System))
        : Deadline.Never;

    private long Longest => Facts.IsRefused ? Math.Min(timeouts!.Gate, timeouts.Answer) : timeouts!.Answer + Facts.CheckTime;

    private long Grace => _state switch
    {
        _ when !AllowsUdp => 0,
        RouteState.Settling => 0,
        RouteState.Asked or RouteState.Udp when Facts.HasDialedOnSecondPath => 0,
        _ when _isLastChance => HeadStart,
        RouteState.Asked => timeouts is null || _wasProving ? DialGrace : HeadStart,
        _ => SilenceGrace,
    };

    /// <summary>Whether the peer is silent, and had already had <see cref="DialGrace"/> for its answer at some time.</summary>
    public bool WasSilentAt(MonotonicNanos time) => !Responds && time.Value - _silence.Since >= DialGrace;

    /// <summary>Something happened that the table knows.</summary>
    /// <returns>Whether the state has changed.</returns>
    public bool Fire(RouteInput input, MonotonicNanos now)
    {
        if (RouteTable.Next(_state, input) is not { } next)
            return false;
        var wasUndecided = IsUndecided;
        if (_state == RouteState.Udp && input == Silent)
            _silence.Continue(now);
        else if (_state != RouteState.Settling)
            _silence.Restart(now);
        if (_state == RouteState.UdpSilent && input == SecondPathFound)
            _return.OnFailed(now.Value);
        if (input == UdpAnswered || next == RouteState.Udp)
            _return.OnReturned(now.Value);
        _state = next;
        _portReachedAt = Never;
        _checksSoon = false;
        _isUrgent = false;
        _isLastChance = false;
        if (!wasUndecided && IsUndecided)
            _waitingSince = now.Value;
        if (Responds || next == RouteState.AkkaRemote)
        {
            _probedAt = now.Value;
            _emptyAnswers = 0;
            _wasMissing = false;
            _defersRefusal = false;
        }
        if (next == RouteState.AkkaRemote)
        {
            _triedAt = Never;
            _gaveUpAt = Never;
            _isTrying = false;
        }
        return true;
    }

    /// <summary>A turn of the owner begins. The time by which it is late is no silence, because the node didn't listen.</summary>
    /// <param name="due">
    /// When the turn was due. Work that the last turn has left undone waits for something else, and isn't late.
    /// </param>
    /// <param name="now">The current time.</param>
    public void OnTurn(MonotonicNanos due, MonotonicNanos now)
    {
        if (due.Value > _polledAt && due < now)
            _silence.Exclude(due.Value, now);
    }

    /// <summary>A turn begins that this node has needed to open its socket. The time since the last one is no silence.</summary>
    public void OnTurnWithoutSocket(MonotonicNanos now) => _silence.Exclude(_polledAt, now);

    /// <summary>Whether the peer answers, and no answer over UDP is overdue.</summary>
    public bool IsWell(MonotonicNanos now) => Responds && (_state != RouteState.Udp || now.Value < _silence.OverdueAt);

    /// <summary>Whether the path in use doesn't deliver, or the next step of a handshake is late.</summary>
    public bool IsStuck(MonotonicNanos now)
    {
        if (IsConnected)
            return !Responds || now.Value >= _silence.OverdueAt;
        return IsUndecided && now.Value - _silence.Since >= HeadStart;
    }

    /// <summary>The connection responds or doesn't.</summary>
    public void Observe(bool responds, MonotonicNanos now) => Fire(responds ? Answered : Silent, now);

    /// <summary>Takes note of the state of the connection. Call it in each turn of the owner.</summary>
    /// <param name="connection">The connection.</param>
    /// <param name="now">The current time.</param>
    public void Observe(OutboundConnection connection, MonotonicNanos now)
    {
        if (connection.RemoteConnectionId == 0)
            Fire(Replaced, now);
        var (since, overdueAt) = connection.Undelivered;
        _silence.Observe(since, overdueAt);

        // Only data counts as an answer. A faulty path may still carry Hellos and PINGs.
        var isSilent = _state switch
        {
            RouteState.UdpSilent => now.Value >= overdueAt,
            RouteState.SecondPathSilent when _isUdpFlow => now.Value >= overdueAt,
            RouteState.Udp => IsLongOverdue(now),
            RouteState.SecondPath when _isUdpFlow => IsLongOverdue(now),
            _ => false,
        };
        Observe(connection.IsPathValidated && !connection.IsSearching && !isSilent, now);
        if (IsWell(now))
            _wasMissing = false;

        // A Retry or a rejection shows that the peer runs. From the next dial on, it must answer again.
        var isProving = connection.State == OutboundState.Proving;
        var hasGotRetry = isProving && !_wasProving;
        var isBackingOff = connection.State == OutboundState.BackingOff;

        // The facts may be a turn older than the state of the connection.
        var isRefusing = Facts.IsRejecting && (isBackingOff || _wasBackingOff);
        if (isRefusing || hasGotRetry || connection.IsHandshakeMoving(now))
        {
            _silence.Restart(now);
            HeardAt = now;
            _isLastChance &= _state != RouteState.Asked;
        }
        _wasBackingOff = isBackingOff;
        _wasProving = isProving;
    }

    /// <summary>The network reported that nobody listens at the peer's UDP port.</summary>
    /// <returns>
    /// True if the second path is tried first. If that fails, <see cref="OnSecondPathMissing"/> returns true, and the refusal
    /// counts.
    /// </returns>
    public bool OnRefused(MonotonicNanos now)
    {
        if (_state == RouteState.Udp || UsesSecondPath)
            return false;
        _silence.RaiseTo(DialGrace, now);
        _defersRefusal = Facts.AllowsSecondPath && (_isTrying || now.Value >= AttemptAt);
        return _defersRefusal;
    }

    /// <summary>The peer's TCP port is reached. Only now can the peer answer over UDP, so the head start begins.</summary>
    public void OnPortReached(MonotonicNanos now)
    {
        var isFirst = _state == RouteState.Asked && _portReachedAt == Never && !_wasMissing;
        var needsTcpSoon = _defersRefusal || _isUrgent || Facts.PreparesSecondPath;
        if (!isFirst || needsTcpSoon || Grace != HeadStart)
            return;
        _portReachedAt = now.Value;
        _silence.Restart(now);
        TryAgain(now);
    }

    /// <summary>Ends an attempt that began before the head start did. The next one follows when that is over.</summary>
    /// <returns>False if the attempt counts.</returns>
    public bool TryEndEarlyAttempt(MonotonicNanos began, MonotonicNanos now)
    {
        if (began.Value >= _portReachedAt || _defersRefusal)
            return false;
        EndAttempt();
        TryAgain(now);
        return true;
    }

    /// <summary>Datagrams use the second path from now on, although UDP works.</summary>
    public void OnSecondPathPreferred(MonotonicNanos now)
    {
        Fire(SecondPathPreferred, now);
        _isUdpFlow = false;
    }

    /// <summary>The peer can be reached on the second path.</summary>
    public SecondPathUse OnSecondPathFound(MonotonicNanos now)
    {
        if (IsOnSilentFlow)
        {
            EndAttempt();
            _isUdpFlow = false;
            _silence.Restart(now);
            return SecondPathUse.Now;
        }
        var isOverdue = OnHeardElsewhere(now);
        var wasRefused = _defersRefusal;
        var isNeeded = isOverdue || wasRefused || now.Value - _silence.Since >= Grace;
        EndAttempt();

        // It was found too early, so the next attempt follows as soon as UDP has had its time.
        if (!isNeeded)
            _triedAt = now.Value - AttemptInterval;
        if (!isNeeded || RouteTable.Next(_state, SecondPathFound) is null)
            return SecondPathUse.None;

        // A peer that has answered over UDP may only have paused. UDP is blocked if the silence outlasts the answer here.
        var hasAnsweredOverUdp = _state == RouteState.UdpSilent || _wasProving;
        var mayHaveWoken = hasAnsweredOverUdp && !_isLastChance && !wasRefused;
        var mayAnswerOverUdp = AllowsUdp && !Facts.HasDialedOnSecondPath;
        if (mayAnswerOverUdp && (_wasMissing || mayHaveWoken))
        {
            _wasMissing = false;
            _isLastChance = hasAnsweredOverUdp;
            _silence.Restart(now);
            return SecondPathUse.AfterUdp;
        }
        Fire(SecondPathFound, now);
        _isUdpFlow = false;
        return SecondPathUse.Now;
    }

    /// <summary>
    /// The peer has answered a probe over UDP. That doesn't show that data arrives, so it waits after a repeated failure.
    /// </summary>
    /// <returns>Whether datagrams return to UDP.</returns>
    public bool OnUdpAnswered(MonotonicNanos now)
    {
        var mustWait = Responds && now.Value < _return.Until;
        return !mustWait && Fire(UdpAnswered, now);
    }

    /// <summary>The next attempt to find the second path needn't wait for its interval.</summary>
    public void TryAgain(MonotonicNanos now) => _triedAt = Math.Min(_triedAt, now.Value - AttemptInterval);

    /// <summary>The peer is heard on a flow that it has opened. That serves as the second path.</summary>
    /// <returns>Whether datagrams must use it from now on.</returns>
    public bool OnFlowFound(bool isTcp, MonotonicNanos now)
    {
        OnHeardElsewhere(now);
        OnSecondPathNotNeeded();
        if (!Fire(SecondPathFound, now))
            return false;
        _isUdpFlow = !isTcp;
        return true;
    }

    /// <summary>The attempt to find the second path ends without a result, because the peer has answered over UDP.</summary>
    public void OnSecondPathNotNeeded() => EndAttempt();

    /// <summary>The attempt to find the second path has failed.</summary>
    /// <returns>Whether an earlier refusal over UDP counts now.</returns>
    public bool OnSecondPathMissing()
    {
        var wasRefused = _defersRefusal;
        EndAttempt();
        _wasMissing = true;
        _isLastChance = false;
        return wasRefused;
    }

    /// <summary>The peer answered through Akka's own remoting that it doesn't have this transport.</summary>
    /// <returns>Whether that is certain, so that the state has changed.</returns>
    public bool OnTransportMissing(MonotonicNanos now)
    {
        _triedAt = now.Value - AttemptInterval + DoubtInterval;

        // A peer that was missing is starting now, so it gets its time.
        if (_isUrgent && !_wasMissing)
        {
            _checksSoon = true;
            _isTrying = false;
        }
        _emptyAnswers++;
        return _emptyAnswers >= EmptyAnswersNeeded && Fire(TransportMissing, now);
    }

    /// <summary>
    /// The peer answered through Akka's own remoting that it has this transport. All that was sent there before has arrived.
    /// </summary>
    public void OnTransportAnswered(MonotonicNanos now)
    {
        _emptyAnswers = 0;
        if (_state == RouteState.Settling)
            Fire(AkkaRemoteEnded, now);
    }

    /// <summary>The peer has connected to this node.</summary>
    public void OnPeerDialed(MonotonicNanos now)
    {
        // The answer to an open question may be from before its transport started.
        _emptyAnswers = -1;
        Fire(TransportFound, now);

        // Replies wait for a path, although earlier messages were given up. Not for ever: another node may claim this address.
        if (IsUndecided && now.Value - _expectedAt >= 2 * timeouts?.Answer)
            _expectedAt = now.Value;
    }

    /// <summary>
    /// Messages name a new actor system at the peer's address. They get the whole timeout, and don't use the second path of
    /// another system. If the peer has responded until now, it may have been replaced.
    /// </summary>
    public void OnRenamed(MonotonicNanos now)
    {
        if (Responds)
            Fire(Replaced, now);
        Fire(SecondPathFailed, now);
        BeginToWait(now);
    }

    /// <summary>If the peer hasn't answered, the second path is tried without the usual pauses, to see whether it runs.</summary>
    public void CheckSoon()
    {
        _checksSoon = _state == RouteState.Asked;
        _isUrgent = _checksSoon;
    }

    /// <summary>A TLS handshake with the peer has failed.</summary>
    public void OnTlsFailed(MonotonicNanos now) => _tlsFailedAt = now.Value;

    /// <summary>A message waits for a peer that hasn't answered. After a pause, messages wait for an answer again.</summary>
    /// <param name="since">When the last message began to wait.</param>
    /// <returns>Whether the pause has ended with it.</returns>
    public bool OnMessageWaits(MonotonicNanos since)
    {
        if (_gaveUpAt == Never || since.Value - _gaveUpAt < Math.Max(timeouts!.Gate, 1))
            return false;
        BeginToWait(since);
        return true;
    }

    /// <summary>Decides what to do now. Call it when <see cref="NextTimeout"/> is over, or more often.</summary>
    public RouteWork Poll(MonotonicNanos now)
    {
        _polledAt = now.Value;
        if (_state == RouteState.SecondPath && now.Value >= PathAt)
        {
            _probedAt = now.Value;
            return RouteWork.ProbeUdp;
        }
        if (UsesSecondPath && !Responds && now.Value >= SecondPathFailsAt)
            Fire(SecondPathFailed, now);
        var work = RouteWork.None;
        if (now.Value >= PathAt)
        {
            _triedAt = now.Value;
            _isTrying = true;
            _checksSoon = false;
            work = RouteWork.TrySecondPath;
        }
        return IsUndecided && timeouts is not null ? work | GiveUp(now.Value) : work;
    }

    /// <summary>The peer runs. If its answer over UDP is overdue, it counts as silent without a further wait.</summary>
    /// <returns>Whether it has become silent.</returns>
    private bool OnHeardElsewhere(MonotonicNanos now) => _state == RouteState.Udp && !IsWell(now) && Fire(Silent, now);

    private bool IsLongOverdue(MonotonicNanos now) =>
        now.Value >= _silence.OverdueAt && now.Value - _silence.UnansweredSince >= DialGrace;

    private void EndAttempt()
    {
        _isTrying = false;
        _defersRefusal = false;
    }

    private void BeginToWait(MonotonicNanos since)
    {
        _waitingSince = since.Value;
        _gaveUpAt = Never;
    }

    private RouteWork GiveUp(long now)
    {
        var waited = now - _waitingSince;
        if (waited >= Longest)
            Fire(AkkaRemoteEnded, new MonotonicNanos(now));
        if (!Facts.IsRemoved && (waited < Longest || now - _expectedAt < Longest))
            return RouteWork.None;
        if (_gaveUpAt == Never)
            _gaveUpAt = now;
        // A process that never answered can't miss them. As dead letters, they tell watchers that the actor doesn't exist.
        return waited >= timeouts!.System || Facts.IsRemoved || (Facts.IsRefused && Facts.IsUnknown)
            ? RouteWork.GiveUp | RouteWork.GiveUpSystem
            : RouteWork.GiveUp;
    }

    private long Later(long time) => time > _polledAt ? time : Deadline.Never;
}
