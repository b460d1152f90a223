using ActorUdp.Endpoints;
using ActorUdp.Messaging;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using Akka.Dispatch.SysMsg;
using Google.Protobuf;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Another actor system, as other threads than its sender's see it. They read its <see cref="Snapshot"/>, and leave messages and
/// inputs in its <see cref="OverflowQueue"/>. Its <see cref="AkkaLink"/> does the rest. Thread-safe.
/// </summary>
internal sealed class RemotePeer
{
    // Longer than the intervals at which Akka sends heartbeats, and joins a cluster.
    private const long Recently = 10 * MonotonicNanos.PerSecond;

    private readonly DirectRemoting _remoting;
    private readonly Introducer? _introducer;
    private readonly PayloadCompressor[] _compressors;
    private readonly NodeReport _report;
    private readonly SideLanes _sides;

    // Held while a record begins to wait, and while waiting ones move to another peer. So none overtakes those that move.
    private readonly Lock _redirecting = new();
    private volatile PeerSnapshot _snapshot = new();
    private volatile RemotePeer? _standIn;
    private volatile bool _isRequested;

    /// <param name="remoting">The remoting.</param>
    /// <param name="address">The address of the actor system.</param>
    /// <param name="introducer">The connection whose messages name it; null if the application does.</param>
    /// <param name="claimant">The process whose flow the link uses; null: the link dials the address.</param>
    public RemotePeer(DirectRemoting remoting, Address address, Introducer? introducer, Claimant? claimant = null)
    {
        (_remoting, Address, _introducer, Claimant) = (remoting, address, introducer, claimant);
        Client = claimant is null ? null : new(remoting, this);
        Name = AkkaAddresses.TryToPeer(address, out var name) ? name : new PeerAddress("invalid", 0);
        _compressors = [.. Enumerable.Range(0, remoting.Core.Protocol.LaneCount).Select(_ => new PayloadCompressor())];
        Handle = new(this);
        OverflowQueue = new OverflowQueue(remoting, this);
        (Forwarded, _sides) = (remoting.Shards.QueuesFor(this), new(remoting.Local, this));
        _report = new NodeReport(remoting, this);
        AbsenceTimes.OnAllPaths = remoting.Departed.LeftAt(Name) ?? PeerSnapshot.Never;
    }

    public Address Address { get; }

    /// <summary>The transport's name for its host and port.</summary>
    public PeerAddress Name { get; }

    /// <summary>The process whose flow the link uses; null if the link dials the address.</summary>
    public Claimant? Claimant { get; }

    /// <summary>Null without a <see cref="Claimant"/>.</summary>
    public ClientFlow? Client { get; }

    /// <summary>The peer of a flow that gets the messages that only name the address, because dialing it has failed.</summary>
    public RemotePeer? StandIn => _standIn is { IsRetired: false } flow ? flow : null;

    /// <summary>For actor references. Akka's caches keep them long after this object and its link have retired.</summary>
    public WeakReference<RemotePeer> Handle { get; }

    public OverflowQueue OverflowQueue { get; }

    public ForwardedMessages Forwarded { get; }

    public AbsenceTimes AbsenceTimes { get; } = new();

    public NodeReport Report => OverflowQueue.Owner.Checked(_report);

    public PeerSnapshot Snapshot
    {
        get => _snapshot;
        set => _snapshot = OverflowQueue.Owner.Checked(value);
    }

    /// <summary>Held while a message is passed to Akka's own remoting, so that the question about the node follows it.</summary>
    public Lock PlainLock { get; } = new();

    /// <summary>Whether this object is forgotten, because its link has ended. The next message creates another one.</summary>
    public bool IsRetired => OverflowQueue.IsClosed;

    /// <summary>Whether messages wait outside the send queues.</summary>
    public bool IsHolding => OverflowQueue.IsHolding;

    /// <summary>Describes <see cref="PeerSnapshot.Throttle"/>; null if there is none. Any thread.</summary>
    public string? ThrottleProblem => Snapshot.Throttle is { } throttle ? ReasonText.OfThrottle(Address.ToString(), throttle) : null;

    /// <summary>
    /// Whether the node has stopped answering, or can't be reached although there have been messages for it recently. Nodes that
    /// have shut down and that nobody sends messages to don't count.
    /// </summary>
    public bool IsMissing => _snapshot is var known && known.IsConnected
        ? known.IsSilent
        : known is { IsPlain: false, Link.Waits.Unavailable: not null } && Now - known.HeldAt < Recently;

