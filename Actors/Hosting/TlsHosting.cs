using ActorUdp.Configuration;
using ActorUdp.Remote;
using ActorUdp.Remote.Internals;
using ActorUdp.Remote.Settings;
using ActorUdp.Security;
using Akka.Actor;
using Akka.Configuration;
using Akka.DependencyInjection;
using Akka.Event;
using Akka.Hosting;
using Akka.Remote.Transport.DotNetty;
using Microsoft.Extensions.Configuration;

namespace ActorUdp.Hosting;

/// <summary>Passes what the options of <c>WithActorUdp</c> say about TLS to the actor system.</summary>
internal static class TlsHosting
{
    public static void Add(AkkaConfigurationBuilder builder, ActorUdpOptions options, SettingsSection settings)
    {
        var tls = options.Tls ?? settings.CreateTls();
        var secret = tls?.Secret ?? settings.Secret;
        if (secret is not null && !settings.Settings.TlsEnabled)
        {
            builder.AddSetup(new TlsSetup((tls ?? new()) with { Secret = secret }));
        }
        else if (tls is not null)
        {
            var setup = new TlsSetup(tls with { Secret = secret });

            // The second one is for nodes without TCP.
            builder.AddHocon($"{RemotingInternals.EnableSsl} = on\nactor-udp.tls.enabled = on", HoconAddMode.Prepend)
                .AddSetup(setup);
            if (tls.HasCertificate)
                AddForTcp(builder, AkkaTls.ToAkka(setup));
        }
    }

    /// <summary>
    /// Ends a node that lacks a protection which its application has asked for. Most such nodes don't get so far.
    /// </summary>
    public static void RequireProtection(ActorSystem system)
    {
        try
        {
            if (NodeWiring.Of(system)?.Local is not { } local)
                RequireOwnProvider((ExtendedActorSystem)system);
            else if (DependencyResolver.For(system).Resolver.GetService<IConfiguration>() is { } configuration)
                RefuseIgnored(configuration, local.Tls?.Node.Settings, local.Tls?.Node.Options ?? new());
        }
        catch (ConfigurationException)
        {
            _ = system.Terminate();
            throw;
        }
    }

    /// <summary>Refuses a protection in a section of the application that it hasn't passed to <c>WithActorUdp</c>.</summary>
    /// <param name="configuration">The application's configuration.</param>
    /// <param name="settings">The node's settings; null if it has no TLS.</param>
    /// <param name="options">What code provides.</param>
    /// <exception cref="ConfigurationException">The node would run without that protection.</exception>
    public static void RefuseIgnored(IConfiguration configuration, UdpSettings? settings, TlsOptions options)
    {
        var hasNames = settings?.TlsPeerNames.Count > 0 || options.PeerNames.Count > 0;
        var sections = configuration.GetChildren().Where(section =>
            section.Key.Equals("Akka", StringComparison.OrdinalIgnoreCase)
                || MisspeltSecrets.NameInSection(section.Key) is not null);
        foreach (var (key, value) in sections.SelectMany(section => section.AsEnumerable()))
        {
            var name = MisspeltSecrets.NameInSection(key.Replace(':', '.'));
            if (value is null || name is null || MisspeltSecrets.Meant(name, value) is not { } meant)
                continue;
            var isMissing = settings is null || (meant == ProtectionKeys.PeerNames && !hasNames);
            if (!isMissing)
                continue;
            throw new ConfigurationException(value.Length == 0
                ? $"{key} {SettingsBinder.EmptyProtection}."
                : $"{key} is set, but this node would run without that protection. Pass the section ActorUdp to WithActorUdp, "
                    + $"with the key {DotNetSpelling.ToPascalCase(meant)}. A running cluster without TLS must begin with "
                    + "Tls:Mode = accept. To run without it, remove the key.");
        }
    }

    // Another provider would ignore our settings of TLS.
    private static void RequireOwnProvider(ExtendedActorSystem system)
    {
        var options = system.Settings.Setup.Get<TlsSetup>() is { HasValue: true } setup ? setup.Value.Options : new();
        var settings = SettingsReader.Read(SettingKeys.SectionOf(system.Settings.Config), []);
        if (system.Provider.DefaultAddress.HasGlobalScope && ModeRules.ModeOf(settings, options) != TlsMode.Auto)
        {
            throw new ConfigurationException(
                "A secret or actor-udp.tls.mode needs ActorUdp's provider. Call WithActorUdp() after WithActorRefProvider().");
        }
        Protection.Decide(settings, options, AkkaPorts.OfOtherProvider(system));
    }

    // Of several such setups, only one applies. AkkaTls warns if that is another one.
    private static void AddForTcp(AkkaConfigurationBuilder builder, DotNettySslSetup own) =>
        builder.AddSetup(own).AddStartup((system, _) =>
        {
            var hasOthers = builder.Setups.OfType<DotNettySslSetup>().Count() > 1;
            if (hasOthers && system.Settings.Setup.Get<DotNettySslSetup>().Value == own)
            {
                TransportLog.Of(system).Warning(
                    "DotNettySslSetup, or Ssl in WithRemoting, has no effect, because TlsOptions provides the certificate.");
            }
        });
}
