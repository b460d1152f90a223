using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using ActorUdp.Configuration;
using ActorUdp.Endpoints;
using ActorUdp.TestKit.Network;
using ActorUdp.TestKit.Persistence;
using ActorUdp.TestKit.Processes;
using ActorUdp.TestKit.Rewritten;
using ActorUdp.TestKit.Time;
using Akka.Actor.Setup;
using Akka.Serialization;

namespace ActorUdp.TestKit;

public sealed partial class SimulatedNetwork
{
    // Longer than any reasonable timeout of a shutdown.
    private static readonly TimeSpan _longestShutdown = TimeSpan.FromHours(1);

    private readonly Dictionary<string, SimulatedNode> _nodes = new(StringComparer.OrdinalIgnoreCase);
    private readonly Dictionary<string, int> _incarnations = new(StringComparer.OrdinalIgnoreCase);
    private readonly ConcurrentQueue<HostedNode> _hosts = [];
    private readonly ConcurrentQueue<ActorSystem> _systems = [];

    /// <summary>Called while no actor of the new node runs.</summary>
    internal event Action<SimulatedNode>? NodeAdded;

    /// <summary>The latest incarnation of each node, also if it has ended.</summary>
    public IReadOnlyList<SimulatedNode> Nodes
    {
        get
        {
            lock (_lock)
                return [.. _nodes.Values];
        }
    }

    /// <summary>The latest incarnation of a node.</summary>
    /// <param name="name">Its name.</param>
    /// <exception cref="ArgumentException">There is no such node.</exception>
    public SimulatedNode this[string name]
    {
        get
        {
            lock (_lock)
            {
                return _nodes.TryGetValue(name, out var node)
                    ? node
                    : throw new ArgumentException($"There is no node '{name}'. Create or attach it first.", nameof(name));
            }
        }
    }

    /// <summary>
    /// Returns the configuration of a node: its address is <c>udp://name:9000</c>, it logs warnings and errors, and it uses the
    /// network's time. If you create an actor system yourself, for example with Akka's TestKit, use this as the fallback of your
    /// configuration.
    /// </summary>
    /// <param name="name">The node's name.</param>
    /// <exception cref="ArgumentException">The name can't be used as a host name.</exception>
    public Config ConfigFor(string name)
    {
        ThrowIfBadName(name);
        return ConfigurationFactory.ParseString($$"""
            akka { loglevel = WARNING, stdout-loglevel = OFF }
            actor-udp { hostname = "{{name}}", public-hostname = "{{name}}", port = {{DefaultPort}} }
            """).WithFallback(_time.Config);
    }

    /// <summary>
    /// Creates an actor system on the network, and starts its transport. With <c>akka.actor.provider = cluster</c> or
    /// <c>remote</c>, the messages of Akka.Remote also use the network. This requires the assembly ActorUdp.Remote.
    /// </summary>
    /// <param name="name">
    /// The name of the node and of its actor system. In a cluster, all systems have the same name, which comes from
    /// <c>akka.cluster.seed-nodes</c>. For example, <c>akka.tcp://shop@a:9000</c> means node <c>a</c> and the system name
    /// <c>shop</c>. Without seed nodes, the system name is <c>cluster</c>.
    /// </param>
    /// <param name="config">HOCON that overrides <see cref="ConfigFor"/>.</param>
    /// <returns>The node. Its port is open.</returns>
    /// <exception cref="ArgumentException">The name can't be used for a host or an actor system.</exception>
    /// <exception cref="InvalidOperationException">
    /// A node of that name is running, or the configuration doesn't work with virtual time.
    /// </exception>
    /// <exception cref="BindException">Its port is taken.</exception>
    /// <exception cref="ConfigurationException">A setting is invalid.</exception>
    public SimulatedNode CreateNode(string name, string config = "") =>
        CreateNode(name, ConfigurationFactory.ParseString(config));

    /// <inheritdoc cref="CreateNode(string, string)" path="/*[not(self::param)]"/>
    /// <param name="name">The name of node and system.</param>
    /// <param name="config">Overrides <see cref="ConfigFor"/>.</param>
    public SimulatedNode CreateNode(string name, Config config)
    {
        ArgumentNullException.ThrowIfNull(config);
        return CreateNode(name, ActorSystemSetup.Create(BootstrapSetup.Create().WithConfig(config)));
    }

