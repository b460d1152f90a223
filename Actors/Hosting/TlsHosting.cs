using ActorUdp.Remote;
using ActorUdp.Security;
using Akka.Event;
using Akka.Hosting;
using Akka.Remote.Transport.DotNetty;

namespace ActorUdp.Hosting;

/// <summary>Passes what the options of <c>WithActorUdp</c> say about TLS to the actor system.</summary>
internal static class TlsHosting
{
    public static void Add(AkkaConfigurationBuilder builder, ActorUdpOptions options, SettingsSection settings)
    {
        if ((options.Tls ?? settings.CreateTls()) is { } tls)
        {
            var setup = new TlsSetup(tls);

            // The second one is for nodes without TCP.
            builder.AddHocon($"{RemotingInternals.EnableSsl} = on\nactor-udp.tls.enabled = on", HoconAddMode.Prepend)
                .AddSetup(setup);
            if (tls.HasCertificate)
                AddForTcp(builder, AkkaTls.ToAkka(setup));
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