    /// <summary>Whether the node's UDP port is closed, and the first attempt over TCP has no result yet.</summary>
    public bool AwaitsTcp => _remoting.Local.HasTcp && _remoting.Departed.LeftAt(Name) is null && _snapshot is
    { IsConnected: false, Link.Waits: { HasTriedSecondPath: false, Unavailable.Reason: UnavailableReason.Refused } };

    /// <summary>The current state, for operators.</summary>
    public RemotePeerStatus Status => new(Address, _snapshot switch
    {
        { IsPlain: true } => RemotePath.AkkaRemote,
        { IsConnected: false } or { IsSilent: true } => RemotePath.None,
        { Link.UsesTcp: true } => RemotePath.Tcp,
        _ => RemotePath.Udp,
    })
    {
        State = Claimant is null ? RemotePeerStatus.StateOf(_remoting, Address, isUnreachable: false)
            : IsMissing ? RemotePeerState.Silent
            : RemotePeerState.Responsive,
    };

    /// <summary>Whether this is a process that is reached over its own flow, and isn't a member of the cluster.</summary>
    public bool IsClient => Claimant is { IsMember: false };

    /// <summary>Whether the address is only dialed in case that somebody answers there. The flows carry its messages.</summary>
    public bool IsBypassed => Claimant is null && _snapshot is { IsConnected: false, IsPlain: false, HeldAt: PeerSnapshot.Never }
        && Claimant.At(_remoting, Name).Any(claimant => claimant.Flow is not null);

    private long Now => _remoting.Core.Clock.Now.Value;

    private InboundLink[] Dialers => _remoting.Core.Peers.DialersAt(Name);

    // The limits of the first connection that named the node no longer apply if the application has, or the node itself.
    private Introducer? Introducer => _introducer is null || (Claimant is null && _snapshot.Link?.IsRequested == true)
        ? null
        : Dialers.FirstOrDefault()?.Introducer ?? _introducer;

    /// <summary>The peer of a <see cref="Handle"/>, unless it is retired.</summary>
    public static RemotePeer? Of(WeakReference<RemotePeer>? handle) =>
        handle is not null && handle.TryGetTarget(out var peer) && !peer.IsRetired ? peer : null;

    /// <summary>Gives this object to the sender of the link to its node. The node is dialed if there is no link.</summary>
    public void Dial()
    {
        var since = _remoting.Core.Clock.Now;

        // The address of a flow is validated, so it needs no limits.
        var (name, introducer) = Claimant is null ? (Name, Introducer) : (Claimant.Alias, null);
        _remoting.Core.Peers.Dial(name, introducer, keeps: false, (link, now) => AkkaLink.Of(link).Adopt(this, since, now));
        Interlocked.MemoryBarrier();
        if (_isRequested)
            Request();
    }

    /// <summary>The application names the node, too. Another thread may be about to create its link in <see cref="Dial"/>.</summary>
    public void Request()
    {
        _isRequested = true;
        Interlocked.MemoryBarrier();
        _remoting.Core.Peers.Find(Name)?.Request(keeps: false);
    }

    /// <summary>Whether a message of the application may wait in a lane until it is known who has the address.</summary>
    public bool AwaitsHolder(int lane) =>
        _snapshot is { IsConnected: false, IsPlain: false } && lane != LaneIds.Control && OverflowQueue.CountOf(lane) > 0;

    /// <summary>The peer that gets the messages for a process, or for the address, instead of this one; null if none does.</summary>
    public RemotePeer? FlowFor(Claimant? claimant)
    {
        if (Claimant is not null)
            return null;
        if (claimant is not null)
            return claimant.IsHeld ? null : claimant.Flow;

        // A node without ActorUdp may still be asked.
        return StandIn is { } flow && !_remoting.Passive.Reaches(this) ? flow : null;
    }

    /// <summary>Lets messages use flows, first the waiting ones. Only the sender's turn may call it.</summary>
    /// <param name="claimants">The processes whose messages use their flows from now on.</param>
    /// <param name="standIn">The process that gets those for the address from now on; null: none.</param>
    /// <param name="now">The current time.</param>
    public void Redirect(IEnumerable<Claimant> claimants, Claimant? standIn, MonotonicNanos now)
    {
        using var locked = _redirecting.EnterScope();
        var flows = claimants.Append(standIn).OfType<Claimant>().Distinct()
            .ToDictionary(claimant => claimant, claimant => claimant.Flow ?? _remoting.Peers.AddFlow(Address, claimant));
        OverflowQueue.Collect(now);

        // The lanes mustn't look empty before their messages have arrived at the flows.
        OverflowQueue.PauseAll();
        foreach (var (record, lane, _, _) in OverflowQueue.Take(claimant => (claimant ?? standIn) is { } to && flows.ContainsKey(to)))
        {
            if (flows[record.Claimant ?? standIn!].Hold(record, lane) is { } why && record.HasMessage)
                _remoting.DeadLetters.Reject(record.Message, record.Sender, record.Recipient, why);
        }

        // Last, because new messages go there directly.
        foreach (var (claimant, flow) in flows)
            claimant.UseFlow(flow);
        _standIn = standIn is null ? null : flows[standIn];
        OverflowQueue.ResumeAll([]);
        if (!IsHolding)
            Snapshot = _snapshot with { HeldAt = PeerSnapshot.Never };
    }

