using System.Reflection;
using System.Runtime.CompilerServices;
using ActorUdp.Configuration;
using ActorUdp.Remote.Internals;
using ActorUdp.Security;
using Akka.Actor;
using Akka.Configuration;
using Akka.DependencyInjection;
using Akka.Event;
using Akka.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace ActorUdp.Hosting;

/// <summary>
/// The section <c>ActorUdp</c> of a program that passes no section to <c>WithActorUdp</c>. It is read if the node can't start
/// without it, because it has the node's only keys. A protection in it that the node lacks prevents the start.
/// Otherwise, it is ignored with a warning: earlier releases ignore it, so a
/// <c>ClusterId</c> in it would split the cluster during an upgrade.
/// </summary>
internal sealed class UnassignedSection
{
    private const string Name = "ActorUdp";

    private static readonly ConditionalWeakTable<AkkaConfigurationBuilder, UnassignedSection> _ofBuilders = [];

    private readonly AkkaConfigurationBuilder _builder;
    private readonly List<ActorUdpOptions> _calls = [];

    private UnassignedSection(AkkaConfigurationBuilder builder)
    {
        _builder = builder;
        builder.AddStartup((system, _) => WarnIfIgnored(system));
        if (FindConfiguration(builder) is { } configuration && configuration.GetSection(Name).Exists())
            builder.WithExtensions(new WhenComplete(() => Complete(configuration)));
    }

    private bool IsAssigned => _calls.Exists(options => options.Configuration is not null);

    /// <summary>Notes a call of <c>WithActorUdp</c>.</summary>
    public static void OnCall(AkkaConfigurationBuilder builder, ActorUdpOptions options) =>
        _ofBuilders.GetValue(builder, _ => new(builder))._calls.Add(options);

    private static IConfiguration? FindConfiguration(AkkaConfigurationBuilder builder)
    {
        var services = HostingInternals.ServicesOf(builder) as IServiceCollection;
        var found = services?.LastOrDefault(service => service.ServiceType == typeof(IConfiguration) && !service.IsKeyedService);
        try
        {
            // The factories of .NET's hosts return an object that exists already.
            using var none = new ServiceCollection().BuildServiceProvider();
            return (found?.ImplementationInstance ?? found?.ImplementationFactory?.Invoke(none)) as IConfiguration;
        }
        catch (Exception)
        {
            return null;
        }
    }

    private static bool HasSecret(IConfigurationSection section) => section.AsEnumerable(makePathsRelative: true)
        .Where(entry => entry.Value is [_, ..])
        .Select(entry => MisspeltSecrets.Meant(entry.Key.Replace(':', '.'), entry.Value))
        .Any(meant => meant is ProtectionKeys.SecretFile or ProtectionKeys.Mode);

    private static bool HasAkkasTls(Config config) => config.GetStringList("akka.remote.enabled-transports", [])
        .Select(transport => $"{transport}.enable-ssl").Append(RemotingInternals.EnableSsl)
        .Any(key => config.GetBoolean(key, false));

    /// <summary>The node must not open its ports without a protection that the section asks for.</summary>
    private void Complete(IConfiguration configuration)
    {
        if (IsAssigned || !ReferenceEquals(_builder.ActorRefProvider.GetOrElse(null!), ActorUdpHostingExtensions.Provider))
            return;
        var section = configuration.GetSection(Name);
        var config = _builder.Configuration.GetOrElse(Config.Empty);
        var options = _builder.Setups.OfType<TlsSetup>().LastOrDefault()?.Options ?? new();
        var settings = options.Apply(SettingsReader.Read(SettingKeys.SectionOf(config), []));
        var hasKeys = ModeRules.HasSecret(settings, options) || ModeRules.HasCertificate(settings, options)
            || HasAkkasTls(config);
        var wantsKeys = settings.TlsMode != TlsMode.Auto || settings.TlsEnabled;
        if (hasKeys || !(HasSecret(section) || (wantsKeys && section.GetSection("Tls").Exists())))
        {
            TlsHosting.RefuseIgnored(configuration, hasKeys ? settings : null, options);
            return;
        }

        // Values from code replace those of the section.
        _calls[0].Configuration = section;
        _calls.ForEach(call => ActorUdpHostingExtensions.Apply(_builder, call));
    }

    private void WarnIfIgnored(ActorSystem system)
    {
        var configuration = IsAssigned ? null : DependencyResolver.For(system).Resolver.GetService<IConfiguration>();
        if (configuration?.GetSection(Name).GetChildren().Any() == true)
        {
            TransportLog.Of(system).Warning(
                "WithActorUdp ignores the section ActorUdp of the application's configuration. To use it, call "
                + "WithActorUdp(options => options.Configuration = configuration.GetSection(\"ActorUdp\")). First check its "
                + "values: nodes with another ClusterId or ApplicationVersion reject each other.");
        }
    }

    /// <summary>
    /// Runs code when the builder is complete, because later calls can still provide keys. Akka.Hosting has no event for that.
    /// But it asks for the names of the extensions just before it creates the actor system.
    /// </summary>
    private sealed class WhenComplete(Action action) : TypeDelegator(typeof(Marker))
    {
        public override string? AssemblyQualifiedName
        {
            get
            {
                action();
                return base.AssemblyQualifiedName;
            }
        }
    }

    /// <summary>The extension of <see cref="WhenComplete"/>. It does nothing.</summary>
    internal sealed class Marker : ExtensionIdProvider<Marker>, IExtension
    {
        public override Marker CreateExtension(ExtendedActorSystem system) => this;
    }
}
