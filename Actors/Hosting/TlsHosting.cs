using ActorUdp.Configuration;
using ActorUdp.Remote;
using ActorUdp.Remote.Internals;
using ActorUdp.Remote.Settings;
using ActorUdp.Security;
using Akka.Actor;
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
        builder.AddStartup((system, _) => RequireProtection(system));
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

    /// <summary>Ends a node without TLS whose application has a secret in a section that it hasn't passed on.</summary>
    public static void RefuseIgnoredSecret(ActorSystem system)
    {
        if (NodeWiring.Of(system)?.Local is not { Core.Services.Tls: null } local
            || DependencyResolver.For(system).Resolver.GetService<IConfiguration>() is not { } configuration)
        {
            return;
        }
        var keys = from section in configuration.GetChildren()
                   where MisspeltSecrets.NameInSection(section.Key) is not null
                   from entry in section.AsEnumerable()
                   let name = MisspeltSecrets.NameInSection(entry.Key.Replace(':', '.'))
                   where entry.Value is not null && name is not null && MisspeltSecrets.Meant(name, entry.Value) is not null
                   select entry;
        foreach (var (key, value) in keys)
        {
            if (value is "")
            {
                local.Log.Warning("{Setting} is empty, and this node runs without TLS.", key);
                continue;
            }
            _ = system.Terminate();
            throw new Akka.Configuration.ConfigurationException(
                $"{key} is set, but this node would run without TLS. Pass the section ActorUdp to WithActorUdp, with the key "
                + "Tls:Secret or Tls:SecretFile.");
        }
    }

    // Another provider would ignore a secret or a mode.
    private static void RequireProtection(ActorSystem system)
    {
        if (NodeWiring.Of(system) is not null || !((ExtendedActorSystem)system).Provider.DefaultAddress.HasGlobalScope)
            return;
        var options = system.Settings.Setup.Get<TlsSetup>() is { HasValue: true } setup ? setup.Value.Options : new();
        if (ModeRules.ModeOf(SettingsReader.Read(SettingKeys.SectionOf(system.Settings.Config), []), options) != TlsMode.Auto)
        {
            _ = system.Terminate();
            throw new Akka.Configuration.ConfigurationException(
                "A secret or actor-udp.tls.mode needs ActorUdp's provider. Call WithActorUdp() after WithActorRefProvider().");
        }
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
