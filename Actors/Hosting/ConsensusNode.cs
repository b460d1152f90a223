using ActorUdp.Consensus;
using ActorUdp.Messaging;
using ActorUdp.Security;
using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace ActorUdp.Hosting;

/// <summary>The actor system of a host with a consensus engine: that of the application, or one without remoting.</summary>
internal static class ConsensusNode
{
    private const string SystemName = "consensus";

    public static void AddTo(IServiceCollection services, ConsensusOptions options)
    {
        if (!services.Any(IsOfAkka))
            services.AddAkka(SystemName, akka => akka.ConfigureLoggers(loggers => loggers.ClearLoggers().AddLoggerFactory()));
        var own = services.Last(IsOfAkka);
        services[services.IndexOf(own)] = ServiceDescriptor.Singleton(all =>
            Configure((AkkaConfigurationBuilder)own.ImplementationFactory!(all), all.GetService<IConfiguration>(), options));
        services.AddSingleton(all => CreateTransport(all.GetRequiredService<ActorSystem>(), options));
    }

    /// <exception cref="InvalidOperationException">The system lacks the settings, which may include a secret.</exception>
    private static ConsensusTransport CreateTransport(ActorSystem system, ConsensusOptions options)
    {
        var early = system.Settings.Setup.Get<EarlyMessages>();
        if (!early.HasValue)
            throw new InvalidOperationException("Call AddAkka before AddConsensus, and not after it.");
        return new ConsensusTransport(system, options, early.Value);
    }

    private static bool IsOfAkka(ServiceDescriptor service) => service.ServiceType == typeof(AkkaConfigurationBuilder);

    private static void AddSecret(AkkaConfigurationBuilder builder, SettingsSection section)
    {
        var setup = builder.Setups.OfType<TlsSetup>().LastOrDefault();
        if (section.Secret is not { } secret || setup?.Options.Secret is not null)
            return;
        builder.Setups.RemoveWhere(other => other is TlsSetup);
        builder.AddSetup(new TlsSetup((setup?.Options ?? new()) with { Secret = secret }));
    }

    private static AkkaConfigurationBuilder Configure(
        AkkaConfigurationBuilder builder, IConfiguration? configuration, ConsensusOptions options)
    {
        builder.AddSetup(new EarlyMessages(options.Name, options.SnapshotRecipient));

        // WithActorUdp has added the settings and the health check.
        if (ReferenceEquals(builder.ActorRefProvider.GetOrElse(null!), ActorUdpHostingExtensions.Provider))
            return builder;
        var section = new SettingsSection(configuration?.GetSection(nameof(ActorUdp)), hasRemoting: false);
        ActorUdpHostingExtensions.Apply(builder, section);
        AddSecret(builder, section);
        const string Check = ActorUdpHostingExtensions.HealthCheck;
        return builder.WithHealthCheck(Check, new UdpHealthCheck(needsRemoting: false), tags: ["ready", Check]);
    }
}
