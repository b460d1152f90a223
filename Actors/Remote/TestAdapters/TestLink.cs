using ActorUdp.Diagnostics;
using ActorUdp.Protocol;
using Akka.Dispatch.SysMsg;
using Akka.Remote.Transport;
using Direction = Akka.Remote.Transport.ThrottleTransportAdapter.Direction;

namespace ActorUdp.Remote.TestAdapters;

/// <summary>What a test does to the messages between this node and another one. Thread-safe.</summary>
/// <remarks>The nodes have had contact if they were connected before the first command.</remarks>
internal sealed class TestLink(
    LocalNode local, RemotePeers peers, Quarantines quarantines, LifecycleEvents events, DeadLetterLog deadLetters,
    WayChooser ways, TurnEncoder encoder, MessageSender next, PeerAddress name, bool hadContact) : ITestLink
{
    // About what Akka's envelope adds to a message: two paths and a type.
    private const int EnvelopeSize = 150;

    private static readonly Rejection _gated = new(UnsentReason.NoAnswer, "a test has disconnected the node");
    private static readonly Rejection _full = new(UnsentReason.NoAnswer, "too many messages wait for a test's throttle");
    private static readonly Rejection _quarantined = new(UnsentReason.Quarantined, ReasonText.NodeQuarantined) { IsKnown = true };

    private readonly Lock _lock = new();
    private (ThrottleMode Mode, double Loss) _send = (Unthrottled.Instance, 0), _receive = (Unthrottled.Instance, 0);
    private volatile bool _isAssociated = hadContact;
    private long _gatedUntil = long.MinValue;
    private volatile int _lastSize;

    public LinkThrottle Outbound { get; } = new(local);

    public LinkThrottle Inbound { get; } = new(local);

    public bool IsCut => Inbound.IsCut;

    public bool IsBlocked => Inbound.IsBlocked || Outbound.IsBlocked;

    public void Throttle(Direction direction, ThrottleMode mode) => Change(() =>
    {
        _send.Mode = direction == Direction.Receive ? _send.Mode : mode;
        _receive.Mode = direction == Direction.Send ? _receive.Mode : mode;
    });

    public void Lose(double outbound, double inbound) => Change(() => (_send.Loss, _receive.Loss) = (outbound, inbound));

    /// <param name="reason">Null: the next message connects again, without a gate.</param>
    public void Disconnect(DisassociateInfo? reason)
    {
        if (reason is not null)
            Volatile.Write(ref _gatedUntil, local.Clock.Now.Value + local.Timeouts.Gate);
        Outbound.DropWaiting();
        Inbound.DropWaiting();
        if (reason == DisassociateInfo.Quarantined)
            Array.ForEach(peers.At(name), peer => events.OnQuarantinedBy(peer.Address, AkkaUid.In(peer.Snapshot.Parameters.Uid)));
        events.Associations.Pretend(name, isAssociated: false);
        Change(() => _isAssociated = false);
    }

    public void Send(object message, IActorRef? sender, UdpActorRef to)
    {
        if (IsQuarantined() && Outbound.IsCut)
            deadLetters.Reject(message, sender, to, _quarantined);
        else if (message is not ISystemMessage && local.Clock.Now.Value < Volatile.Read(ref _gatedUntil))
            deadLetters.Reject(message, sender, to, _gated);
        else if (!Outbound.TryAdd(() => SizeOf(message), message is ISystemMessage, Pass))
            deadLetters.Reject(message, sender, to, _full);

        bool IsQuarantined() => quarantines.IsBlocked(name, AkkaUid.In(ways.PeerOf(to).Snapshot.Parameters.Uid));

        void Pass()
        {
            if (local.IsShutDown || IsQuarantined())
            {
                deadLetters.Reject(message, sender, to, local.IsShutDown ? Rejection.ShuttingDown : _quarantined);
                return;
            }
            Associate();
            next.Send(message, sender, to);
        }
    }

    public void Receive(object message, AkkaUid from, Action deliver)
    {
        if (!Inbound.TryAdd(() => SizeOf(message), message is ISystemMessage, Pass))
            local.Services.Reports.OnDropped(new MessageDropped(name, MessageDropReason.NotAllowed, _full.Text), "");

        void Pass()
        {
            if (quarantines.IsBlocked(name, from))
                return;
            Associate();
            deliver();
        }
    }

    public void Hear(Action action) => Inbound.TryAdd(() => EnvelopeSize, isSystem: true, action);

    private void Change(Action change)
    {
        lock (_lock)
        {
            change();

            // Akka's handshake needs both directions.
            var cutsBoth = !_isAssociated && (Cuts(_send) || Cuts(_receive));
            Inbound.Set(cutsBoth || Cuts(_receive) ? Blackhole.Instance : _receive.Mode, _receive.Loss);
            Outbound.Set(cutsBoth || Cuts(_send) ? Blackhole.Instance : _send.Mode, _send.Loss);
        }
        local.Outbound.DropRefused(name);

        static bool Cuts((ThrottleMode Mode, double Loss) direction) => direction.Mode is Blackhole || direction.Loss >= 1;
    }

    private void Associate()
    {
        if (_isAssociated)
            return;
        _isAssociated = true;
        Volatile.Write(ref _gatedUntil, long.MinValue);
        events.Associations.Pretend(name, isAssociated: true);
    }

    /// <summary>The bytes that DotNetty would send, so that a throttle takes as long with each format.</summary>
    private int SizeOf(object message)
    {
        try
        {
            // While the application's serializer is busy, the message counts as the last one did.
            _lastSize = encoder.TryMeasure(message, name) ?? _lastSize;
            return EnvelopeSize + _lastSize;
        }
        catch (Exception)
        {
            // The encoder reports it, unless the message has another format.
            return EnvelopeSize;
        }
    }
}
