using ActorUdp.Remote.Internals;
using ActorUdp.TestKit.Network;
using ActorUdp.TestKit.Time;

namespace ActorUdp.TestKit.Processes;

/// <summary>The life of a host: it starts an application in a process, and ends the process with the application.</summary>
internal sealed class HostedNode
{
    // A program may await something before it starts its host.
    private static readonly TimeSpan _longestBuild = TimeSpan.FromMinutes(10);

    private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly SimulatedNetwork _network;
    private readonly VirtualTime _time;
    private IApplication? _application;
    private HostNetwork? _sockets;
    private bool _hasSystem;

    public HostedNode(SimulatedNetwork network, VirtualTime time, string name)
    {
        if (!TaskInternals.IsSupported)
            throw new NotSupportedException($"CreateHost doesn't work with .NET {Environment.Version}. Upgrade ActorUdp.");
        (_network, _time, Name) = (network, time, name);
        Process = new(time, system => _sockets = network.Connect(system, name), Fail)
        {
            Warnings = network.Noted,
            Requests = network.Requests,
            Discards = network.Discards,
        };
    }

    /// <summary>The process has ended.</summary>
    public event Action? Ending;

    public string Name { get; }

    public NodeProcess Process { get; }

    public IApplication? Application => _application;

    public IServiceProvider Services => _application!.Services;

    public Task Started => _started.Task;

    /// <summary>Whether it has got SIGTERM.</summary>
    public bool IsStopping { get; private set; }

    /// <summary>The unhandled exception that has ended the host, or is ending it.</summary>
    public Exception? Failure { get; set; }

    /// <summary>Builds the application, and lets it start as far as it gets while the clock stands still.</summary>
    public SimulatedNode Start(Func<HostedNode, IApplication> build)
    {
        SimulatedNode? node = null;
        try
        {
            _time.Alone(() => Process.Run(() => _application = build(this)));
            _time.Until(_application!.Built, _longestBuild).GetAwaiter().GetResult();
            _time.Alone(() => Process.Run(() =>
            {
                var system = _application.CreateSystem();
                _hasSystem = true;
                TestKitInternals.Hosts.Require("Use CreateNode, or upgrade ActorUdp.");
                NoSockets.Install(system);
                node = _network.Add(new(Name, system, _sockets!, () => _network.StartHost(Name, build)) { Host = this });
                if (!_network.StartsAkkaAlone(Name))
                    node.Open(Process);
                Process.Asks = new(Process, _time.Clock, _network.Patience);
                Process.Post(() => _ = RunAsync(_application));
            }));
        }
        catch
        {
            Kill();
            throw;
        }
        if (Started.IsFaulted)
            Started.GetAwaiter().GetResult();
        return node!;
    }

    /// <summary>Runs code in the process. The task fails if the process ends first.</summary>
    public Task Run(Func<Task> code)
    {
        var result = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Ending += Abort;
        _time.Alone(() => Process.Post(() => CallAsync().ContinueWith(Finish, TaskScheduler.Default)));
        return result.Task;

        async Task CallAsync() => await code().ConfigureAwait(true);

        void Abort() => result.TrySetException(new InvalidOperationException($"'{Name}' has ended before the code of Run did."));

        void Finish(Task task)
        {
            Ending -= Abort;
            result.TrySetFromTask(task);
        }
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
        Ending?.Invoke();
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
        Process.IsReleased = true;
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
        _network.Story.Add(IsStopping ? $"{Name} has stopped" : $"{Name} has stopped by itself ({reason})");
        Kill();
    }
}
