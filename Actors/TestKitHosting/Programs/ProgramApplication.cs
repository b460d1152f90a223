using System.Reflection;
using System.Runtime.CompilerServices;
using ActorUdp.TestKit.Http;
using ActorUdp.TestKit.Processes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace ActorUdp.TestKit.Programs;

/// <summary>A host that the application's entry point builds, starts and stops. The process ends when the entry point does.</summary>
internal sealed class ProgramApplication : HostedApplication
{
    private readonly TaskCompletionSource _built = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<Task> _starting = new();
    private readonly TaskCompletionSource _ended = new();
    private readonly SimulatedNetwork _network;
    private readonly HostedNode _node;
    private readonly ProgramOptions _options;
    private readonly ProgramEnvironment _environment;
    private readonly MainThreads _main;
    private bool _hasHost;

    public ProgramApplication(SimulatedNetwork network, HostedNode node, MethodInfo entryPoint, ProgramOptions options)
        : base(network, node)
    {
        _network = network;
        _node = node;
        _options = options;
        _environment = new(entryPoint.Module.Assembly.GetName().Name!, options, node.Process, Exit);
        _main = new(network.Virtual("CreateProgram").Turns, node.Process, network.Patience, Fail);
        node.Process.Environment = _environment;
        FrameworkEvents.Watch(node.Process, OnBuilding);
        _main.Post(() => Run(entryPoint));
    }

    public override Task Built => _built.Task;

    /// <summary>Null for a worker.</summary>
    public IWebServer? Server { get; private set; }

    public override Task StartAsync()
    {
        var start = base.StartAsync();
        _starting.SetResult(start);
        return start;
    }

    public override Task RunToEndAsync() => _ended.Task;

    // The entry point disposes its host.
    public override ValueTask DisposeAsync() => ValueTask.CompletedTask;

    public override void ReleaseThreads()
    {
        _main.Abort();
        _environment.Dispose();
        Server?.ReleaseFiles();
        base.ReleaseThreads();
    }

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
        $"The program of '{_node.Name}' has ended with code {code}, without starting a host of Microsoft.Extensions.Hosting. "
        + "Look at its output. For a program without a host, use CreateNode."));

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
        builder.ConfigureServices((_, services) =>
        {
            try
            {
                Change(services);
            }
            catch (Exception e)
            {
                // The program may catch it.
                Fail(e);
                throw;
            }
        });
    }

    private void Change(IServiceCollection services)
    {
        if (_hasHost)
            throw new NotSupportedException($"'{_node.Name}' builds a second host, but only one is simulated. Turn the other one off.");
        _hasHost = true;
        _options.ServiceChanges?.Invoke(services);
        Simulate(services);
        if (HasWebServer(services))
            AddServer(services);
        var create = services.Last(service => service.ServiceType == typeof(IHost)).ImplementationFactory!;
        services.AddSingleton<IHost>(all =>
        {
            Use((IHost)create(all));
            return new ProgramsHost(this);
        });
    }

    // A method of its own, because it needs ASP.NET Core.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private void AddServer(IServiceCollection services) => Server = SimulatedServer.AddTo(services, _node);

    // The services of a killed program may wait for its tasks.
    private ValueTask DisposeHostAsync() => _node.Process.HasEnded ? ValueTask.CompletedTask : base.DisposeAsync();

    /// <summary>The host as the program sees it. The node starts the real one, after it has joined the network.</summary>
    private sealed class ProgramsHost(ProgramApplication program) : IHost, IAsyncDisposable
    {
        public IServiceProvider Services => program.Services;

        public Task StartAsync(CancellationToken cancellationToken = default)
        {
            program._built.TrySetResult();

            // A program may rely on what a real start does before its first await.
            return MainThreads.IsCurrent ? program._starting.Task.Result : program._starting.Task.Unwrap();
        }

        public Task StopAsync(CancellationToken cancellationToken = default) => program.StopAsync(cancellationToken);

        public ValueTask DisposeAsync() => program.DisposeHostAsync();

        public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();
    }
}
