using System.Diagnostics.CodeAnalysis;
using ActorUdp.Consensus;
using ActorUdp.Hosting;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;

// .NET's own methods Add… are in this namespace.
namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Runs a consensus engine in a .NET host.</summary>
/// <example>
/// <code>
/// var builder = Host.CreateApplicationBuilder(args);
/// builder.Services.AddConsensus&lt;OrdersEngine>(new ConsensusOptions { SnapshotFolder = "snapshots" });
/// builder.Build().Run();
/// </code>
/// </example>
public static class ConsensusServiceCollectionExtensions
{
    /// <summary>
    /// Registers an engine and its <see cref="ConsensusTransport"/> as singletons, and the health check <c>actor-udp</c>. The
    /// engine's constructor may ask for the transport. An engine that is an <see cref="IHostedService"/> starts after the
    /// transport, and stops before it. Neither Akka.Remote nor Akka.Cluster is started.
    /// </summary>
    /// <remarks>
    /// The settings are in the section <c>ActorUdp</c> of the host's configuration, including <c>Hostname</c> and <c>Port</c>. If
    /// the application has an actor system, call <c>AddAkka</c> first. With <c>WithActorUdp</c>, that call has the settings
    /// instead.
    /// </remarks>
    /// <typeparam name="TEngine">The engine. It gets calls from the start of the host on. Earlier messages wait.</typeparam>
    /// <param name="services">The services.</param>
    /// <param name="options">The options; null for the defaults.</param>
    /// <returns>The services.</returns>
    /// <exception cref="ArgumentException">An option has a value that is not allowed.</exception>
    /// <exception cref="InvalidOperationException">The services already have an engine.</exception>
    public static IServiceCollection AddConsensus<
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TEngine>(
        this IServiceCollection services, ConsensusOptions? options = null)
        where TEngine : class, IConsensusHandler
    {
        ArgumentNullException.ThrowIfNull(services);
        options ??= new();
        options.Validate();
        if (services.Any(service => service.ServiceType == typeof(ConsensusTransport) && !service.IsKeyedService))
            throw new InvalidOperationException("Call AddConsensus once. Create further transports with their constructor.");
        ConsensusNode.AddTo(services, options);
        services.TryAddSingleton<TEngine>();

        // The TestKit replaces it. An engine that passes its tests must also start in production.
        services.TryAddSingleton(TimeProvider.System);
        services.AddHostedService(all =>
            new Connection(all.GetRequiredService<ConsensusTransport>(), all.GetRequiredService<TEngine>()));
        if (typeof(TEngine).IsAssignableTo(typeof(IHostedService)))
            services.AddSingleton(all => (IHostedService)all.GetRequiredService<TEngine>());
        services.AddHealthChecks();
        return services;
    }

    /// <summary>Lets the transport call the engine while the host runs.</summary>
    private sealed class Connection(ConsensusTransport transport, IConsensusHandler engine) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken)
        {
            transport.Start(engine);
            return Task.CompletedTask;
        }

        public Task StopAsync(CancellationToken cancellationToken) =>
            transport.DisposeAsync().AsTask().WaitAsync(cancellationToken);
    }
}
