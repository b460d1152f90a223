using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using ActorUdp.TestKit.Http;
using ActorUdp.TestKit.Processes;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace ActorUdp.TestKit.Programs;

/// <summary>
/// Runs the application's entry point, which creates its actor system by itself or with Akka.Hosting. It may build, start and
/// stop one host. The process ends when the entry point does.
/// </summary>
internal sealed class ProgramApplication : HostedApplication
{
    private const int CodeOfSigterm = 143;

    private readonly TaskCompletionSource _built = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<Task> _starting = new();
    private readonly TaskCompletionSource _ended = new();
    private readonly SimulatedNetwork _network;
    private readonly HostedNode _node;
    private readonly ProgramOptions _options;
    private readonly ProgramEnvironment _environment;
    private readonly MainThreads _main;
    private Task _ownStart = Task.CompletedTask;
    private bool _hasHost;
    private bool _usesAkkaHosting;

    public ProgramApplication(SimulatedNetwork network, HostedNode node, MethodInfo entryPoint, ProgramOptions options)
        : base(network, node)
    {
        _network = network;
        _node = node;
        _options = options;
        _environment = new(entryPoint.Module.Assembly, options, node.Process, Exit) { SystemFactory = CreateOwnSystem };
        _main = new(network.Virtual("CreateProgram").Turns, node.Process, network.RealTimeLimit, Fail);
        node.Process.Environment = _environment;
        FrameworkEvents.Watch(node.Process, OnBuilding);
        _main.Post(() => Run(entryPoint));
    }

    public override Task Built => _built.Task;

    /// <summary>Null for a worker.</summary>
    public IWebServer? Server { get; private set; }

    public override Task StartAsync()
    {
        if (!_usesAkkaHosting)
            return _ownStart;
        var start = base.StartAsync();
        _starting.SetResult(start);
        return start;
    }

    public override Task RunToEndAsync()
    {
        if (!_usesAkkaHosting)
            _ = EndWithSystemAsync();
        return _ended.Task;
    }

    public override async Task OnSigtermAsync()
    {
        var goesOn = !_environment.SigtermHandlers.IsEmpty && await CallHandlersAsync().ConfigureAwait(true);
        if (goesOn || HasLifetime || NodeSystem.HandlesSigterm)
            await base.OnSigtermAsync().ConfigureAwait(false);
        else
            Exit(CodeOfSigterm);
    }

    // The entry point disposes its host.
    public override ValueTask DisposeAsync() => ValueTask.CompletedTask;

    public override void ReleaseThreads()
    {
        _main.Abort();
        _environment.Dispose();
        Server?.ReleaseFiles();
        base.ReleaseThreads();
    }

    private static bool IsOfAkkaHosting(ServiceDescriptor service) =>
        service.ServiceType == typeof(AkkaConfigurationBuilder) || service.ServiceType == typeof(IReadOnlyActorRegistry);

    private void Run(MethodInfo entryPoint)
    {
        object[] arguments = entryPoint.GetParameters() is [] ? [] : [_options.Arguments.ToArray()];
        var code = entryPoint.Invoke(null, BindingFlags.DoNotWrapExceptions, binder: null, arguments, culture: null);
        FailIfNotBuilt(code as int? ?? 0);
        _ended.TrySetResult();
    }

    private void Exit(int code)
    {
        if (_node.Process.HasEnded)
            return;
        FailIfNotBuilt(code);
        _network.Story.Add($"{_node.Name} exits with code {code}");
        _node.Kill();
    }

    private void FailIfNotBuilt(int code) => _built.TrySetException(new InvalidOperationException(
        $"The program of '{_node.Name}' has ended with code {code}, before it called ActorSystem.Create or started a "
        + "host with AddAkka, so look at its output, and give it the Arguments or Settings with which it starts a node."));

    private ActorSystem? CreateOwnSystem(string name, ActorSystemSetup setup)
    {
        if (_usesAkkaHosting)
            return null;

        // A program that starts its system again after its end is restarted like any other.
        if (_node.Process.System?.WhenTerminated.IsCompleted == true)
            throw _environment.Exit(0);
        return FailOnError(() =>
        {
            RequireFirstSystem();
            var system = NodeSystem.Create(name, setup);
            _node.Join(system);
            _built.TrySetResult();
            return system;
        });
    }

