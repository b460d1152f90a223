using ActorUdp.Remote.Internals;
using ActorUdp.TestKit.Persistence;
using ActorUdp.TestKit.Processes;
using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Console;
using Microsoft.Extensions.Options;

namespace ActorUdp.TestKit;

/// <summary>A .NET host with Akka.Hosting, as the program of a simulated process.</summary>
internal sealed class HostedApplication : IApplication
{
    private const string WebServer = "Microsoft.AspNetCore.Hosting.Server.IServer";

    private readonly SimulatedNetwork _network;
    private readonly string _name;
    private readonly IHost _host;
    private readonly IHostApplicationLifetime _lifetime;
    private readonly ConsoleLoggerProvider? _console;
    private bool _akkaHandlesSigterm;

    public HostedApplication(SimulatedNetwork network, HostedNode node, Action<HostApplicationBuilder> configure)
    {
        (_network, _name) = (network, node.Name);
        var builder = Host.CreateEmptyApplicationBuilder(new());
        var services = builder.Services.AddSingleton(network.Clock);
        configure(builder);
        if (services.Where(service => service.ServiceType == typeof(AkkaConfigurationBuilder)).ToArray()
            is not [{ ImplementationFactory: { } createAkka }])
        {
            throw new InvalidOperationException($"The set-up of '{_name}' must call AddAkka exactly once.");
        }
        if (services.Any(service => service.ServiceType.FullName == WebServer))
        {
            throw new NotSupportedException(
                $"The web server of '{_name}' would open a real port. Leave it out, and call the services behind its endpoints.");
        }
        services.RemoveAll<AkkaConfigurationBuilder>().AddSingleton(all => Simulate((AkkaConfigurationBuilder)createAkka(all)));
        services.RemoveAll<TimeProvider>().AddSingleton(network.Clock);
        services.RemoveAll<IHostLifetime>().AddSingleton<IHostLifetime, NoSignals>();
        services.AddSingleton<ILoggerProvider>(new ErrorLoggerProvider(node));
        _host = builder.Build();
        _lifetime = Services.GetRequiredService<IHostApplicationLifetime>();
        _console = Services.GetServices<ILoggerProvider>().OfType<ConsoleLoggerProvider>().FirstOrDefault();
    }

    public IServiceProvider Services => _host.Services;

    private CoordinatedShutdown Shutdown => CoordinatedShutdown.Get(Services.GetRequiredService<ActorSystem>());

    public ActorSystem CreateSystem() => Services.GetRequiredService<ActorSystem>();

    public Task StartAsync() => _host.StartAsync();

    public async Task RunToEndAsync()
    {
        await Task.Delay(Timeout.Infinite, _lifetime.ApplicationStopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // Akka.Hosting sets the exit code when a cluster removes its node. That process is the test's.
        if (Environment.ExitCode == -1
            && Shutdown.ShutdownReason is CoordinatedShutdown.ClusterDowningReason or CoordinatedShutdown.ClusterLeavingReason)
        {
            Environment.ExitCode = 0;
        }
        var options = Services.GetRequiredService<IOptions<HostOptions>>().Value;
        using var timeout = new CancellationTokenSource(options.ShutdownTimeout, _network.Clock);
        await _host.StopAsync(timeout.Token).ConfigureAwait(false);
    }

    // In a real process, Akka's handler gets the signal first, and returns when the actor system has ended.
    public async Task OnSigtermAsync()
    {
        if (_akkaHandlesSigterm)
            await Task.WhenAny(Shutdown.Run(CoordinatedShutdown.ClrExitReason.Instance)).ConfigureAwait(false);
        _lifetime.StopApplication();
    }

    public void ReleaseThreads() => _console?.Dispose();

    public ValueTask DisposeAsync() => ((IAsyncDisposable)_host).DisposeAsync();

    private AkkaConfigurationBuilder Simulate(AkkaConfigurationBuilder akka)
    {
        var (system, extensions) = TestKitInternals.OfBuilder(akka);
        extensions.RemoveAll(type => TestKitInternals.IsOfDiscovery(type.FullName!));
        akka.Setups.RemoveWhere(setup => TestKitInternals.IsOfDiscovery(setup.GetType().FullName!));

        var (own, provider) = (akka.Configuration.GetOrElse(Config.Empty), akka.ActorRefProvider.GetOrElse(null!));
        _akkaHandlesSigterm = own.GetBoolean("akka.coordinated-shutdown.run-by-clr-shutdown-hook", true);
        var config = HostConfig.Of(_network, _name, system, own, provider);
        return akka.AddSetup(new DatabaseSetup(_network)).AddSetup(RemotingConfig.Bootstrap(config, provider));
    }

    /// <summary>.NET's own lifetime would handle the signals of the test's process.</summary>
    private sealed class NoSignals : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