    /// <summary>Requests a call in the next turn of the sender, also if that of another link takes over.</summary>
    /// <returns>False if this object is retired.</returns>
    public bool Post(Action<AkkaLink, MonotonicNanos> input) => OverflowQueue.TryPost(now => input(AkkaLink.Of(_snapshot.Link!), now));

    /// <summary>Waiting messages may be able to leave now.</summary>
    public void Wake() => _snapshot.Link?.Wake();

    /// <summary>
    /// Whether the node responds and hasn't confirmed all messages. Or whether messages wait for Akka's own remoting, or for a
    /// node that has just sent some itself, and that will therefore respond soon.
    /// </summary>
    /// <param name="includes">Decides which links matter, once the path to the node is known.</param>
    public bool IsSending(Func<PeerLink, bool> includes) => _snapshot is var known && known.IsConnected
        ? known is { Responds: true, Link: { Connection.State: OutboundState.Established } link }
            && includes(link) && (!Forwarded.IsEmpty || IsHolding || !link.Connection.IsDrained)
        : (!Forwarded.IsEmpty || IsHolding)
            && (known.IsPlain || Array.Exists(Dialers, dialer => dialer.LastTurn >= Now - Recently));

    public void Send(object message, IActorRef? sender, UdpActorRef recipient)
    {
        var outgoing = new Outgoing(message, sender, recipient, recipient.SequenceFor(message, sender));
        if (outgoing.Sequence.Entity is not null)
            _remoting.Statistics?.OnForwarding(outgoing.Sequence, sender);

        // Akka's own remoting serializes on another thread anyway.
        if (outgoing.Sequence.IsShard && !(_snapshot.IsPlain && Forwarded.IsEmpty))
        {
            if (!Forwarded.TryAdd(outgoing))
                recipient.Peer.Send(message, sender, recipient);
        }
        else if (Forwarded.IsEmpty || RegionBefore(outgoing) is not { } region || !Forwarded.TryFollow(outgoing, region))
        {
            Serialize(outgoing);
        }
    }

    /// <summary>Serializes a message on this thread, and sends it.</summary>
    public void Serialize(in Outgoing outgoing)
    {
        var (message, sender, recipient, sequence) = outgoing;
        var lane = recipient.LaneFor(message);
        if (_snapshot.IsPlain && TrySendPlain(message, sender, recipient, lane))
        {
            _remoting.Statistics?.OnSerialized(outgoing, size: 0);
            return;
        }
        var isAside = _sides.IsUsed && !sequence.IsNone && _sides.Concern(sequence);
        DirectLane? direct = isAside || sender is TracedSender || recipient.IsDaemon || message is ISystemMessage
            ? null
            : new(_remoting, this, lane);
        if (message is IBufferMessage protobuf && direct?.TrySend(protobuf, sender, recipient, out var length) == true)
        {
            _remoting.Statistics?.OnSerialized(outgoing, length);
            return;
        }
        var record = _remoting.Encoder.Encode(message, sender, recipient, direct, out var size);
        _remoting.Statistics?.OnSerialized(outgoing, size);
        if (record.Payload is null)
            return;
        if (record.Payload.Length >= PayloadCompressor.MinimumLength && record.Choice is null)
            record = Compress(record, lane);
        var refusal = message is DeathWatchNotification || recipient.IsDaemon ? SendWithCheckpoint(record, lane)
            : (isAside || record.Payload.Length >= SideLanes.LargeMessage) && !sequence.IsNone ? _sides.Send(record, sequence, lane)
            : Queue(record, lane);
        if (refusal is { } why)
            _remoting.DeadLetters.Reject(message, sender, recipient, why);
    }