    /// <inheritdoc cref="CreateNode(string, string)" path="/*[not(self::param)]"/>
    /// <param name="name">The name of node and system.</param>
    /// <param name="setup">
    /// The application's setup, for example with serializers or dependency injection. The configuration in its
    /// <see cref="BootstrapSetup"/> overrides <see cref="ConfigFor"/>.
    /// </param>
    [OverloadResolutionPriority(-1)]
    public SimulatedNode CreateNode(string name, ActorSystemSetup setup)
    {
        ThrowIfDisposed();
        ArgumentNullException.ThrowIfNull(setup);
        ThrowIfBadName(name);
        ThrowIfRunning(name);
        SimulatedNode? node = null;
        _time.Alone(() => InProcess(name, () => node = Start(name, setup)));
        return node!;
    }

    internal SimulatedNode StartHost(string name, Func<HostedNode, IApplication> build)
    {
        ThrowIfBadName(name);
        ThrowIfRunning(name);
        var host = new HostedNode(this, Virtual("CreateHost"), name) { Build = build };
        _hosts.Enqueue(host);
        return host.Start();
    }

    /// <exception cref="ArgumentException">One of <see cref="AllowedTargets"/> is invalid.</exception>
    internal Firewall NewFirewall()
    {
        var firewall = new Firewall(Noted);
        firewall.Allow(AllowedTargets);
        return firewall;
    }

    /// <summary>Adds the network's settings to those of an application.</summary>
    internal Config Complete(Config config, string name, RemotingConfig? remoting)
    {
        OwnAddresses.Add(name, config);
        config = Overrides is null ? config : Overrides.WithFallback(config);
        config = Database is null ? MemoryJournals.Apply(config) : DatabaseConfig.Apply(config);
        config = Time == SimulatedTime.Virtual ? LeaseConfig.Apply(config) : config;
        return remoting?.Apply(config, _time, StartsAkkaAlone(name)) ?? config.WithFallback(ConfigFor(name));
    }

    /// <summary>With rewritten code, a node without a host needs a process, too. Its timers and tasks belong to that.</summary>
    private void InProcess(string name, Action start)
    {
        if (Rewriting.IsOn && _time is VirtualTime time)
            NewProcess(name, time).Run(start);
        else
            NewFirewall().Run(new ActionRunnable(start));
    }

    /// <summary>Returns the process of a node without a host, which has the virtual timeouts. Null in real time.</summary>
    private NodeProcess? CompleteProcess(string name, ActorSystem system)
    {
        if (_time is not VirtualTime time)
            return null;
        Remote.Internals.TestKitInternals.Asks.Require("Use real time, or upgrade ActorUdp.");
        if (ProcessOf(system) is { } own)
        {
            own.Asks = new(own, time.Clock, _realTimeLimit);
            return own;
        }
        var companion = NewProcess(name, time);
        companion.Accompany(system);
        time.Watch(new(companion, time.Clock, _realTimeLimit));
        return companion;
    }

    private NodeProcess NewProcess(string name, VirtualTime time)
    {
        return new(time, connect: _ => { }, Fail)
        {
            Warnings = Noted,
            Firewall = NewFirewall(),
            Requests = Requests,
            Discards = Discards,
            EndsWithSystem = true,
        };

        void Fail(Exception cause) => Logged(name, new Error(cause, name, typeof(SimulatedNode), "A timer or task has failed."));
    }

    private SimulatedNode Start(string name, ActorSystemSetup setup)
    {
        var bootstrap = setup.Get<BootstrapSetup>().GetOrElse(BootstrapSetup.Create());
        var provider = bootstrap.ActorRefProvider.GetOrElse(null!);
        var config = RemotingConfig.WithProvider(bootstrap.Config.GetOrElse(Config.Empty), provider);
        var remoting = RemotingConfig.Of(config, name);

        // Remoting starts the transport while the system is created. Only this setup gets the system before.
        HostNetwork? network = null;
        var early = SerializationSetup.Create(created =>
        {
            // Akka calls it again when its settings change.
            network ??= Connect(created, name);
            return setup.Get<SerializationSetup>() is { HasValue: true } own ? own.Value.CreateSerializers(created) : [];
        });
        var whole = RemotingConfig.Bootstrap(Complete(config, name, remoting), provider);
        var system = ActorSystem.Create(remoting?.SystemName ?? name, setup.And(whole).And(early).And(new DatabaseSetup(this)));
        try
        {
            var node = Add(
                new(name, system, network!, () => CreateNode(name, setup)) { Process = CompleteProcess(name, system) });
            if (!StartsAkkaAlone(name))
                node.Open(ProcessOf(system));
            if (remoting is null && config.GetStringList("akka.cluster.seed-nodes", []).Count > 0)
            {
                TransportLog.Of(system)
                    .Warning("This node has seed nodes, but no cluster. Set akka.actor.provider, or use CreateHost.");
            }
            return node;
        }
        catch
        {
            Kill(system).Wait();
            Forget(name, system);
            throw;
        }
    }

