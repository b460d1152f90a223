using System.Net;
using System.Net.Sockets;
using ActorUdp.Endpoints;
using ActorUdp.Protocol;
using ActorUdp.Sockets;
using Akka.Cluster;
using Deadline = ActorUdp.Protocol.Deadline;

namespace ActorUdp.Remote.Failover;

/// <summary>
/// What this node observes of another member: it keeps the idle connection open, and passes proofs and signs of life to the
/// <see cref="Suspicion"/>. Owned by <see cref="FastFailover"/>.
/// </summary>
/// <param name="context">What the feature uses.</param>
/// <param name="self">This node.</param>
/// <param name="member">The member.</param>
/// <param name="owner">The actor.</param>
internal sealed class MemberWatch(FailoverContext context, UniqueAddress self, UniqueAddress member, IActorRef owner)
    : IDisposable
{
    // The time between two attempts to open the connection. The first requests follow sooner: a new member ignores them until it
    // knows the cluster, and can't be proven to have ended until then.
    private const long AttemptInterval = MonotonicNanos.PerSecond / 2;
    private const long FirstInterval = 40 * MonotonicNanos.PerMillisecond;
    private const long NewFor = 2 * MonotonicNanos.PerSecond;

    // A member that starts, or that a firewall blocks for a moment, causes no line in the log.
    private const long LogDelay = 10 * MonotonicNanos.PerSecond;

    // The actor appears shortly after the node's ports.
    private const int EmptyAnswersNeeded = 4;

    private IDisposable? _connection;
    private UdpProbe? _probe;
    private (IPEndPoint Udp, IPEndPoint Tcp, UInt128 Ticket)? _target;
    private IPEndPoint? _requested;
    private ulong _requestSecret;
    private long _attemptAt = long.MinValue;
    private long _failingSince = Deadline.Never;
    private int _emptyAnswers;
    private MonotonicNanos? _since;
    private bool _isReported;

    /// <summary>Only this member learns it, so that it identifies its answers.</summary>
    public ulong Secret { get; } = context.Local.Services.NewId();

    /// <summary>Whether the member has the setting; null while that isn't known.</summary>
    public bool? HasFeature { get; private set; }

    public Suspicion<UniqueAddress>? Suspicion { get; private set; }

    /// <summary>What this node has asked and done because of the suspicion; null if there is none.</summary>
    public VoteRound? Round { get; private set; }

    public bool IsOpen { get; private set; }

    /// <summary>Whether the connection has ever been open.</summary>
    public bool WasOpen { get; private set; }

    /// <summary>See <see cref="IdleState.Stopped"/>.</summary>
    public bool SaysStopped { get; private set; }

    /// <summary>Whether its actors don't run. With <c>busy-node-patience</c>, it stays reachable meanwhile.</summary>
    public bool IsBusy => context.Liveness.SignOf(member.Address) == LifeSign.Busy;

    private TransportCore Core => context.Local.Core;

    private OutboundLink? Link => AkkaAddresses.TryToPeer(member.Address, out var peer) ? Core.Outbound.Find(peer) : null;

    // By a test. In a real partition, the end of the idle connection wouldn't arrive.
    private bool IsCutOff =>
        AkkaAddresses.TryToPeer(member.Address, out var peer) && context.TestLinks?.Find(peer) is { IsCut: true };

    private PeerSnapshot? Known => context.Peers.Find(member.Address)?.Snapshot;

    private UdpActorRef Actor => context.Refs.ActorAt(member.Address, RemotingInternals.Guardian, FastFailover.Name);

    public void Send(FailoverMessage message) => Actor.Tell(message.ToBytes(), ActorRefs.NoSender);

    /// <summary>Takes the next step towards an open connection, if one is due.</summary>
    /// <returns>Whether the member is new, so that the next step is due soon.</returns>
    public bool Connect(MonotonicNanos now)
    {
        if (HasFeature == false || IsOpen || SaysStopped)
            return false;
        var isNew = now.Value - (_since ??= now).Value < NewFor;
        if (_connection is null && Suspicion is null && now.Value >= _attemptAt)
        {
            _attemptAt = now.Value + (isNew ? FirstInterval : AttemptInterval);
            Attempt(now);
        }
        return isNew;
    }

    public void OnIdentified(bool hasFeature)
    {
        if (HasFeature is not null || (!hasFeature && ++_emptyAnswers < EmptyAnswersNeeded))
            return;
        (HasFeature, _attemptAt) = (hasFeature, long.MinValue);
        if (!hasFeature)
            Report("it doesn't have actor-udp.fast-failover", LogLevel.InfoLevel);
    }

    public void OnOffer(FailoverMessage.Offer offer)
    {
        if (_requested is null || offer.Secret != _requestSecret || offer.Port is not (> 0 and <= ushort.MaxValue)
            || _connection is not null || Suspicion is not null)
        {
            return;
        }
        if (!offer.IsOwnAddress)
        {
            OnIndirect($"{_requested.Address} isn't an address of its machine");
            return;
        }
        _target = (_requested, new(_requested.Address, offer.Port), offer.Ticket);
        Open();
    }

    /// <summary>Begins a suspicion unless there is one.</summary>
    public Suspicion<UniqueAddress> Suspect(MonotonicNanos now)
    {
        Round ??= new();
        return Suspicion ??= new(
            self, member, now, Math.Min(MonotonicNanos.ToNanos(Link?.Connection.Stats.Rtt ?? default), MonotonicNanos.PerSecond));
    }

    /// <summary>Tells the suspicion what the transport has seen, and forgets it when it is over.</summary>
    public void Observe(MonotonicNanos now)
    {
        if (Suspicion is not { } suspicion || !AkkaAddresses.TryToPeer(member.Address, out var peer))
            return;
        foreach (var dialer in Core.Inbound.DialersAt(peer).Where(dialer => IsMember(dialer.Connection.Peer.Uid)))
            suspicion.OnHeard(dialer.Connection.HeardAt);
        if (Link is { } link)
        {
            if (link.Connection.Heard is var (uid, at) && IsMember(uid))
                suspicion.OnHeard(at);

            // A host sends few refusals, and the link's own datagrams may get all of them.
            if (Known is { } known && known.Link == link && _target?.Udp.Equals(known.EndPoint) == true)
                suspicion.OnUdpRefused(link.PortClosedAt);
        }
        if (suspicion.IsOver(now))
            (Suspicion, Round) = (null, null);
        if (Suspicion?.NeedsConfirmation != true)
            EndProbe();
    }

    /// <summary>Asks both ports again while a closed connection isn't confirmed.</summary>
    public void Confirm()
    {
        if (Suspicion is not { NeedsConfirmation: true } suspicion || !AkkaAddresses.TryToPeer(member.Address, out var peer))
            return;
        if (_connection is null)
            Open();
        try
        {
            _probe ??= new UdpProbe(Core.ConnectionFactory, Core.Sockets, peer, _target!.Value.Udp, uid => Post(now =>
            {
                if (uid is null)
                    suspicion.OnUdpRefused(now);
                else if (uid == member.Uid)
                    suspicion.OnAlive(now);
                else
                    suspicion.OnReplaced();
            }));
            _probe.Send();
        }
        catch (SocketException)
        {
            // No route: that proves nothing.
        }
    }

    /// <summary>Ends the connection. The suspicion remains.</summary>
    public void Dispose()
    {
        _connection?.Dispose();
        _connection = null;
        EndProbe();
    }

    private bool IsMember(ulong uid) => AkkaUid.In(uid) == member.Uid;

    private void Attempt(MonotonicNanos now)
    {
        var known = Known;
        if (known is { UsesAkkaRemote: true })
        {
            OnIdentified(hasFeature: false);
        }
        else if (known is not { Responds: true })
        {
            // Questions would only pile up, and other lines of the log say why.
            _failingSince = Deadline.Never;
        }
        else if (HasFeature is null)
        {
            // Unlike other messages, it causes no dead letter at a node without the actor.
            Actor.Tell(new Identify($"{Secret}"), owner);
            _attemptAt = now.Value + AttemptInterval;
        }
        else
        {
            _failingSince = Math.Min(_failingSince, now.Value);
            if (now.Value - _failingSince >= LogDelay)
                Report(_target is var (_, tcp, _) ? $"its fast-failover-port {tcp} can't be reached" : "it offers no TCP port");
            if (known.EndPoint is not { } dialed)
                return;

            // An offer only applies to the address that it was asked for.
            if (!dialed.Equals(_requested))
                (_requested, _requestSecret) = (dialed, Core.Services.NewId());
            Send(new FailoverMessage.Request(self.Uid, _requestSecret, FailoverPort.Encode(dialed.Address)));
        }
    }

    private void Post(Action<MonotonicNanos> input) => owner.Tell(new FastFailover.Input(input), ActorRefs.NoSender);

    private void EndProbe()
    {
        _probe?.Dispose();
        _probe = null;
    }

    private void Open()
    {
        var (_, tcp, ticket) = _target!.Value;
        var suspicion = Suspicion;
        IDisposable? opened = null;
        _connection = opened = Core.Services.Environment.Network.IdleConnections.Open(
            tcp, ticket, member.Uid, state => Post(now =>
            {
                if (ReferenceEquals(_connection, opened))
                    OnConnection(state, suspicion, now);
            }));
    }

    /// <param name="state">What has happened.</param>
    /// <param name="earlier">The suspicion that existed when the connection was dialed.</param>
    /// <param name="now">The current time.</param>
    private void OnConnection(IdleState state, Suspicion<UniqueAddress>? earlier, MonotonicNanos now)
    {
        if (state is IdleState.Closed or IdleState.Stopped && IsCutOff)
            state = IdleState.Broken;
        if (IsOpen && state == IdleState.Broken)
            context.Local.Log.Debug("The idle connection to {Node} is interrupted. That proves nothing.", member.Address);
        IsOpen = state == IdleState.Opened;
        WasOpen |= IsOpen;
        SaysStopped |= state == IdleState.Stopped;
        if (!IsOpen)
        {
            _connection!.Dispose();
            _connection = null;
        }
        switch (state)
        {
            case IdleState.Opened:
                earlier?.OnAlive(now);
                var level = _isReported ? LogLevel.InfoLevel : LogLevel.DebugLevel;
                context.Local.Log.Log(level, $"Fast failover watches {member.Address}.");
                (_failingSince, _isReported) = (Deadline.Never, false);
                break;
            case IdleState.Indirect:
                earlier?.OnAlive(now);
                OnIndirect($"a proxy or a translated port is between this node and {_target!.Value.Tcp}");
                break;
            case IdleState.Refused:
                earlier?.OnTcpRefused();
                break;
            case IdleState.Closed:
                // A contradiction is about an earlier time.
                if (Suspicion is { IsContradicted: true })
                    (Suspicion, Round) = (null, null);
                Suspect(now).OnClosed(now);
                Confirm();
                break;
        }
    }

    // Such a path rarely changes, so it is tried less often.
    private void OnIndirect(string why)
    {
        _attemptAt = Core.Services.Clock.Now.Value + (4 * AttemptInterval);
        Report(why);
    }

    private void Report(string why, LogLevel level = LogLevel.WarningLevel)
    {
        const string Effect = "Without the proofs of most members, Akka's times apply.";
        if (!_isReported)
            context.Local.Log.Log(level, $"This node can't prove a crash of {member.Address}: {why}. {Effect}");
        _isReported = true;
    }
}
