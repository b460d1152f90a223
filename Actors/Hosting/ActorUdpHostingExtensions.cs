using ActorUdp.Configuration;
using ActorUdp.Protocol;
using ActorUdp.Remote;
using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Akka.Hosting;

namespace ActorUdp.Hosting;

/// <summary>
/// Like <see cref="ActorUdpConfigurationBuilderExtensions"/>, which needs no other <c>using</c> than Akka.Hosting. For programs
/// that name this class, or that import only this namespace.
/// </summary>
public static class ActorUdpHostingExtensions
{
    /// <summary>The name of the health check that <c>WithActorUdp</c> and <c>AddConsensus</c> add.</summary>
    public const string HealthCheck = "actor-udp";

    /// <summary>The provider that <c>WithActorUdp</c> selects.</summary>
    internal static ProviderSelection Provider { get; } = new ProviderSelection.Custom(
        $"{typeof(UdpClusterActorRefProvider).FullName}, {typeof(UdpClusterActorRefProvider).Assembly.GetName().Name}",
        "cluster",
        hasCluster: true);

    /// <summary>
    /// Sends the messages of Akka.Remote and Akka.Cluster over UDP. The UDP port has the same number as the TCP port. The order
    /// of this call, <c>WithRemoting</c> and <c>WithClustering</c> doesn't matter. Also adds a health check, which runs if the
    /// application calls <c>AddHealthChecks</c>.
    /// </summary>
    /// <param name="builder">The builder.</param>
    /// <param name="configure">
    /// Changes settings, for example <c>settings => settings with { MaximumMessageSize = 16 * 1024 * 1024 }</c>. They override
    /// section <c>actor-udp</c> of the configuration. Host and port are those of <c>WithRemoting</c> and can't be set here.
    /// </param>
    /// <returns>The builder.</returns>
    /// <exception cref="Akka.Configuration.ConfigurationException">
    /// A setting is invalid. The message contains its key, its value and what is allowed.
    /// </exception>
    public static AkkaConfigurationBuilder WithActorUdp(
        this AkkaConfigurationBuilder builder, Func<UdpSettings, UdpSettings>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var options = new ActorUdpOptions { Settings = configure };

        // Loading the keys takes time.
        if (configure is not null)
            Apply(builder, options);
        return WithProvider(builder, options);
    }

    /// <summary>Like the other overload, with options that reach each setting.</summary>
    /// <param name="builder">The builder.</param>
    /// <param name="configure">
    /// Sets the options, for example <c>options => options.Tls = TlsOptions.FromFolder("/etc/tls")</c>.
    /// </param>
    /// <returns>The builder.</returns>
    /// <exception cref="Akka.Configuration.ConfigurationException">
    /// A setting is invalid. The message contains its key, its value and what is allowed.
    /// </exception>
    public static AkkaConfigurationBuilder WithActorUdp(this AkkaConfigurationBuilder builder, Action<ActorUdpOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(configure);
        var options = new ActorUdpOptions();
        configure(options);
        Apply(builder, options);
        return WithProvider(builder, options);
    }

    /// <summary>Adds the settings and certificates of the options.</summary>
    internal static void Apply(AkkaConfigurationBuilder builder, ActorUdpOptions options)
    {
        var settings = new SettingsSection(options.Configuration, options);
        Apply(builder, settings);
        TlsHosting.Add(builder, options, settings);
        if (options.Settings is { } change)
            Prepend(builder, change(settings.Settings));
    }

    /// <summary>Adds the settings of a section, and logs its warnings at the start.</summary>
    internal static void Apply(AkkaConfigurationBuilder builder, SettingsSection settings)
    {
        UdpSettings.ThrowIfAny(settings.Problems);
        Prepend(builder, settings.Settings);
        if (settings.Warnings.Count > 0)
        {
            builder.AddStartup((system, _) =>
            {
                foreach (var warning in settings.Warnings)
                    TransportLog.Of(system).Warning("{Problem}", warning);
            });
        }
    }

    private static void Prepend(AkkaConfigurationBuilder builder, UdpSettings settings) =>
        builder.AddHocon(settings.ToConfig(), HoconAddMode.Prepend);

    private static AkkaConfigurationBuilder WithProvider(AkkaConfigurationBuilder builder, ActorUdpOptions options)
    {
        UnassignedSection.OnCall(builder, options);

        // WithClustering may follow, and doesn't replace the provider. Without it, Akka.Cluster starts, but joins no cluster.
        return builder
            .WithActorRefProvider(Provider)
            .WithHealthCheck(HealthCheck, new UdpHealthCheck(), tags: ["ready", HealthCheck])
            .AddStartup((system, _) => TlsHosting.RequireProtection(system))
            .AddStartup((system, _) => WebRequests.FinishFirst(builder, system))
            .AddStartup((system, _) => ClusterHasStartedAsync((ExtendedActorSystem)system));
    }

    // Akka.Cluster starts in the background. A shutdown that overtakes it waits until the phase cluster-shutdown times out.
    private static Task ClusterHasStartedAsync(ExtendedActorSystem system)
    {
        if (system.Provider is not UdpClusterActorRefProvider || Cluster.Get(system) is not { IsTerminated: false } cluster)
            return Task.CompletedTask;
        var state = new TaskCompletionSource<object>(TaskCreationOptions.RunContinuationsAsynchronously);
        cluster.SendCurrentClusterState(system.Provider.CreateFutureRef(state));
        return Task.WhenAny(state.Task, system.WhenTerminated, Task.Delay(Durations.ForTimer(system.Settings.CreationTimeout)));
    }
}
