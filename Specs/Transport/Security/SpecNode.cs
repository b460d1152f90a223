using System.Security.Cryptography.X509Certificates;
using ActorUdp.Configuration;
using ActorUdp.Security;

namespace ActorUdp.Specs.Transport.Security;

/// <summary>Creates the TLS part of a node whose certificates are in memory.</summary>
internal static class SpecNode
{
    public static TransportTls Create(
        X509Certificate2 certificate,
        X509Certificate2 trusted,
        UdpSettings? settings = null,
        TlsValidator? validator = null,
        TimeProvider? time = null)
    {
        var options = new TlsOptions { Certificate = () => certificate, TrustedAuthorities = [trusted], Validator = validator };
        settings = (settings ?? new UdpSettings()) with { TlsEnabled = true };
        return TransportTls.Create(settings, options, NoLogger.Instance, time ?? TimeProvider.System)!;
    }
}

/// <summary>The dates of certificates, some years from now.</summary>
internal sealed class LaterTime(TimeSpan later) : TimeProvider
{
    public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + later;
}
