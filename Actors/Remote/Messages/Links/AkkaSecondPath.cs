using System.Collections.Concurrent;
using System.Net;
using ActorUdp.Endpoints;
using ActorUdp.Protocol;
using ActorUdp.Sockets;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// The second path of an Akka node. It asks through Akka's own remoting whether the node has ActorUdp: an <see cref="Identify"/>
/// for <c>/system/actor-udp</c>. If it has, the same datagrams travel through Akka's connection.
/// If not, Akka's remoting delivers the messages.
/// </summary>
internal sealed class AkkaSecondPath(
    OutboundLink link, RemoteRefs refs, AkkaCalls akka, AkkaSocket socket, ConcurrentDictionary<string, AkkaSecondPath> questions,
    IPortChecker ports, ReachedPorts reached, DepartedNodes departed, PassiveConnections passive, NodeReports reports,
    IMembers? members)
    : SecondPath(link, refs.Local.Inbound)
{
    // Without TLS, a port that stays silent for so long may belong to another program. Twice Akka's default connection-timeout.
    private const long LongestSilence = 30 * MonotonicNanos.PerSecond;

    private const int RoundTripsOfAnswer = 6;

    // Those of more than 6 s, at their highest rate.
    private const int MaximumOpen = 128;

    private readonly LocalNode _local = refs.Local;

    // The questions without a result, the oldest first. They may follow each other within a round trip, and each answer counts.
    private readonly Queue<Question> _open = new();

    // Since when an answer over TCP is missing, although the port hasn't refused the connection. Null: none is expected.
    private long? _expectedSince;
    private long _checkTime;

    // The connection of the last check, until Akka takes it, or the question ends.
    private IDisposable? _checked;

    // The connection that carries the path beside UDP.
    private IBatchConnection? _connection;

    // The last process that is known to take datagrams over TCP.
    private ulong _uidWithTcp;

    public override RouteFacts Facts => Node is not { Peers: [_, ..] } node ? default : new()
    {
        AllowsSecondPath = node.NeedsPath && MayDialTcp,
        PausedUntil = departed.PausedUntil(Link.Peer),
        IsRefused = Link.Waits.Unavailable?.IsRefusal == true && !MayAnswer,
        IsUnknown = Link.Connection.RemoteUid == 0,
        IsRemoved = node.IsRemovedMember,
        CheckTime = _expectedSince is null ? 0 : _checkTime,
        HasDialedOnSecondPath = PathOfDialer is not null,

        // A join over TCP needs three TLS handshakes in a row. With a mode, the first one does no harm if UDP answers after all.
        PreparesSecondPath = _local.Tls is { Node.DialsTls: true, Node.HasMode: true }
            && members is { Members: [] } && members.Reserves(Link.Peer),
    };

    // With Akka's own TLS settings, a failed handshake can end a node. An answer that is only overdue is no reason to risk one.
    public override bool StartsLate => _local.Tls is { Node.DialsTls: true, Node.HasMode: false };

    public override bool IsPreferred => members?.PrefersTcp(Link.Peer) == true;

    public override bool AllowsUdp => base.AllowsUdp && !(IsPreferred && HasTcp) && !ComesThroughProxy;

    // Only batches count. As Akka's messages, datagrams would make it dial again, and are slower than UDP.
    public override bool IsOpen
    {
        get
        {
            if (_connection is not { HasEnded: false } && SystemBeside is { } system)
            {
                _connection = socket.Connections.Find(system);
                Beside = _connection is null ? null : PathTo(system);
            }
            return _connection is { HasEnded: false };
        }
    }

    public PeerAddress Peer => Link.Peer;

    /// <summary>The system that answers over UDP, if its data may use TCP.</summary>
    private Address? SystemBeside => _local.AllowsTcp && !Link.Peer.IsUnadvertised
        ? Node.Candidates.FirstOrDefault(peer => !Link.Connection.Answerer.Lacks(peer.Address.System))?.Address
        : null;

    // Then the answers must not bypass that proxy either.
    private bool ComesThroughProxy => Link.Route.State is not (RouteState.Udp or RouteState.UdpSilent) && Array.Exists(
        Inbound.DialersAt(Link.Peer),
        dialer => dialer is { IsKeptOnTcp: true, Path.Source: ActorAddress source } && socket.Connections.IsAccepted(source));

    // The next process at the address may have no TCP.
    private bool HasTcp
    {
        get
        {
            if (Link.Route.State == RouteState.Udp)
                _uidWithTcp = 0;
            if (Flow is null && Link.Route.State == RouteState.SecondPath)
                (_uidWithTcp, WasPreferred) = (Link.Connection.RemoteUid, true);
            var isReplaced = Inbound.DialersAt(Link.Peer) is [var newest, ..] && newest.Connection.Peer.Uid != _uidWithTcp;
            return _uidWithTcp != 0 && !isReplaced;
        }
    }

    private IPeerObserver? Observer => members?.ObserverOf(Link.Peer);

    /// <summary>The path of a connection that the node has opened through Akka's own remoting, and has just used.</summary>
    private ArrivalPath? PathOfDialer => Inbound.DialersAt(Link.Peer) is [{ Path.Source: ActorAddress source } dialer, ..]
        && Services.Clock.Now.Value - dialer.Connection.HeardAt.Value < PeerRoute.DialGrace
        && Node.Candidates.Any(peer => peer.Address.Equals(source.Actor.Path.Address))
            ? dialer.Path
            : null;

    private bool MayDialTcp
    {
        get
        {
            var hasPortToDial = _local.HasTcp && !Link.Peer.IsUnadvertised;
            return hasPortToDial && !IsTooEarlyForTls;
        }
    }

    private bool IsTooEarlyForTls
    {
        get
        {
            var isOnlyOverdue = Link.Route.State == RouteState.Udp;
            if (!StartsLate || !isOnlyOverdue)
                return false;

            // A connection that the node has opened needs no further handshake.
            return PathOfDialer is null;
        }
    }

    private AkkaLink Node => AkkaLink.Of(Link);

    /// <summary>Whether the node gets Akka's <c>connection-timeout</c>, although its UDP port may be closed.</summary>
    private bool MayAnswer => _expectedSince is { } since
        && Services.Clock.Now.Value - since
            < Math.Min(_local.Timeouts.Answer, _local.Tls is null ? LongestSilence : long.MaxValue)
        && !(departed.LeftAt(Link.Peer) > since);

    /// <summary>An answer has arrived at this node's supervisor: whether an actor exists. Any thread.</summary>
    public void PostAnswer(string question, ActorPath actor, bool exists) =>
        Link.Post(now => OnAnswer(question, actor, exists, now));

    /// <summary>
    /// Asks the node if it runs. Akka would keep a question to a node that is down. What starts there later would get it, and the
    /// end of this node would wait for it.
    /// </summary>
    public override void Try()
    {
        var hasDialed = PathOfDialer is not null;
        var began = Services.Clock.Now;

        // The port has just been checked.
        if (Link.Route.IsLastChance && _open.Count == 0)
        {
            Ask(Node.Candidates, isPassive: false);
            return;
        }

        // Its datagrams show that the system has ActorUdp, as an answer would.
        if (PathOfDialer is { Source: ActorAddress dialer })
            passive.OnTransportFound(dialer.Actor.Path.Address);
        if (Link.Route.IsUndecided && !hasDialed && Node.Candidates.Where(passive.Reaches).ToArray() is [_, ..] connected)
        {
            // Like the check of the port, it reports its result in a later turn.
            var wasOpen = _open.Count > 0;
            Link.Post(now => AskPassively(connected, wasOpen, now));
            return;
        }

        // A node that has left a question open may require TLS. The first seed node has no time for a second attempt.
        Action<string>? mismatch = _open.Count == 0 && Observer is null ? null : problem =>
        {
            Observer?.OnRefusedOverTcp();
            Link.Post(now => OnTlsFailed(problem, now));
        };

        var asksUdp = !hasDialed && MustAskOverUdp();
        var system = Node.Candidates.ToArray() is [var only] ? only.Address : null;
        var mayBePaused = Link.Route.MayBePaused;
        Run(() => CheckAsync(system, asksUdp, mayBePaused, mismatch, began), (result, now) => OnChecked(result, began, now));
    }

    /// <summary>Lets Akka connect. Its connection is open when it has written a message, so the answer doesn't matter.</summary>
    public override void Open()
    {
        if (SystemBeside is not { } system || !socket.Connections.AreOffered)
            return;

        // Akka would warn about a port that is closed, and gate the address.
        Run(() => ports.RunAsync(Link.Peer, accepted: () => { }), (result, _) =>
        {
            if (result.Runs && Link.Route.State == RouteState.Udp)
                akka.Ask(system, _local.Core.Supervisor, [(new Identify(""), socket.SupervisorAt(system))]);
        });
    }

    // Akka dials again when its gate opens, and the path then goes on. So only a closed port ends it.
    public override void OnConnectionEnded()
    {
        var began = Services.Clock.Now;
        Run(() => ports.RunAsync(Link.Peer, accepted: () => { }), (result, now) =>
        {
            if (!result.IsClosed || Flow is not null)
                return;
            Link.Route.Fire(RouteInput.SecondPathFailed, now);
            OnChecked(result, began, now);
        });
    }

    /// <summary>Returns the connection of the last check. Any thread.</summary>
    public IDisposable? TakeChecked() => Interlocked.Exchange(ref _checked, null);

    public override void OnRemoved()
    {
        Forget();
        Keep(null);
        reached.Remove(Link);
    }

    public override void UseOpen()
    {
        base.UseOpen();
        _local.Log.Info("Messages to {Node} use TCP, because a member lacks ActorUdp.", SystemBeside);
    }

    public override void Leave()
    {
        socket.WasNeeded |= Link.UsesTcp;
        base.Leave();
    }

    public override void OnNotNeeded()
    {
        Problem = null;
        _expectedSince = null;
        Keep(null);
    }

    protected override void OnProbed(bool responds)
    {
        if (Link.UsesTcp && (responds || !Inbound.KeepsOnTcp(Link.Peer)))
            Array.ForEach(Node.Peers, peer => reports.OnProbed(peer, responds, Link.Locator.HasSmallMtu));
    }

    /// <summary>
    /// A node that responds over UDP may have a wrong certificate, and DotNetty ends a node whose TLS handshake fails. So with
    /// TLS, TCP is only tried if a Hello has no answer.
    /// </summary>
    private bool MustAskOverUdp()
    {
        if (_local.Tls is not { Node.DialsTls: true } tls || !AllowsUdp)
            return false;
        if (Link.Route.State == RouteState.Settling || Link.Route.HasAskedOverUdp)
            return false;

        // A handshake may get stuck after its first answer, also with the successor of a connected process.
        var isConnected = Link.Route.IsConnected;
        if (isConnected ? Link.Connection.MayBeReplaced : Link.Connection.State == OutboundState.Proving)
            return !tls.Node.HasMode && Link.Waits.Unavailable?.Reason != UnavailableReason.Timeout;

        // The process of a connection has shown its certificate, and its answer to a Hello wouldn't show that data arrives.
        if (isConnected)
            return RefusedAt is not null;

        // With a mode, a failed handshake does no harm. Only an earlier answer over UDP is a reason to ask.
        return !tls.Node.HasMode || Link.Dialing is { AnsweredAt: not null, NeedsTcp: false };
    }

    /// <summary>Whether the node has answered over UDP since a check began.</summary>
    private bool HasAnsweredSince(MonotonicNanos began, MonotonicNanos now) => Link.Route.State switch
    {
        RouteState.Udp => Link.Route.IsWell(now),
        RouteState.Asked => Link.Connection.State == OutboundState.Proving && Link.Route.HeardAt >= began,
        _ => false,
    };

    private void AskPassively(RemotePeer[] peers, bool wasOpen, MonotonicNanos now)
    {
        if (!wasOpen || _expectedSince is null)
            _expectedSince = now.Value;
        if (wasOpen)
            Link.Dialing.OnMissing(Link.Connection, isRefused: false, now);
        if (!Link.IsRemoved && Link.Route.State != RouteState.AkkaRemote)
            Ask(peers, isPassive: true);
    }

    private void OnAccepted(MonotonicNanos began, MonotonicNanos now)
    {
        RefusedAt = null;
        if (_open.Count == 0 || _expectedSince is null)
        {
            _expectedSince = now.Value;
            _checkTime = now.Value - began.Value;
        }
        Problem = new(
            UnavailableReason.Refused, $"{Link.Peer.HostAndPort} has accepted a connection over TCP, but hasn't answered");

        // Without a mode, Akka's own handshake must wait for the check.
        if (_local.Tls is { Node.DialsTls: true, Node.HasMode: false })
            return;

        // Not the dialer's own path. It only claims the address, so Akka decides which connection gets the messages.
        if (PathOfDialer is { Source: ActorAddress dialer })
            UseEarly(PathTo(dialer.Actor.Path.Address), now);
    }

    /// <summary>
    /// The node is known to have ActorUdp. The Hello needn't wait for the answer, unless earlier messages must arrive first.
    /// </summary>
    private void UseEarly(ArrivalPath path, MonotonicNanos now)
    {
        if (!Link.IsRemoved && Link.Route.State == RouteState.Asked && _local.AllowsTcp)
            TryUse(path, now);
    }

    private void OnChecked(PortCheck result, MonotonicNanos began, MonotonicNanos now)
    {
        RefusedAt = result.IsClosed ? began : null;

        // The question would open a connection of Akka, which stays until one of the nodes ends.
        var mayReplaceFlow = result.Runs && Link.Route.IsOnSilentFlow;
        var keepsFlow = Flow is not null && !mayReplaceFlow;
        if (keepsFlow || (result.Runs && HasAnsweredSince(began, now)))
        {
            Link.Route.OnSecondPathNotNeeded();
            OnNotNeeded();
            return;
        }
        if (result.Runs && Link.Route.TryEndEarlyAttempt(began, now))
        {
            Keep(null);
            return;
        }
        if (result.IsClosed)
        {
            Node.OnTcpFailed(began);
            Problem = AllowsUdp ? null : Refusal.Of(Link.Peer.Host, Link.Label, result.Error);
        }
        if (result.IsOtherNode)
            Problem = new(UnavailableReason.Refused, $"another node answers at {Link.Peer.HostAndPort} over TCP");
        if (!result.Runs)
            _expectedSince = result.IsLate ? _expectedSince ?? began.Value : null;
        if (result.TlsProblem is { } problem)
            OnTlsFailed(problem, now);

        // A node that has only paused answers over UDP now, and needs no such connection either.
        if (result.Runs && !Link.Dialing.OnRuns(Link.Connection, now))
        {
            Forget();
            return;
        }

        // If a question has had its time, the port may belong to another program or system.
        if (!result.Runs || IsAnswerLate(now))
            Link.Dialing.OnMissing(Link.Connection, isRefused: result.IsClosed && !AllowsUdp, now);

        // While messages use Akka's remoting, an answer wouldn't follow all of them.
        if (result.Runs && Link.Route.State != RouteState.AkkaRemote)
            Ask(Node.Candidates, isPassive: false);
        else
            Keep(null);
        if (Node.Candidates.ToArray() is [var only] && (result.HasTransport || HasAcceptedBatches(only.Address)))
            UseEarly(PathTo(only.Address), now);
    }

    /// <summary>
    /// Whether the system has accepted batches since the oldest question was asked. That shows as much as an answer. Its Akka
    /// may write that to the dead connection of an earlier process.
    /// </summary>
    private bool HasAcceptedBatches(Address system)
    {
        if (!_open.TryPeek(out var oldest) || socket.Connections.Find(system) is not { IsDialed: true } connection)
            return false;
        return !oldest.Connections.Contains(connection);
    }

    // Akka connects, shakes hands and asks. Each step takes as long as the check's own connection.
    private bool IsAnswerLate(MonotonicNanos now) =>
        _open.TryPeek(out var oldest) && now.Value - oldest.AskedAt.Value > RoundTripsOfAnswer * _checkTime;

    private void OnTlsFailed(string problem, MonotonicNanos now)
    {
        Link.Route.OnTlsFailed(now);
        Link.Events.NoteTlsFailure(problem);
        Array.ForEach(Node.Peers, peer => reports.OnTlsFailedOverTcp(peer, problem));
    }

    /// <summary>Tells the observer itself, because the link may end before the result.</summary>
    private async Task<PortCheck> CheckAsync(
        Address? system, bool asksUdp, bool mayBePaused, Action<string>? mismatch, MonotonicNanos began)
    {
        Observer?.OnPortTried();
        if (asksUdp && await Link.Locator.RespondsAsync(addresses: 1).ConfigureAwait(false))
            return default;
        var isOpen = false;
        var result = await ports.RunAsync(Link.Peer, OnOpen, mismatch, Keep, SystemInDoubt, mayBePaused).ConfigureAwait(false);
        if (result is { TlsProblem: not null, IsNode: true })
            Observer?.OnRefusedOverTcp();
        else if (isOpen)
            Observer?.OnPortOpen();
        else
            Observer?.OnPortClosed(began, result.IsClosed);
        return result;

        Address? SystemInDoubt(IPEndPoint port) => reached.AddAndIsShared(Link, port) ? system : null;

        void OnOpen()
        {
            isOpen = true;
            Observer?.OnPortOpen();
            Link.Post(now => OnAccepted(began, now));
        }
    }

    private void Keep(IDisposable? connection)
    {
        Interlocked.Exchange(ref _checked, connection)?.Dispose();
        if (Link.IsRemoved)
            Interlocked.Exchange(ref _checked, null)?.Dispose();
    }

    private void Ask(IEnumerable<RemotePeer> peers, bool isPassive)
    {
        Forget(kept: MaximumOpen - 1);
        var question = new Question($"{Services.NewId()}", Services.Clock.Now, isPassive);
        _open.Enqueue(question);
        questions[question.Id] = this;

        // While Akka doesn't connect to a node, its dead letters answer that no actor exists there. The system guardian exists at
        // each node, so the answer about it shows who answers.
        foreach (var peer in peers)
        {
            question.Connections.Add(socket.Connections.Find(peer.Address));
            using var behindMessages = peer.AkkaRemoteLock.EnterScope();
            UdpActorRef[] actors = [socket.SupervisorAt(peer.Address), refs.ActorAt(peer.Address, RemotingInternals.Guardian)];
            var questionsToActors = Array.ConvertAll(actors, actor => (new Identify($"{question.Id} {actor.Path}"), actor));
            akka.Ask(peer.Address, _local.Core.Supervisor, questionsToActors);
        }
    }

    private void OnAnswer(string id, ActorPath actor, bool exists, MonotonicNanos now)
    {
        if (_open.FirstOrDefault(open => open.Id == id) is not { } question)
            return;
        Keep(null);
        if (exists)
            Observer?.OnAnsweredOverTcp();
        if (actor.Name == AkkaSocket.Supervisor && exists && question.IsPassive)
        {
            Forget();
            passive.OnTransportFound(actor.Address);
            Try();
        }
        else if (actor.Name == AkkaSocket.Supervisor && exists)
        {
            Forget();
            Problem = null;
            TryUse(PathTo(actor.Address), now);
        }
        else if (actor.Name == AkkaSocket.Supervisor)
        {
            question.Empty.Add(actor.Address);
        }
        else if (exists && question.Empty.Contains(actor.Address))
        {
            Forget();
            Node.OnTransportMissing(actor.Address, now);
        }
        else if (!exists)
        {
            Node.OnGated(question.AskedAt);
            if (_local.Tls?.Node.DialsTls == true)
            {
                NoteClosedAfterTls();
                Observer?.OnAnsweredOverTcp();
            }
        }
    }

    /// <summary>Over TCP, a node that refuses a certificate only closes the connection, after the handshake.</summary>
    private void NoteClosedAfterTls()
    {
        var text = $"{Link.Peer.HostAndPort} completes the TLS handshake over TCP, but Akka.Remote can't connect to it. "
            + "Its log says whether it refuses this node's certificate";

        // Akka's next attempt may only fail at its connection-timeout.
        _local.Refused.Add(Link.Peer, Link.IsRequested, text, longer: _local.Timeouts.Answer + _local.Timeouts.Gate);
    }

    private ArrivalPath PathTo(Address system) => new(socket, new ActorAddress(socket.SupervisorAt(system)));

    private void Forget(int kept = 0)
    {
        while (_open.Count > kept)
            questions.TryRemove(_open.Dequeue().Id, out _);
    }

    /// <param name="Id">Other nodes can't guess it, because anyone may send an answer.</param>
    /// <param name="AskedAt">When it was asked.</param>
    /// <param name="IsPassive">Whether it uses the node's own connection, so that the answer says nothing about its port.</param>
    private sealed record Question(string Id, MonotonicNanos AskedAt, bool IsPassive)
    {
        /// <summary>The systems for which the answer was that there is no supervisor.</summary>
        public HashSet<Address> Empty { get; } = [];

        /// <summary>The connections that Akka had to the systems before it was asked.</summary>
        public List<IBatchConnection?> Connections { get; } = [];
    }
}