    private void RequireFirstSystem()
    {
        if (_node.Process.System is not null)
        {
            throw new NotSupportedException(
                $"'{_node.Name}' creates a second actor system, but a node has only one, "
                + "so give the program Arguments or Settings with which it creates one, or call CreateNode for each.");
        }
    }

    // The program may catch the exception.
    private T FailOnError<T>(Func<T> step)
    {
        try
        {
            return step();
        }
        catch (Exception e) when (!_node.Process.HasEnded)
        {
            Fail(e);
            throw;
        }
    }

    /// <summary>
    /// An entry point that waits for the console never learns that its system has ended. An orchestrator would.
    /// </summary>
    private async Task EndWithSystemAsync()
    {
        await Task.WhenAny(_node.Process.System!.WhenTerminated).ConfigureAwait(true);
        if (!HasLifetime || !_node.IsStopping)
            _node.Process.PostAtRest(() => _ended.TrySetResult());
    }

    /// <returns>Whether a handler has cancelled the end of the process.</returns>
    private Task<bool> CallHandlersAsync()
    {
        var called = new TaskCompletionSource<bool>();
        _main.Post(() =>
        {
            var signal = new PosixSignalContext(PosixSignal.SIGTERM);
            foreach (var handler in _environment.SigtermHandlers)
                handler(signal);
            called.SetResult(signal.Cancel);
        });
        return called.Task;
    }

    private Task StartHostAsync()
    {
        if (!_usesAkkaHosting)
        {
            PrepareStart();
            return _ownStart = base.StartAsync();
        }
        _built.TrySetResult();

        // A program may rely on what a real start does before its first await.
        return MainThreads.IsCurrent ? _starting.Task.Result : _starting.Task.Unwrap();
    }

    private void Fail(Exception cause)
    {
        if (!_built.TrySetException(cause))
            _node.Fail(cause);
    }

    private void OnBuilding(IHostBuilder builder)
    {
        if (builder is HostBuilder)
            builder.ConfigureHostConfiguration(_environment.CompleteHost);
        builder.ConfigureAppConfiguration((_, configuration) => _environment.OverrideSettings(configuration));
        builder.ConfigureServices((_, services) => FailOnError(() => Change(services)));
    }

    private IServiceCollection Change(IServiceCollection services)
    {
        if (_hasHost)
        {
            throw new NotSupportedException(
                $"'{_node.Name}' builds a second host, but only one is simulated. Turn the other one off.");
        }
        _hasHost = true;
        _options.ServiceChanges?.Invoke(services);
        _usesAkkaHosting = services.Any(IsOfAkkaHosting);
        if (_usesAkkaHosting)
        {
            RequireFirstSystem();
            SimulateAkka(services);
        }
        Simulate(services);
        if (HasWebServer(services))
            AddServer(services);
        var create = services.Last(service => service.ServiceType == typeof(IHost)).ImplementationFactory!;
        return services.AddSingleton<IHost>(all =>
        {
            Use((IHost)create(all));
            var lifetime = all.GetRequiredService<IHostApplicationLifetime>();
            _environment.Console.EndWithHost(lifetime.ApplicationStopping, lifetime.ApplicationStopped);
            return new ProgramsHost(this);
        });
    }

    // A method of its own, because it needs ASP.NET Core.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private void AddServer(IServiceCollection services) => Server = SimulatedServer.AddTo(services, _node);

    // The services of a killed program may wait for its tasks.
    private ValueTask DisposeHostAsync() => _node.Process.HasEnded ? ValueTask.CompletedTask : base.DisposeAsync();

    /// <summary>
    /// The host as the program sees it. With Akka.Hosting, the node starts the real one, after it has joined the network.
    /// </summary>
    private sealed class ProgramsHost(ProgramApplication program) : IHost, IAsyncDisposable
    {
        public IServiceProvider Services => program.Services;

        public Task StartAsync(CancellationToken cancellationToken = default) => program.StartHostAsync();

        public Task StopAsync(CancellationToken cancellationToken = default) => program.StopAsync(cancellationToken);

        public ValueTask DisposeAsync() => program.DisposeHostAsync();

        public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();
    }
}
