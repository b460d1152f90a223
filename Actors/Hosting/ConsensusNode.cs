using ActorUdp.Security;
using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace ActorUdp.Hosting;

/// <summary>The actor system of a host with a consensus engine: that of the application, or one without remoting.</summary>
internal sealed class ConsensusNode
{
    private const string SystemName = "consensus";

    private bool _isConfigured;

    private ConsensusNode()
    {
    }

    public static ConsensusNode AddTo(IServiceCollection services)
    {
        if (!services.Any(IsOfAkka))
            services.AddAkka(SystemName, akka => akka.ConfigureLoggers(loggers => loggers.ClearLoggers().AddLoggerFactory()));
        var node = new ConsensusNode();
        var own = services.Last(IsOfAkka);
        services[services.IndexOf(own)] = ServiceDescriptor.Singleton(all =>
            node.Configure((AkkaConfigurationBuilder)own.ImplementationFactory!(all), all.GetService<IConfiguration>()));
        return node;
    }

    /// <exception cref="InvalidOperationException">The system lacks the settings, which may include a secret.</exception>
    public ActorSystem SystemOf(IServiceProvider services)
    {
        var system = services.GetRequiredService<ActorSystem>();
        if (!_isConfigured)
            throw new InvalidOperationException("Call AddAkka before AddConsensus, and not after it.");
        return system;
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

    private AkkaConfigurationBuilder Configure(AkkaConfigurationBuilder builder, IConfiguration? configuration)
    {
        _isConfigured = true;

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
