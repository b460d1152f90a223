using ActorUdp.Endpoints;
using Akka.Dispatch.SysMsg;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// The remoting as Akka sees it. It creates the parts that send messages directly over the transport, without Akka's endpoint
/// actors, and passes Akka's calls to them. Akka's own remoting provides the address, and a second path (see
/// <see cref="AkkaSecondPath"/>). The provider sets the features before Akka's remoting starts. Thread-safe.
/// </summary>
internal sealed class DirectRemoting : RemoteTransport
{
    public DirectRemoting(LocalNode local, IMessageFormats? formats)
        : base(local.System, local.Provider)
    {
        (Local, Log) = (local, local.Log);
        Encoder = new MessageEncoder(this, formats);
        Events = new LifecycleEvents(local);
        (Binding, Peers, Quarantines, DeadLetters) = (new(this), new(this), new(this), new(this));
        (Departed, Farewells, OtherProtocols) = (new(local), new(local), new(local));
        (Callers, Claimants, Passive) = (new(local), new(this), new(this));
        AkkaTls.Attach(local, peer => Peers.At(peer).FirstOrDefault()?.Address);
    }

    public LocalNode Local { get; }

    public RemotingBinding Binding { get; }

    public TransportCore Core => Local.Core;

    public MessageEncoder Encoder { get; }

    public RemotePeers Peers { get; }

    public Callers Callers { get; }

    public Claimants Claimants { get; }

    public KeptSenders KeptSenders { get; } = new();

    public PassiveConnections Passive { get; }

    public Quarantines Quarantines { get; }

    public DepartedNodes Departed { get; }

    /// <summary>Like <see cref="Departed"/>, by the word of dialers. Anybody may claim a name, so it needs a second sign.</summary>
    public DepartedNodes Farewells { get; }

    public OtherProtocols OtherProtocols { get; }

    public LifecycleEvents Events { get; }

    /// <summary>The <see cref="RemotingLifecycle"/>; null until the transport has started.</summary>
    public IActorRef? Lifecycle { get; private set; }

    public DeadLetterLog DeadLetters { get; }

    /// <summary>Null if traces are off.</summary>
    public ITraces? Traces { get; set; }

    /// <summary>Null without Akka's test adapters.</summary>
    public ITestLinks? TestLinks { get; set; }

    /// <summary>Null without a cluster.</summary>
    public IClusterFeatures? Cluster { get; set; }

    /// <summary>Null if they are off, and until the transport has started.</summary>
    public IStatistics? Statistics { get; set; }

    public IShards Shards { get; set; } = null!;

    public ILiveness Liveness { get; set; } = null!;

    public IPortChecker Ports { get; set; } = null!;

    public override ISet<Address> Addresses => Akka.Addresses;

    public override Address DefaultAddress => Akka.DefaultAddress;

    /// <summary>Akka's own remoting.</summary>
    private RemoteTransport Akka => Provider.Transport;

    /// <returns>Null: the actor system doesn't use it.</returns>
    public static DirectRemoting? Of(ActorSystem system) =>
        (((system as ExtendedActorSystem)?.Provider as IRemotingProvider)?.Remoting as RemotingBinding)?.Remoting;

    public override void Start() => Akka.Start();

    public override Task Shutdown() => Akka.Shutdown();

    /// <summary>Starts the transport.</summary>
    public void Open()
    {
        Encoder.Start();
        UdpTransport.Get(System);
        Lifecycle = System.SystemActorOf(RemotingLifecycle.Props(this), "actor-udp-remoting");
    }

    public override Task<bool> ManagementCommand(object cmd) => Akka.ManagementCommand(cmd);

    public override Task<bool> ManagementCommand(object cmd, CancellationToken cancellationToken) =>
        Akka.ManagementCommand(cmd, cancellationToken);

    public override Address LocalAddressForRemote(Address remote) => Akka.LocalAddressForRemote(remote);

    public override void Quarantine(Address address, int? uid)
    {
        var announcer = uid is null || Peers.Find(address) is { Snapshot.IsPlain: true } ? null : Lifecycle;
        if (announcer is not null)
            Events.BeginQuarantine();

        // At once, so that the next message isn't sent.
        if (uid is { } known)
            Quarantines.Block(address, known);
        Binding.Plain.Call(() =>
        {
            try
            {
                Akka.Quarantine(address, uid);
                announcer?.Tell(new RemotingLifecycle.Quarantining(address, uid!.Value));
            }
            catch (RemoteTransportException)
            {
                // Akka's remoting has shut down. This node ends soon, and publishes no more events about connections.
            }
        });
    }

    public override void Send(object message, IActorRef? sender, RemoteActorRef recipient)
    {
        if (recipient is not UdpActorRef { IsSupervisor: false } to)
        {
            Akka.Send(message, TracedSender.Remove(sender), recipient);
        }
        else if (Local.IsShutDown)
        {
            DeadLetters.Reject(message, sender, to, Rejection.ShuttingDown);
        }
        else
        {
            if (Provider.RemoteSettings.LogSend && Local.MessageLog.IsDebugEnabled)
                Local.MessageLog.Debug("sending {Content} to {Recipient} from {Sender}", MessageText.Of(message), recipient, sender);
            if (Cluster?.TryTake(message, sender, to) == true)
                return;
            Statistics?.OnSending(message, sender, to);
            to.SendToPeer(message, Traces is null || message is ISystemMessage ? sender : Traces.AddTo(sender, message));
        }
    }
}
