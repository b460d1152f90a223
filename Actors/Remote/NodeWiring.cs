using ActorUdp.Endpoints;
using ActorUdp.Remote.Liveness;
using ActorUdp.Remote.Sharding;
using ActorUdp.Remote.Statistics;
using ActorUdp.Remote.Tcp;
using ActorUdp.Remote.TestAdapters;
using ActorUdp.Remote.Traces;

namespace ActorUdp.Remote;

/// <summary>A provider of ActorUdp.</summary>
internal interface IWiredProvider
{
    NodeWiring Wiring { get; }
}

/// <summary>
/// Creates the parts of a node, gives each the ones that it needs, and starts them in order. Only
/// <see cref="ClusterFeatures"/> gets this object, because it creates further parts. Otherwise, its properties are for the
/// providers, <see cref="RemotePeerStatus"/>, the package ActorUdp.Hosting and the specs. Thread-safe.
/// </summary>
internal sealed class NodeWiring
{
    private readonly TaskCompletionSource _opened = new();
    private readonly int _startingThread = Environment.CurrentManagedThreadId;
    private readonly IFormatPackage? _formats;
    private readonly TcpReplacement _tcp;
    private readonly AkkaCalls _akka;
    private readonly MessageReceiver _receiver;
    private MessageStatistics? _statistics;
    private IActorRef? _lifecycle;

    public NodeWiring(ActorSystemImpl system, RemoteActorRefProvider provider, bool hasCluster)
    {
        // References.
        _formats = IFormatPackage.Of(system);
        var local = Local = new(system, provider);
        Shards = new(local);
        var lanes = new LaneChoice(local, Shards, path => Cluster?.Owns(path) == true);
        Refs = new(local, lanes);
        Callers = new(local);
        OtherProtocols = new(local);

        // Peers.
        var deadLetters = new DeadLetterLog(local, lanes);
        _akka = new(local, deadLetters);
        Events = new(local);
        Departed = new(local);
        Passive = new(local, Events);
        Peers = new(local, Departed, deadLetters, _akka);
        Quarantines = new(local, Peers, _akka, Events);
        AkkaTls.Attach(local, peer => Peers.At(peer).FirstOrDefault()?.Address);

        // Flows.
        Flows = new(local, Peers);
        var flowChoice = new FlowChoice(Peers, Passive);
        var mover = new FlowMover(Flows, flowChoice);

        // Sending.
        Ways = new(Peers, flowChoice);
        Encoder = new(local, deadLetters, _formats);
        TurnEncoder = new(Refs.Serializers, Encoder, Peers.Turns);
        var queues = new PeerQueues(local, flowChoice, _akka, deadLetters);
        Sender = new(local, Ways, Encoder, TurnEncoder, queues, deadLetters);

        // Features.
        Ports = new(local);
        Traces = ActorTraces.Create(system);
        TestLinks = ObservedAdapters.Install(
            local, new(local, Peers, Quarantines, Events, deadLetters, Ways, TurnEncoder, Sender));
        Liveness = new(local, Peers, Departed, Quarantines, TestLinks, () => Cluster?.Members);
        Cluster = hasCluster ? new(this) : null;
        Refs.Filter = Cluster;
        Statuses = new(local, Peers, Flows, Departed, Liveness, Cluster);

        // Receiving, and links.
        _receiver = new(Refs, Flows, Peers.Turns, Encoder, Events, Traces, TestLinks);
        var reports = new NodeReports(local, Events, Departed, Quarantines, Cluster, TestLinks);
        Links = new(
            Refs, Peers, TurnEncoder, Flows, mover, _akka, Departed, Quarantines, Passive, reports, Ports, Events.Associations,
            Cluster);
        _tcp = new(local, Links.Questions, Links.Socket);

        // What the transport and Akka call.
        var problems = new ConnectionProblems(local, Peers, Statuses, Departed, OtherProtocols, Links.Undialable, Cluster);
        ForTransport = new(local, Peers, Links, _receiver, Encoder, Quarantines, Ports, Departed, Liveness, Cluster, problems);
        ForAkka = new(local)
        {
            Sender = Sender,
            Ways = Ways,
            Quarantines = Quarantines,
            DeadLetters = deadLetters,
            Filter = Cluster,
            Traces = Traces,
            TestLinks = TestLinks,
        };
    }

    public LocalNode Local { get; }

    public ShardRouting Shards { get; }

    public RemoteRefs Refs { get; }

    public Callers Callers { get; }

    public OtherProtocols OtherProtocols { get; }

    public LifecycleEvents Events { get; }

    public DepartedNodes Departed { get; }

    public PassiveConnections Passive { get; }

    public RemotePeers Peers { get; }

    public Quarantines Quarantines { get; }

    public FlowTable Flows { get; }

    public WayChooser Ways { get; }

    public MessageEncoder Encoder { get; }

    public TurnEncoder TurnEncoder { get; }

    public MessageSender Sender { get; }

