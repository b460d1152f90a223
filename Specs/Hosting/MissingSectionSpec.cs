using ActorUdp.Security;
using ActorUdp.TestKit;
using Microsoft.Extensions.Configuration;

namespace ActorUdp.Specs.Hosting;

/// <summary>Programs that take section <c>actor-udp</c> from appsettings.json, which may not have it.</summary>
public sealed class MissingSectionSpec
{
    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(HoconAddMode.Prepend, false)]
    [InlineData(HoconAddMode.Append, false)]
    [InlineData(HoconAddMode.Prepend, true)]
    [InlineData(HoconAddMode.Append, true)]
    public async Task A_missing_section_changes_nothing(HoconAddMode mode, bool hasTls)
    {
        using var authority = new CertificateAuthority("shop");
        using var certificate = authority.Issue("node", ["localhost", "127.0.0.1"]);
        IConfiguration settings = new ConfigurationBuilder().AddInMemoryCollection().Build();
        Task<HostedNode> Start() => HostedNode.Start(akka => akka
            .WithRemoting("127.0.0.1", Ports.Reserve())
            .WithActorUdp(options =>
            {
                options.Settings = defaults => defaults with { NodeName = "till" };
                options.Tls = hasTls
                    ? new TlsOptions { Certificate = () => certificate, TrustedAuthorities = [authority.Certificate] }
                    : null;
            })
            .AddHocon(settings.GetSection("actor-udp"), mode));

        await using HostedNode a = await Start(), b = await Start();

        await a.Reach(b);
        Assert.Equal(
            ("till", hasTls), (UdpTransport.Get(a.System).Settings.NodeName, UdpTransport.Get(a.System).Settings.TlsEnabled));
        await a.HasPath(b, RemotePath.Udp);
    }
}