    /// <summary>
    /// Adds an actor system that you have created to the network. Call this before anything starts its transport. Disposing the
    /// network then ends the system.
    /// </summary>
    /// <param name="system">The actor system. With virtual time, create it with <see cref="ConfigFor"/>.</param>
    /// <param name="name">The node's name. Null: the name of the system.</param>
    /// <exception cref="InvalidOperationException">
    /// The transport is already running, the system doesn't use the network's time, or a node of that name is running.
    /// </exception>
    /// <exception cref="ArgumentException">The name can't be used as a host name.</exception>
    public SimulatedNode Attach(ActorSystem system, string? name = null)
    {
        ThrowIfDisposed();
        ArgumentNullException.ThrowIfNull(system);
        name ??= system.Name;
        ThrowIfBadName(name);
        ThrowIfNotOurTime(system);
        ThrowIfRunning(name);
        if (system.HasExtension<UdpTransport>() || system.WhenTerminated.IsCompleted)
        {
            throw new InvalidOperationException(
                $"{system.Name} has ended, or its transport is already running. Attach a system right after its creation, "
                + "before anything calls UdpTransport.Get. If it has Akka.Remote, create it with CreateNode.");
        }
        return Add(new(name, system, Connect(system, name), recreate: null) { Process = CompleteProcess(name, system) });
    }

    /// <summary>
    /// Ends a node as if its process had been killed. It sends nothing more, and its ports are closed. Peers that send to it
    /// receive an error (port unreachable). No virtual time passes. Hosts, programs and nodes with a start function are frozen
    /// until the network is disposed. Their actor systems don't terminate. On other kinds of node, the actors are stopped.
    /// </summary>
    /// <param name="name">The node's name.</param>
    /// <remarks>To simulate a machine that fails, call <see cref="Isolate"/> first. Peers then receive no error.</remarks>
    /// <exception cref="InvalidOperationException">It is not running.</exception>
    public Task Crash(string name) => Crash(name, () => { });

    /// <summary>Crashes a node, and runs an action before its actors stop.</summary>
    internal async Task Crash(string name, Action crashed)
    {
        var node = Running(name);
        if (Time == SimulatedTime.Virtual)
        {
            // Wait until all actors have handled their messages.
            await Advance(TimeSpan.Zero).ConfigureAwait(false);
        }
        Story.Add($"{name} crashes");
        if (node.Host is { } host)
        {
            _time.Alone(() =>
            {
                CrashDisk(node);
                host.Kill();
            });
            return;
        }

        // A shutdown that has begun may wait for virtual time, and so may Akka's remoting. The rest of it can't be seen, because
        // the node is cut off.
        var isEnding = Time == SimulatedTime.Virtual && CoordinatedShutdown.Get(node.System).ShutdownReason is not null;
        _time.Alone(() =>
        {
            node.HasCrashed = true;
            CrashDisk(node);
            node.Process?.Release();
            node.Network.Sever();
            Abort(node.System);
            Continue(node);
            crashed();
        });
        var mayWait = isEnding || node.Network.HasTcp;
        await (mayWait ? Advance(TimeSpan.Zero) : node.System.WhenTerminated.WaitAsync(_realTimeLimit)).ConfigureAwait(false);
    }

    /// <summary>
    /// Creates another incarnation of a node, with the same name, address and configuration. If the node is running, it crashes
    /// first. A host is built again, with new services, and a start function runs again.
    /// </summary>
    /// <param name="name">The node's name.</param>
    /// <exception cref="InvalidOperationException">
    /// The network didn't create its system. Crash the node, and attach another system.
    /// </exception>
    public async Task<SimulatedNode> Restart(string name)
    {
        var old = this[name];
        if (old.Recreate is not { } recreate)
        {
            throw new InvalidOperationException(
                $"The system of '{name}' was attached, so the network can't create it again. "
                    + "Crash the node, create another system, and attach it.");
        }
        if (old.IsRunning)
            await Crash(name).ConfigureAwait(false);
        return recreate();
    }