    public PortChecker Ports { get; }

    public ActorTraces? Traces { get; }

    public TestLinks? TestLinks { get; }

    public LivenessWatch Liveness { get; }

    public ClusterFeatures? Cluster { get; }

    public PeerStatuses Statuses { get; }

    public LinkFactory Links { get; }

    public TransportEntrance ForTransport { get; }

    public AkkaEntrance ForAkka { get; }

    /// <returns>Null: the actor system doesn't use ActorUdp for remoting.</returns>
    public static NodeWiring? Of(ActorSystem system) => ((system as ExtendedActorSystem)?.Provider as IWiredProvider)?.Wiring;

    /// <summary>Starts the transport. Akka's own remoting has started.</summary>
    /// <exception cref="ConfigurationException">A setting is invalid, or Akka lacks something that the node needs.</exception>
    public void Open()
    {
        const string Remedy = "Use an earlier Akka, or upgrade ActorUdp.";
        try
        {
            RemotingInternals.Essentials(Local.System).Require(Remedy);
            RemotingInternals.OwnTcp(_tcp.IsComplete).Require(Remedy);
            if (Local.Tls is not null && Local.Config.GetBoolean(RemotingInternals.EnableSsl))
                RemotingInternals.Tls(Local.System).Require(Remedy);
            Local.Start();
            _formats?.Start(Refs, Peers, Encoder, Sender);
            UdpTransport.Get(Local.System);
            StartLifecycle();
            Refs.Serializers.CheckNames();
            TestLinks?.Start();
            _statistics = MessageStatistics.Create(Local, Peers, Cluster);
            Sender.Statistics = _statistics;
            _receiver.Statistics = _statistics;
        }
        finally
        {
            _opened.SetResult();
        }
    }

    /// <summary>
    /// Lets other threads than the starting one wait for the end of <see cref="Open"/>, which itself waits for no actor. Akka's
    /// own remoting reads messages before, and needs references to their senders.
    /// </summary>
    public RemoteRefs RefsWhenOpen()
    {
        if (!_opened.Task.IsCompleted && Environment.CurrentManagedThreadId != _startingThread)
            _opened.Task.Wait();
        return Refs;
    }

    /// <summary>The provider has started.</summary>
    public void OnStarted()
    {
        Local.Checks.CompareVersions();
        RemotingInternals.Warn(Local.System, Local.Checks);
        SerializerInternals.Warn(Local.Checks);
        JsonInternals.Warn(Local.System, Local.Checks);
        if (Encoder.AcceptsFormats)
            FastMessagesInternals.Warn(Local.Checks);
        Traces?.Start(Local.Checks, Local.Log);
    }

    /// <summary>Creates the actor that waits for the answer to an <c>Ask</c>.</summary>
    public FutureActorRef<T> CreateCaller<T>(TaskCompletionSource<T> answer)
    {
        var (path, provider) = (Callers.NextPath(isAsk: true), Local.Provider.TempContainer.Provider);
        return _statistics is null
            ? new FutureActorRef<T>(answer, path, provider)
            : new ObservedCaller<T>(_statistics.Requests, answer, path, provider);
    }

    public void RemoveCaller(ActorPath path)
    {
        if (_statistics?.Requests.TryRemove(path) != true)
            Local.Provider.UnregisterTempActor(path);
    }

    /// <summary>Creates an actor as <see cref="IActorRefProvider.ActorOf"/> does, unless a feature does that.</summary>
    public IInternalActorRef ActorOf(
        Props props, IInternalActorRef supervisor, ActorPath path, bool systemService, Deploy deploy, bool lookupDeploy,
        bool async)
    {
        props = _tcp.Apply(props, path);
        if (Local.StartsConfined)
            props = LocalMode.Confine(props, path);
        props = Events.OfTcp.Apply(props);
        props = Shards.Prepare(props, _statistics);
        var isAsync = Traces?.Prepare(props, path, deploy, lookupDeploy) != false && async;
        using var router = Routers.Starting(props);
        var actor = Cluster?.TryCreate(Local.System, props, supervisor, path)
            ?? RemotingTerminatorRef.TryCreate(() => _lifecycle, Local.System, props, supervisor, path)
            ?? EndpointManagerRef.TryCreate(Local.System, props, supervisor, path)
            ?? AkkaEndpointRef.TryCreate(Local.System, props, supervisor, path)
            ?? Local.Provider.ActorOf(Local.System, props, supervisor, path, systemService, deploy, lookupDeploy, isAsync);
        Cluster?.OnActorCreated(actor, props);
        return actor;
    }

    private void StartLifecycle()
    {
        var props = AkkaProps.Create(() => new NodeLifecycle(Local, Peers, Sender, _akka, Quarantines, Events));
        _lifecycle = Local.System.SystemActorOf(OrdinaryDispatcher.For(props), "actor-udp-remoting");
        Quarantines.Announcer = _lifecycle;
    }
}
