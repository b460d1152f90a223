namespace ActorUdp.Specs.TestKit;

/// <summary>DotNetty's TLS isn't simulated.</summary>
public sealed class AkkasTlsSpec
{
    [Fact]
    public void An_application_with_it_runs_without_its_certificate()
    {
        const string Settings = """
            akka.actor.provider = remote
            akka.remote.dot-netty.tcp { enable-ssl = on, ssl.certificate.path = "/etc/shop/tls" }
            actor-udp.tls.trusted-ca = "/etc/shop/tls/ca.crt"
            """;
        using var network = new SimulatedNetwork();

        var node = network.CreateNode("shop", Settings);

        Assert.Null(node.Udp.Core.Services.Tls);
    }
}
