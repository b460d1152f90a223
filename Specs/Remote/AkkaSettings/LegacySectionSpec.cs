using ActorUdp.Remote;
using ActorUdp.Remote.Settings;
using ActorUdp.Specs.Remote.Security;

namespace ActorUdp.Specs.Remote.AkkaSettings;

/// <summary>The section <c>akka.remote.helios.tcp</c> overrides that of DotNetty, so it does the same for ActorUdp.</summary>
public sealed class LegacySectionSpec(Certificates certificates) : SettingsSpec, IClassFixture<Certificates>
{
    // DotNetty's section has an address that no node can use.
    private const string Legacy = $$"""
        {{Tcp}} { hostname = "no address", port = 70000 }
        {{Helios}} {
          transport-class = "Akka.Remote.Transport.Helios.HeliosTcpTransport, Akka.Remote"
          hostname = 127.0.0.1, port = 0, connection-timeout = 77 s, maximum-frame-size = 100 MiB, byte-order = big-endian
        }

        """;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_address_and_the_limits_are_those_that_DotNetty_reads(bool hasSecret)
    {
        var node = Start("a", Remoting.Udp, Legacy + (hasSecret ? Write("a", Old) + "actor-udp.tls.mode = accept" : ""));
        var dotNetty = Start("b", Remoting.DotNetty, Legacy);

        await dotNetty.Reaches(node);

        var remoting = NodeWiring.Of(node.System)!;
        Assert.Equal("127.0.0.1", node.Address.Host);
        Assert.Equal($"127.0.0.1:{node.Address.Port}", $"{remoting.Local.Core.Listener.LocalEndPoint}");
        Assert.Equal(100 << 20, remoting.Local.Services.Settings.MaximumMessageSize);
        Assert.Equal(MonotonicNanos.ToNanos(TimeSpan.FromSeconds(77)), remoting.Local.Timeouts.Answer);
    }

    [Fact]
    public void Its_TLS_applies_to_UDP()
    {
        var node = Start("a", Remoting.Udp, $$"""
            {{Helios}} {
              enable-ssl = on
              ssl.certificate { path = "{{certificates["good.pfx"].Replace('\\', '/')}}", password = {{Certificates.Password}} }
            }
            """);

        Assert.Equal("akka.ssl.tcp", node.Address.Protocol);
        Assert.True(TlsOf(node).Node.DialsTls);
    }

    [Fact]
    public void Other_transports_do_not_read_it()
    {
        var config = TransportSections.Resolve(ConfigurationFactory.ParseString($$"""
            akka.remote.enabled-transports = [own, second]
            own { transport-class = Other, port = 1 }
            second.transport-class = "Akka.Remote.Transport.DotNetty.TcpTransport, Akka.Remote"
            {{Helios}} { port = 2, applied-adapters = [trttl] }
            """));

        Assert.Equal((1, 2), (config.GetInt("own.port"), config.GetInt("second.port")));
        Assert.False(config.HasPath("second.applied-adapters"));
    }

    [Fact]
    public void It_chooses_the_kind_of_address() =>
        Assert.True(
            NodeWiring.Of(Start("a", Remoting.Udp, $"{Helios}.dns-use-ipv6 = on").System)!.Local.Services.Settings.PrefersIPv6);

    [Theory]
    [InlineData("actor-udp.tls.mode = accept")]
    [InlineData("akka.cluster.seed-nodes = [\"akka.tcp://shop@127.0.0.1:1\"]")]
    public void A_problem_with_its_TLS_prevents_the_start(string others) =>
        Assert.Throws<ConfigurationException>(
            () => Start("a", Remoting.Udp, $"{Write("a", Old)}{Helios}.enable-ssl = on\n{others}"));

    [Theory]
    [InlineData($"{Helios}.port = 70000", $"{Helios}.port = 70000: must be an integer")]
    [InlineData($"{Helios} {{ enable-ssl = on, ssl.certificate.path = none }}", $"{Helios}.ssl: certificate.path = \"none\"")]
    [InlineData($"{Helios}.port = 1, {Tcp}.port = 2", $"{Tcp}.port = 2: has no effect, because {Helios}.port overrides it")]
    public void The_check_names_the_key_as_it_is_written(string settings, string message) =>
        Assert.StartsWith(message, $"{Assert.Single(Check(settings))}", StringComparison.Ordinal);
}