    /// <summary>
    /// Shuts a node down in order: it sends its last messages and closes its connections. This takes some virtual time. A
    /// host acts as at SIGTERM. A paused node continues first. The time advances while you await the task. Before that, you may
    /// make other calls, for example to stop another node.
    /// </summary>
    /// <param name="name">The node's name.</param>
    /// <exception cref="InvalidOperationException">It is not running.</exception>
    /// <exception cref="TimeoutException">The node does not end (from the task).</exception>
    public Task Stop(string name) => Leave(Running(name));

    /// <summary>
    /// Shuts all nodes down in order, at the same time, and throws if any of them has logged an error. Call it at the end of a
    /// spec, because <see cref="DisposeAsync"/> ignores logged errors.
    /// </summary>
    /// <exception cref="InvalidOperationException">
    /// Errors were logged, the test has missed an exception of <c>Run</c> or <see cref="RunClient"/>, or it has used the disk of
    /// a name that no node has had. The message says which (from the task).
    /// </exception>
    /// <exception cref="TimeoutException">A system does not end (from the task).</exception>
    public async Task Shutdown()
    {
        ThrowIfTestIsMistaken();
        await End(Nodes).ConfigureAwait(false);

        // Code that was still running may fail because the nodes have ended. A system ends on a thread outside the simulation,
        // so the turns that follow from that may still be queued.
        if (Time == SimulatedTime.Virtual)
            await _time.Advance(TimeSpan.Zero).ConfigureAwait(false);
        _ = TakeMistakeOfTest();
        if (Errors is { Count: > 0 } errors)
        {
            throw new InvalidOperationException(
                $"{errors.Count} errors were logged on the simulated network:\n{string.Join('\n', errors)}", errors[0].Cause);
        }
    }

    /// <summary>Shuts all nodes without a host down in order, kills the hosts, and releases the network's resources.</summary>
    /// <exception cref="InvalidOperationException">
    /// The test has missed an exception: one of <c>Run</c> or <see cref="RunClient"/>, or one that has ended a host. Or it has
    /// used the disk of a name that no node has had. The network is disposed nevertheless.
    /// </exception>
    /// <exception cref="TimeoutException">A system does not end.</exception>
    public async ValueTask DisposeAsync()
    {
        lock (_lock)
        {
            if (_disposed)
                return;
        }
        var missed = TakeMissedFailure();
        try
        {
            // If a spec has failed, its last call may still be advancing the time.
            await Task.WhenAny(_time.Moving, Task.Delay(_realTimeLimit)).ConfigureAwait(false);
            await End(Nodes.Where(node => node.Host is null)).ConfigureAwait(false);
            await ReleaseHosts().ConfigureAwait(false);
        }
        finally
        {
            _disposed = true;
            _time.Dispose();
            ReleaseDisks();
            while (_systems.TryDequeue(out var system))
                Remote.Internals.TestKitInternals.ReleaseCaches(system);
        }
        if (missed is not null)
            throw missed;
    }

    /// <summary>Like <see cref="DisposeAsync"/>, but blocks the thread.</summary>
    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();

    /// <summary>Connects an actor system to the network, before its transport starts.</summary>
    internal HostNetwork Connect(ActorSystem system, string name)
    {
        var host = _fabric.HostOf(name);
        var settings = SettingsReader.Read(SettingKeys.SectionOf(system.Settings.Config), problems: []);
        var network = new HostNetwork(_fabric, host) { HasBatches = settings.BatchIo && !host.LacksBatches };
        _systems.Enqueue(system);
        NewFirewall().Guard(system);
        lock (_lock)
        {
            var incarnation = _incarnations[name] = _incarnations.GetValueOrDefault(name) + 1;
            var environment = new TransportEnvironment
            {
                Time = _time.Provider,
                Network = network,
                Platform = Platform,
                Random = new SeededIds(Seed, $"{name}#{incarnation}"),
            };
            UdpTransport.UseEnvironment(system, WithStreams(environment, system, name));
        }
        return network;
    }

    internal SimulatedNode Add(SimulatedNode node)
    {
        ThrowIfNotOurTime(node.System);
        NoSockets.Install(node.System);
        AttachStreams(node);
        lock (_lock)
            _nodes[node.Name] = node;
        EventTap.Watch<Error>(node.System, error =>
        {
            if (node.Host is null || node.IsAlive)
                Logged(node.Name, error);
        });
        EventTap.Watch<DeadLetter>(node.System, letter => Story.AddDeadLetter(node.Name, letter));
        if (Time == SimulatedTime.Virtual && node.HasCluster)
            Lives.Watch(node);
        Story.Add($"{node.Name} starts");
        NodeAdded?.Invoke(node);
        return node;
    }

