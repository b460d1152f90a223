using ActorUdp.Remote.Internals;
using ActorUdp.TestKit.Network;
using ActorUdp.TestKit.Time;

namespace ActorUdp.TestKit.Processes;

/// <summary>Starts an application in a process, and ends the process with the application.</summary>
internal sealed class HostedNode
{
    // A program may await something before it creates its actor system.
    private static readonly TimeSpan _longestBuild = TimeSpan.FromMinutes(10);

    private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly SimulatedNetwork _network;
    private readonly VirtualTime _time;
    private IApplication? _application;
    private HostNetwork? _sockets;
    private SimulatedNode? _node;
    private bool _hasSystem;
    private volatile bool _isFailureSeen;

    public HostedNode(SimulatedNetwork network, VirtualTime time, string name)
    {
        if (!TaskInternals.IsSupported)
            throw new NotSupportedException($"CreateHost doesn't work with .NET {Environment.Version}. Upgrade ActorUdp.");
        (_network, _time, Name) = (network, time, name);
        Process = new(time, system => _sockets = network.Connect(system, name), Fail)
        {
            Warnings = network.Noted,
            Firewall = network.NewFirewall(),
            Requests = network.Requests,
            Discards = network.Discards,
        };
    }

    public string Name { get; }

    /// <summary>Creates the application, also for each restart. Null for a client, which has none.</summary>
    public Func<HostedNode, IApplication>? Build { get; init; }

    public NodeProcess Process { get; }

    public IApplication? Application => _application;

    public Task Started => _started.Task;

    /// <summary>Whether it has got SIGTERM.</summary>
    public bool IsStopping { get; private set; }

    /// <summary>The unhandled exception that has ended the host, or is ending it.</summary>
    public Exception? Failure { get; set; }

    /// <summary>Whether an exception has ended the host, and nothing has told the test.</summary>
    public bool HasMissedFailure
    {
        get
        {
            var isThrownByStart = Started.IsFaulted && !TaskInternals.IsUnobserved(Started);
            return Failure is not null && !_isFailureSeen && !isThrownByStart;
        }
    }

    /// <summary>Call when the test learns of the host's failure or of its end, if there is one.</summary>
    public void OnFailureSeen()
    {
        if (Failure is not null)
            _isFailureSeen = true;
    }

    /// <summary>Builds the application, and lets it start as far as it gets while the clock stands still.</summary>
    public SimulatedNode Start()
    {
        try
        {
            _time.Alone(() => Process.Run(() => _application = Build!(this)));
            AwaitBuild(_application!);
            _time.Alone(() => Process.Run(() =>
            {
                if (_node is null)
                    Join(_application!.CreateSystem());
                Process.Post(() => _ = RunAsync(_application!));
            }));
        }
        catch
        {
            OnFailureSeen();
            Kill();
            throw;
        }
        if (Started.IsFaulted)
            Started.GetAwaiter().GetResult();
        return _node!;
    }

    /// <summary>Adds the application's new actor system to the network. The caller must have the turn.</summary>
    public void Join(ActorSystem system)
    {
        _hasSystem = true;
        TestKitInternals.Asks.Require("Use real time, or upgrade ActorUdp.");
        TestKitInternals.Hosts.Require("Use CreateNode without a start function, or upgrade ActorUdp.");
        _node = _network.Add(
            new(Name, system, _sockets!, () => _network.StartHost(Name, Build!)) { Host = this, Process = Process });
        if (!_network.StartsAkkaAlone(Name))
            _node.Open(Process);
        Process.Asks = new(Process, _time.Clock, _network.RealTimeLimit);
    }

    public Task Stop()
    {
        if (!IsStopping)
            Process.Post(() => _ = _application!.OnSigtermAsync());
        IsStopping = true;
        return Process.Ended;
    }

    public void Kill()
    {
        _sockets?.Sever();
        Process.End();
        _started.TrySetCanceled();
    }

    public void LogError(string source, string message, Exception? cause)
    {
        if (!Process.Ended.IsCompleted)
            _network.Logged(Name, new Error(cause, $"{Name}/{source}", typeof(SimulatedNode), message));
    }

    /// <summary>Stops the actors of a killed process, which would otherwise stay in memory.</summary>
    public Task ReleaseActors()
    {
        if (Process.System is not ExtendedActorSystem system)
            return Task.CompletedTask;
        _time.Turns.Resume(system);

        // Akka itself ends a system that has failed to start.
        if (!_hasSystem || system.WhenTerminated.IsCompleted)
            return Task.CompletedTask;

        // Its warnings about this clean-up would mislead.
        system.EventStream.SetLogLevel(LogLevel.ErrorLevel);
        Process.Release();
        SimulatedNetwork.Abort(system);
        return system.WhenTerminated;
    }

    public void ReleaseThreads() => _application?.ReleaseThreads();

    /// <summary>Ends the process after an unhandled exception.</summary>
    public void Fail(Exception cause)
    {
        if (Process.Ended.IsCompleted)
            return;
        LogError("host", "An unhandled exception has ended the process.", cause);
        Failure ??= cause;
        _started.TrySetException(cause);
        Kill();
    }

    private void AwaitBuild(IApplication application)
    {
        try
        {
            _time.Until(application.Built, _longestBuild).GetAwaiter().GetResult();
        }
        catch (TimeoutException e) when (!application.Built.IsCompleted)
        {
            throw new TimeoutException(
                $"The program of '{Name}' has neither called ActorSystem.Create nor started a host with AddAkka: {e.Message} "
                + "Nobody types at its console, so give it the Arguments or Settings with which it starts a node.", e);
        }
    }

    private async Task RunAsync(IApplication application)
    {
        try
        {
            await application.StartAsync().ConfigureAwait(true);
            _started.TrySetResult();
            await application.RunToEndAsync().ConfigureAwait(true);
            await application.DisposeAsync().ConfigureAwait(true);
        }
        catch (OperationCanceledException) when (IsStopping && !Started.IsCompleted)
        {
            // SIGTERM has cancelled the start.
        }
        catch (Exception e)
        {
            Fail(e);
            return;
        }
        var reason = CoordinatedShutdown.Get(Process.System).ShutdownReason?.GetType().Name;
        _network.Story.Add(
            IsStopping ? $"{Name} has stopped" : $"{Name} has stopped by itself ({reason ?? "its application has ended"})");
        Kill();
    }
}
