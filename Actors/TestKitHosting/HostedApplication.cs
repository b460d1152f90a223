using System.Diagnostics;
using System.Diagnostics.Metrics;
using ActorUdp.Remote.Internals;
using ActorUdp.TestKit.Processes;
using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Console;
using Microsoft.Extensions.Options;

namespace ActorUdp.TestKit;

/// <summary>A .NET host, as the program of a simulated process.</summary>
internal abstract class HostedApplication(SimulatedNetwork network, HostedNode node) : IApplication
{
    // The name in ActorUdp.Hosting, which this package doesn't reference.
    private const string OwnHealthCheck = "actor-udp";

    private IHost? _host;
    private IHostApplicationLifetime? _lifetime;
    private object?[] _anchored = [];

    public abstract Task Built { get; }

    public IServiceProvider Services => _host!.Services;

    IServiceProvider? IApplication.Services => _host?.Services;

    protected NodeSystem NodeSystem { get; } = new(network, node);

    /// <summary>Whether a host is about to start, or has started.</summary>
    protected bool HasLifetime => _lifetime is not null;

    public ActorSystem CreateSystem()
    {
        PrepareStart();
        var system = Services.GetRequiredService<ActorSystem>();
        _lifetime!.ApplicationStopping.Register(KeepExitCode);
        return system;
    }

    public virtual Task StartAsync() => _host!.StartAsync();

    public virtual async Task RunToEndAsync()
    {
        await Task.Delay(Timeout.Infinite, _lifetime!.ApplicationStopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await StopAsync(CancellationToken.None).ConfigureAwait(false);
    }

    // In a real process, Akka's handler gets the signal first, and returns when the actor system has ended.
    public virtual async Task OnSigtermAsync()
    {
        await NodeSystem.OnSigtermAsync().ConfigureAwait(false);
        _lifetime?.StopApplication();
    }

    public virtual void ReleaseThreads() => Array.ForEach(_anchored, service => (service as IDisposable)?.Dispose());

    public virtual ValueTask DisposeAsync() => ((IAsyncDisposable)_host!).DisposeAsync();

    // By name, because programs without ASP.NET Core lack the type.
    protected static bool HasWebServer(IServiceCollection services) =>
        services.Any(service => service.ServiceType.FullName == "Microsoft.AspNetCore.Hosting.Server.IServer");

    protected void Use(IHost host) => _host = host;

    /// <summary>Call before the host starts.</summary>
    protected void PrepareStart()
    {
        _lifetime = Services.GetRequiredService<IHostApplicationLifetime>();

        // Threads and static fields of .NET refer to these services, and through them to the whole network.
        _anchored =
        [
            .. Services.GetServices<ILoggerProvider>().OfType<ConsoleLoggerProvider>(),
            Services.GetService<IOptionsMonitor<LoggerFilterOptions>>(),
            Services.GetService<IMeterFactory>(),
            Services.GetService<DiagnosticListener>(),
        ];
    }

    /// <summary>Changes the set-up of Akka.Hosting. Call it after the application's own set-up.</summary>
    protected void SimulateAkka(IServiceCollection services)
    {
        if (services.Where(service => service.ServiceType == typeof(AkkaConfigurationBuilder)).ToArray()
            is not [{ ImplementationFactory: { } createAkka }])
        {
            throw new InvalidOperationException($"The set-up of '{node.Name}' must call AddAkka exactly once.");
        }
        services.RemoveAll<AkkaConfigurationBuilder>().AddSingleton(all => Simulate((AkkaConfigurationBuilder)createAkka(all)));
    }

    /// <summary>Replaces the other services that would leave the simulation.</summary>
    protected void Simulate(IServiceCollection services)
    {
        services.RemoveAll<TimeProvider>().AddSingleton(network.Clock);
        services.RemoveAll<IHostLifetime>().AddSingleton<IHostLifetime, NoSignals>();
        services.AddSingleton<ILoggerProvider>(new ErrorLoggerProvider(node));

        // A comparison starts each program dozens of times, and its table would be lost among their logs.
        if (network.Requests is not null)
            RemoveConsoleLogger(services);
        if (network.StartsAkkaAlone(node.Name))
            services.PostConfigure<HealthCheckServiceOptions>(RemoveOwnCheck);
    }

    // The host itself would measure its timeout in real time.
    protected async Task StopAsync(CancellationToken cancellationToken)
    {
        var options = Services.GetRequiredService<IOptions<HostOptions>>().Value;
        using var timeout = new CancellationTokenSource(options.ShutdownTimeout, network.Clock);
        using var cancellation = cancellationToken.Register(timeout.Cancel);
        await _host!.StopAsync(timeout.Token).ConfigureAwait(false);
    }

    private static void RemoveConsoleLogger(IServiceCollection services)
    {
        if (services.FirstOrDefault(service => service.ImplementationType == typeof(ConsoleLoggerProvider)) is { } console)
            services.Remove(console);
    }

    // Without ActorUdp, the program wouldn't have this check. It would keep the node from getting requests.
    private static void RemoveOwnCheck(HealthCheckServiceOptions options)
    {
        foreach (var check in options.Registrations.Where(check => check.Name == OwnHealthCheck).ToArray())
            options.Registrations.Remove(check);
    }

    // Akka.Hosting sets the exit code when a cluster removes its node. That process is the test's.
    private void KeepExitCode()
    {
        var reason = CoordinatedShutdown.Get(node.Process.System).ShutdownReason;
        var wasRemoved = reason is CoordinatedShutdown.ClusterDowningReason or CoordinatedShutdown.ClusterLeavingReason;
        if (wasRemoved && Environment.ExitCode == -1)
            Environment.ExitCode = 0;
    }

    private AkkaConfigurationBuilder Simulate(AkkaConfigurationBuilder akka)
    {
        var (system, extensions) = TestKitInternals.OfBuilder(akka);
        extensions.RemoveAll(type => TestKitInternals.IsOfDiscovery(type.FullName!));
        akka.Setups.RemoveWhere(setup => TestKitInternals.IsOfDiscovery(setup.GetType().FullName!));

        var (own, provider) = (akka.Configuration.GetOrElse(Config.Empty), akka.ActorRefProvider.GetOrElse(null!));
        var (database, bootstrap) = NodeSystem.Simulate(system, own, provider);
        return akka.AddSetup(database).AddSetup(bootstrap);
    }

    /// <summary>.NET's own lifetime would handle the signals of the test's process.</summary>
    private sealed class NoSignals : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