    private void ThrowIfNotOurTime(ActorSystem system)
    {
        if (_time.Objection(system) is { } objection)
            throw new InvalidOperationException(objection + ".");
        if (Time == SimulatedTime.Virtual)
            Remote.Internals.TestKitInternals.Feature(system).Require("Use real time, or upgrade ActorUdp.");
    }

    /// <summary>Stops the actors of a system whose sockets are closed. Its connections could only wait for timeouts.</summary>
    internal static void Abort(ActorSystem system)
    {
        if (system.HasExtension<UdpTransport>())
        {
            var core = UdpTransport.Get(system).Core;
            core.Services.BeginShutdown();
            foreach (var actor in core.Outbound.Select(p => p.Actor).Concat(core.Inbound.Select(i => i.Actor)))
            {
                if (actor is not null)
                    system.Stop(actor);
            }
        }
        ((ExtendedActorSystem)system).Abort();
    }

    /// <summary>Stops the actors of a system without a coordinated shutdown, which could take virtual time.</summary>
    private Task Kill(ActorSystem system)
    {
        ((ExtendedActorSystem)system).Abort();
        return system.WhenTerminated.WaitAsync(_realTimeLimit);
    }

    private async Task End(IEnumerable<SimulatedNode> nodes, Func<Task, Task>? wait = null)
    {
        SimulatedNode[] all = [.. nodes];
        try
        {
            await AwaitEnds(all.Select(BeginShutdown), wait).ConfigureAwait(false);
        }
        catch (TimeoutException) when (all.All(node => node.HasCrashed || node.System.WhenTerminated.IsCompleted))
        {
            // A crash can drop any task that the termination waits for. That only costs memory, and is no fault of the test.
        }
    }

    /// <summary>Call while no actor runs. The task completes when the node has ended.</summary>
    internal Task BeginShutdown(SimulatedNode node)
    {
        Continue(node);
        if (node.IsAlive && node.Host?.IsStopping != true)
            Story.Add($"{node.Name} begins to shut down");
        return node.Host?.Stop() ?? Terminate(node.System);
    }

    /// <summary>Runs code in the process of a node, while no actor runs. It needs <c>ActorUdpVirtualClock</c>.</summary>
    internal void RunIn(SimulatedNode node, Action action) => _time.Alone(() => ProcessOf(node.System)!.Run(action));

    private NodeProcess? ProcessOf(ActorSystem system) => (_time as VirtualTime)?.Processes.GetValueOrDefault(system);

    // The tasks of the shutdown belong to whoever begins it.
    private Task Terminate(ActorSystem system)
    {
        if (system.WhenTerminated.IsCompleted)
            return Task.CompletedTask;
        if (ProcessOf(system) is not { } process)
            return system.Terminate();
        process.Run(() => { system.Terminate(); });
        return system.WhenTerminated;
    }

    private async Task ReleaseHosts()
    {
        HostedNode[] hosts = [.. _hosts];
        if (hosts is [])
            return;
        _time.Alone(() => Array.ForEach(hosts, host => host.Kill()));
        try
        {
            await AwaitEnds(hosts.Select(host => host.ReleaseActors())).ConfigureAwait(false);
        }
        finally
        {
            Array.ForEach(hosts, host => host.ReleaseThreads());
        }
    }

    /// <param name="ends">Its enumeration begins the shutdowns.</param>
    /// <param name="wait">Advances the time until they have ended. Null: <c>Until</c>.</param>
    private async Task AwaitEnds(IEnumerable<Task> ends, Func<Task, Task>? wait = null)
    {
        var ended = Task.CompletedTask;
        _time.Alone(() => ended = Task.WhenAll(ends));
        var limit = Time == SimulatedTime.Virtual ? _longestShutdown : _realTimeLimit;
        await Explain(wait?.Invoke(ended) ?? _time.Until(ended, limit), ended).ConfigureAwait(false);
    }

    private SimulatedNode Running(string name)
    {
        ThrowIfDisposed();
        var node = this[name];
        return node.IsAlive ? node : throw new InvalidOperationException($"'{name}' is not running.");
    }

    private void ThrowIfRunning(string name)
    {
        lock (_lock)
        {
            if (_nodes.TryGetValue(name, out var node) && node.IsAlive)
            {
                throw new InvalidOperationException(
                    $"A node '{name}' is running already. Crash or stop it first, or take another name.");
            }
        }
    }

    private void Forget(string name, ActorSystem system)
    {
        lock (_lock)
        {
            if (_nodes.TryGetValue(name, out var node) && node.System == system)
                _nodes.Remove(name);
        }
    }
}
