using Akka.Dispatch.SysMsg;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// What Akka calls instead of its own remoting. Features see each message here, before the <see cref="MessageSender"/> gets it.
/// Akka's own remoting still provides the address, and the path over TCP. Thread-safe.
/// </summary>
internal sealed class AkkaEntrance : RemoteTransport
{
    private readonly LocalNode _local;

    public AkkaEntrance(LocalNode local)
        : base(local.System, local.Provider)
    {
        _local = local;
        Log = local.Log;
    }

    public required MessageSender Sender { private get; init; }

    public required WayChooser Ways { private get; init; }

    public required Quarantines Quarantines { private get; init; }

    public required DeadLetterLog DeadLetters { private get; init; }

    /// <summary>Null without a cluster.</summary>
    public required ISendFilter? Filter { private get; init; }

    /// <summary>Null if traces are off.</summary>
    public required ITraces? Traces { private get; init; }

    /// <summary>Null without Akka's test adapters.</summary>
    public required ITestLinks? TestLinks { private get; init; }

    public override ISet<Address> Addresses => Akka.Addresses;

    public override Address DefaultAddress => Akka.DefaultAddress;

    /// <summary>Akka's own remoting.</summary>
    private RemoteTransport Akka => Provider.Transport;

    public override void Start() => Akka.Start();

    public override Task Shutdown() => Akka.Shutdown();

    public override Task<bool> ManagementCommand(object cmd) => Akka.ManagementCommand(cmd);

    public override Task<bool> ManagementCommand(object cmd, CancellationToken cancellationToken) =>
        Akka.ManagementCommand(cmd, cancellationToken);

    public override Address LocalAddressForRemote(Address remote) => Akka.LocalAddressForRemote(remote);

    public override void Quarantine(Address address, int? uid) => Quarantines.Begin(address, uid);

    public override void Send(object message, IActorRef? sender, RemoteActorRef recipient)
    {
        if (recipient is not UdpActorRef { IsSupervisor: false } to)
        {
            Akka.Send(message, TracedSender.Remove(sender), recipient);
            return;
        }
        if (_local.IsShutDown)
        {
            DeadLetters.Reject(message, sender, to, Rejection.ShuttingDown);
            return;
        }
        if (MessageLimits.FindExcessToSend(message, _local) is { } excess)
        {
            DeadLetters.Reject(message, sender, to, Rejection.NotSerializable(excess));
            return;
        }
        if (Provider.RemoteSettings.LogSend && _local.MessageLog.IsDebugEnabled)
            _local.MessageLog.Debug("sending {Content} to {Recipient} from {Sender}", MessageText.Of(message), recipient, sender);
        if (Filter?.TryTake(message, sender, to) == true)
        {
            Sender.Statistics?.OnHeld(sender, to);
            return;
        }
        Sender.Statistics?.OnSending(message, sender, to);
        var traced = Traces is not null && message is not ISystemMessage ? Traces.AddTo(sender, message) : sender;
        SendUnfiltered(message, traced, to);
        if (FailedDials.IsLookup(message, sender))
            FollowLookup(sender!, to);
    }

    /// <summary>Sends a message that the <see cref="ISendFilter"/> has let pass.</summary>
    public void SendUnfiltered(object message, IActorRef? sender, UdpActorRef recipient)
    {
        // Akka's own adapters apply a test's commands to a node without ActorUdp.
        var peer = TestLinks is null ? null : Ways.PeerOf(recipient);
        if (peer is { Snapshot.UsesAkkaRemote: false } && TestLinks!.Find(peer.Name, recipient) is { } link)
            link.Send(message, sender, recipient);
        else
            Sender.Send(message, sender, recipient);
    }

    private void FollowLookup(IActorRef caller, UdpActorRef to) =>
        AkkaLink.Post(Ways.PeerOf(to), (node, now) => node.OnLookup(caller, to.Path.Address, now));
}