    /// <summary>Queues a record on the caller's thread if it can, and lets it wait otherwise.</summary>
    /// <returns>Why it isn't sent; null if it is.</returns>
    public Rejection? Queue(in OutboundWireRecord record, int lane)
    {
        // The snapshot first: the turn lets unread messages wait before it publishes the connection that they are for.
        var known = _snapshot;
        if (record.IsSystem || record.Choice is not null || !MayQueue(known, record.Recipient, lane))
            return Hold(record, lane);
        return WireRecordWriter.Send(record, lane, known) switch
        {
            SendResult.Accepted => null,
            SendResult.TooLarge => Rejection.TooLarge,
            _ => Hold(record, lane),
        };
    }

    /// <summary>Whether a message may go straight to the connection of a snapshot.</summary>
    public bool MayQueue(PeerSnapshot known, UdpActorRef? recipient, int lane) =>
        OverflowQueue.WayOf(known.State, lane) == Way.Connection
        && (recipient?.Claimant is not { } claimant || claimant.Uid == known.Terms.Uid)
        && (recipient?.Asker is not { } asker || known.Incarnation?.Lifetime.Admits(asker) == true);

    /// <summary>The region whose forwarded messages a message must follow: its recipient, or one that has stopped.</summary>
    private static string? RegionBefore(in Outgoing outgoing) =>
        outgoing.Message is DeathWatchNotification ended ? ended.Actor.Path.ToStringWithoutAddress() : outgoing.Sequence.Region;

    /// <summary>Passes a message to Akka's own remoting. Returns false if it must wait instead.</summary>
    private bool TrySendPlain(object message, IActorRef? sender, UdpActorRef recipient, int lane)
    {
        lock (PlainLock)
        {
            // An input publishes its snapshot before it stops to count as waiting, so the second look has the last word.
            if (OverflowQueue.WayOf(RouteState.Plain, lane) != Way.Plain || !_snapshot.IsPlain || recipient.Claimant is not null)
                return false;
            if (recipient.Asker is { } asker && !AbsenceTimes.AdmitsPlain(asker, Now, _remoting.Local.Patience.Gate))
                return false;
            if (_remoting.Binding.Plain.TrySend(message, sender, recipient))
                return true;
        }
        _remoting.DeadLetters.Reject(message, sender, recipient, Rejection.ShuttingDown);
        return true;
    }

    /// <summary>Lets a record wait for the sender's turn.</summary>
    /// <returns>Why it is refused; null if it isn't.</returns>
    private Rejection? Hold(in OutboundWireRecord record, int lane)
    {
        RemotePeer? flow;
        lock (_redirecting)
        {
            flow = record.Kind == WireRecordKind.Barrier ? null : FlowFor(record.Claimant);
            if (flow is null && (OverflowQueue.TryHold(record, lane, out var refusal) || refusal is not null || record.Kind == WireRecordKind.Barrier))
                return refusal;
        }

        // The peer was bypassed or forgotten while this message was being sent. The next one has nothing on its side lanes.
        return (flow ?? _remoting.Peers.Of(Address, Introducer)).Hold(record, record.HomeOf(lane));
    }

    /// <summary>
    /// Sends a message that concerns all lanes. The last message of an actor must not overtake the others, so it follows a marker
    /// on each lane. Later messages may refer to an actor that a message to the daemon creates, so they wait at a latch.
    /// </summary>
    private Rejection? SendWithCheckpoint(in OutboundWireRecord record, int lane)
    {
        var (checkpoint, isLast) = (new Checkpoint { Claimant = record.Claimant }, record.Message is DeathWatchNotification);
        if (!isLast && Hold(record with { Kind = WireRecordKind.MessageForLatch, Checkpoint = checkpoint }, lane) is { } refusal)
            return refusal;
        var kind = isLast ? WireRecordKind.Marker : WireRecordKind.Latch;
        var part = new OutboundWireRecord { Kind = kind, Checkpoint = checkpoint, IsSystem = isLast };
        for (var other = 0; other < _compressors.Length; other++)
        {
            if (other != LaneIds.Bulk && (isLast || other != lane))
                Hold(part, other);
        }
        return isLast ? Hold(record with { Kind = WireRecordKind.MessageAfterMarker, Checkpoint = checkpoint }, lane) : null;
    }

    /// <summary>Adds the compressed payload to a record if the node allows that, or may do so once it responds.</summary>
    private OutboundWireRecord Compress(in OutboundWireRecord record, int lane)
    {
        var terms = _snapshot.Terms;
        if (terms.Epoch == 0 ? _remoting.Core.Compression == Compression.Off : !terms.Allows(Features.Compression))
            return record;
        using var compressed = _compressors[lane].Compress(_remoting.Core.Compression, record.Payload);
        return compressed.IsEmpty ? record : record with { Compressed = compressed.Bytes.ToArray() };
    }
}
