using System.Collections.Concurrent;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using ActorUdp.Remote;
using Akka.Actor.Setup;
using Akka.Remote.Transport.DotNetty;
using TlsCertificateSource = Akka.IO.TlsCertificateSource;

namespace ActorUdp.Specs.Remote.Security;

/// <summary>The TLS settings of Akka's TCP transport refuse the same nodes over UDP.</summary>
public sealed class AkkaTlsSpec(Certificates certificates) : IClassFixture<Certificates>
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [InlineData("code", "code", "answered")]
    [InlineData("code checks host", "code misnamed", "refused")]
    [InlineData("code misnamed", "code checks host", "answered")]
    [InlineData("code without mutual", "code", "refused")]
    [InlineData("code", "code without mutual", "answered")]
    [InlineData("code", "code validates", "refused")]
    [InlineData("code validates", "code", "refused")]
    [InlineData("code strict", "code", "refused")]
    [InlineData("code", "code strict", "refused")]
    [InlineData("code", "code strict without mutual", "answered")]
    [InlineData("code pins", "code pins", "answered")]
    [InlineData("code for servers", "code", "answered")]
    [InlineData("code", "code for servers", "answered")]
    [InlineData("code expired", "code expired", "answered")]
    [InlineData("source folder", "source folder", "answered")]
    [InlineData("source for servers", "code", "doesn't start")]
    [InlineData("source callback", "code", "answered")]
    [InlineData("both", "code", "refused")]
    [InlineData("folder", "file", "answered")]
    [InlineData("file strict", "code", "refused")]
    [InlineData("file expired", "file for servers", "answered")]
    [InlineData("file checks host", "file misnamed", "refused")]
    [InlineData("file without mutual", "file", "refused")]
    [InlineData("file with wrong password", "code", "doesn't start")]
    [InlineData("nothing", "code", "doesn't start")]
    [InlineData("PEM file", "code", "doesn't start")]
    [InlineData("folder for servers", "code", "doesn't start")]
    [InlineData("thumbprint", "common name", "answered")]
    [InlineData("misspelt thumbprint", "code", "doesn't start")]
    [InlineData("trusting", "trusting for servers", "answered")]
    [InlineData("trusting for servers", "trusting", "refused")]
    [InlineData("trusting", "foreign", "refused")]
    [InlineData("foreign", "trusting", "refused")]
    [InlineData("trusting", "chained", "refused")]
    [InlineData("code accepts dialed", "code", "answered")]
    [InlineData("code", "code accepts dialed", "refused")]
    [InlineData("code without mutual", "code without mutual", "answered")]
    [InlineData("code without mutual", "trusting for servers without mutual", "answered")]
    [InlineData("file", "file without mutual", "answered")]
    [InlineData("code", "empty", "refused")]
    [InlineData("empty without mutual", "code", "refused")]
    [InlineData("empty without mutual", "code without mutual", "answered")]
    public async Task The_same_nodes_are_refused_as_over_TCP(string dialer, string listener, string outcome)
    {
        var tcp = await Try(Remoting.DotNetty, SettingsOf(dialer), SettingsOf(listener));
        var udp = await Try(Remoting.Udp, SettingsOf(dialer), SettingsOf(listener));
        Assert.Equal((outcome, outcome), (tcp, udp));
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("localhost", "by name", "answered")]
    [InlineData("localhost", "by address", "refused")]
    [InlineData("localhost", "by common name", "answered")]
    [InlineData("127.0.0.1", "by name", "refused")]
    [InlineData("127.0.0.1", "by address", "answered")]
    public async Task Host_names_are_compared_as_over_TCP(string host, string certificate, string outcome)
    {
        var tcp = await Try(Remoting.DotNetty, SettingsOf("code checks host"), SettingsOf(certificate), host);
        var udp = await Try(Remoting.Udp, SettingsOf("code checks host"), SettingsOf(certificate), host);
        Assert.Equal((outcome, outcome), (tcp, udp));
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(Remoting.DotNetty)]
    [InlineData(Remoting.Udp)]
    public async Task Only_the_node_that_was_dialed_may_answer_with_a_certificate_for_servers(Remoting remoting)
    {
        await using var nodes = new Nodes();
        var a = nodes.Start(remoting, "a", SettingsOf("trusting"));
        var b = nodes.Start(remoting, "b", SettingsOf("trusting for servers"));
        var c = nodes.Start(remoting, "c", SettingsOf("trusting for servers"));

        Assert.Equal("answered", await Ask(a, b));
        Assert.Equal("refused", await Ask(c, a));
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(Remoting.DotNetty)]
    [InlineData(Remoting.Udp)]
    public async Task New_connections_use_a_renewed_certificate(Remoting remoting)
    {
        var current = certificates.Good;
        DotNettySslSetup Pin(X509Certificate2 certificate) =>
            new(certificates.Good, false, true, CertificateValidation.PinnedCertificate(certificate.Thumbprint));
        await using var nodes = new Nodes();
        var a = nodes.Start(remoting, "a", ("", Pin(certificates.Good)));
        var b = nodes.Start(remoting, "b", ("", FromSource(TlsCertificateSource.FromCallback(() => current))));
        Assert.Equal("answered", await Ask(a, b));

        current = certificates.Misnamed;
        await Eventually.Holds(
            () => NodeWiring.Of(b)?.Local.Tls?.Certificate.Equals(current) != false,
            () => "b still uses the old certificate.");

        Assert.Equal("answered", await Ask(a, b));
        Assert.Equal("answered", await Ask(nodes.Start(remoting, "c", ("", Pin(certificates.Misnamed))), b));
        Assert.Equal("refused", await Ask(nodes.Start(remoting, "d", ("", Pin(certificates.Good))), b));
    }

    /// <summary>
    /// Akka's TCP transport doesn't send them, so that each node needs those of the others in the store of its operating system.
    /// </summary>
    [Fact]
    public async Task Only_ActorUdp_sends_the_certificates_of_intermediate_authorities()
    {
        Assert.Equal("refused", await Try(Remoting.DotNetty, SettingsOf("trusting"), SettingsOf("file chained")));
        Assert.Equal("answered", await Try(Remoting.Udp, SettingsOf("trusting"), SettingsOf("file chained")));
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(Remoting.DotNetty)]
    [InlineData(Remoting.Udp)]
    public async Task Validators_get_the_same_addresses(Remoting remoting)
    {
        ConcurrentQueue<string> dialed = [], accepted = [];
        DotNettySslSetup Record(ConcurrentQueue<string> peers) => new(certificates.Good, false, true, (_, _, peer, _, _) =>
        {
            peers.Enqueue(peer[..peer.LastIndexOf(':')]);
            return true;
        });

        Assert.Equal("answered", await Try(remoting, ("", Record(dialed)), ("", Record(accepted))));

        Assert.Equal("ssl.tcp://b@127.0.0.1", dialed.First());
        Assert.Equal("[::ffff:127.0.0.1]", Assert.Single(accepted.Distinct()));
    }

    private (string Settings, DotNettySslSetup? Setup) SettingsOf(string name)
    {
        var good = certificates.Good;
        return name switch
        {
            "code" => ("", new(good, true)),
            "code checks host" => ("", new(good, true, true, true)),
            "code misnamed" => ("", new(certificates.Misnamed, true)),
            "code without mutual" => ("", new(good, true, false)),
            "code validates" =>
                ("", new(good, true, true, CertificateValidation.PinnedCertificate(certificates.Misnamed.Thumbprint))),
            "code pins" => ("", new(good, false, true, CertificateValidation.PinnedCertificate(good.Thumbprint))),
            "code strict" => ("", new(good, false)),
            "code strict without mutual" => ("", new(good, false, false)),
            "code for servers" => ("", new(certificates.ForServers, true)),
            "code expired" => ("", new(certificates.Expired, true)),
            "code accepts dialed" =>
                ("", new(good, false, true, (_, _, peer, _, _) => peer.StartsWith("ssl.tcp:", StringComparison.Ordinal))),
            "trusting" => ("", new(good, false, true, Trusts)),
            "trusting for servers" => ("", new(certificates.ForServers, false, true, Trusts)),
            "trusting for servers without mutual" => ("", new(certificates.ForServers, false, false, Trusts)),
            "foreign" => ("", new(certificates.Foreign, true)),
            "chained" => ("", new(certificates.Chained, true)),
            "by name" => ("", new(certificates.ByName, true)),
            "by address" => ("", new(certificates.ByAddress, true)),
            "by common name" => ("", new(certificates.ByCommonName, true)),
            "empty" => ("", new(null!, true)),
            "empty without mutual" => ("", new(null!, true, false)),
            "file chained" => (File("chained.pfx") + "suppress-validation = on", null),
            "source folder" => ("", FromSource(TlsCertificateSource.FromFolder(certificates["good"], null))),
            "source for servers" => ("", FromSource(TlsCertificateSource.FromFolder(certificates["servers"], null))),
            "source callback" => ("", FromSource(TlsCertificateSource.FromCallback(() => good))),
            "both" => (File("good.pfx") + "suppress-validation = on", new(good, true, true, (_, _, _, _, _) => false)),
            "folder" => (File("good") + "suppress-validation = on", null),
            "file" => (File("good.pfx") + "suppress-validation = on", null),
            "file strict" => (File("good.pfx"), null),
            "file expired" => (File("expired.pfx") + "suppress-validation = on", null),
            "file for servers" => (File("servers.pfx") + "suppress-validation = on", null),
            "file misnamed" => (File("misnamed.pfx") + "suppress-validation = on", null),
            "file checks host" => (File("good.pfx") + "suppress-validation = on, validate-certificate-hostname = on", null),
            "file without mutual" => (File("good.pfx") + "suppress-validation = on, require-mutual-authentication = off", null),
            "file with wrong password" => ($"certificate {{ path = \"{certificates["good.pfx"]}\", password = wrong }}", null),
            "nothing" => ("", null),
            "PEM file" => (File("good/tls.crt"), null),
            "folder for servers" => (File("servers") + "suppress-validation = on", null),
            "thumbprint" => (
                $"certificate {{ use-thumprint-over-file = on, thumbprint = {certificates.Stored.Thumbprint}, "
                    + "store-name = My }\nsuppress-validation = on",
                null),
            "misspelt thumbprint" => (
                $"certificate {{ use-thumprint-over-file = on, thumpbrint = {certificates.Stored.Thumbprint}, "
                    + "store-name = My }\nsuppress-validation = on",
                null),
            "common name" => (
                $"certificate.common-name = {certificates.Stored.GetNameInfo(X509NameType.SimpleName, false)}\n"
                    + "suppress-validation = on",
                null),
            _ => throw new ArgumentException(name),
        };
    }

    private bool Trusts(
        X509Certificate2? certificate, X509Chain? chain, string peer, SslPolicyErrors errors, ILoggingAdapter log) =>
        certificates.Trusts(certificate, chain);

    private static DotNettySslSetup FromSource(TlsCertificateSource source) =>
        DotNettySslSetup.FromSource(source, true, true, false, null);

    private string File(string name) =>
        $"certificate {{ path = \"{certificates[name].Replace('\\', '/')}\", password = {Certificates.Password} }}\n";

    private static async Task<string> Try(
        Remoting remoting, (string, DotNettySslSetup?) dialer, (string, DotNettySslSetup?) listener, string host = "127.0.0.1")
    {
        await using var nodes = new Nodes();
        ActorSystem to, from;
        try
        {
            from = nodes.Start(remoting, "a", dialer);
            to = nodes.Start(remoting, "b", listener, host);
        }
        catch (Exception)
        {
            return "doesn't start";
        }
        return await Ask(from, to);
    }

    /// <summary>Sends messages to a node until it answers, or one of both logs that it refuses the other.</summary>
    private static async Task<string> Ask(ActorSystem from, ActorSystem to)
    {
        var outcome = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        IActorRef[] observers =
            [.. new[] { from, to }.Select(system => system.ActorOf(Props.Create(() => new Observer(outcome))))];
        from.EventStream.Subscribe(observers[0], typeof(LogEvent));
        to.EventStream.Subscribe(observers[1], typeof(LogEvent));
        if (NodeWiring.Of(from) is null)
        {
            // Akka ends a node that refuses another one, maybe before the observer gets the log.
            _ = from.WhenTerminated.ContinueWith(_ => outcome.TrySetResult("refused"), TaskScheduler.Default);
        }
        var address = ((ExtendedActorSystem)to).Provider.DefaultAddress;
        await Eventually.Holds(
            () =>
            {
                from.ActorSelection(new RootActorPath(address) / "user").Tell(new Identify(0), observers[0]);
                return outcome.Task.IsCompleted;
            },
            () => $"{from} has got no answer from {address}, and nobody refuses it.");
        return await outcome.Task;
    }

    /// <summary>Nodes that terminate together.</summary>
    private sealed class Nodes : IAsyncDisposable
    {
        private readonly List<ActorSystem> _systems = [];

        public ActorSystem Start(
            Remoting remoting, string name, (string Ssl, DotNettySslSetup? Setup) tls, string host = "127.0.0.1")
        {
            var config = ConfigurationFactory.ParseString($$"""
                akka.loggers = []
                akka.remote.startup-timeout = 60 s
                akka.remote.dot-netty.tcp { public-hostname = "{{host}}", enable-ssl = on, ssl { {{tls.Ssl}} } }
                actor-udp.tls.refresh-interval = 100 ms
                """).WithFallback(RemoteNode.Configuration(remoting, 0, isClustered: false));
            var all = ActorSystemSetup.Create(BootstrapSetup.Create().WithConfig(config));
            var system = ActorSystem.Create(name, tls.Setup is null ? all : all.And(tls.Setup));
            _systems.Add(system);
            return system;
        }

        public async ValueTask DisposeAsync() =>
            await Task.WhenAll(_systems.Select(system => system.Terminate())).WaitAsync(_timeout);
    }

    private sealed class Observer : ReceiveActor
    {
        public Observer(TaskCompletionSource<string> outcome)
        {
            // Dead letters answer that there is no such actor.
            Receive<ActorIdentity>(identity => identity.Subject is not null && outcome.TrySetResult("answered"));
            Receive<LogEvent>(line => IsRefusal($"{line.Message}") && outcome.TrySetResult("refused"));
        }

        // A handshake may take too long on a busy machine.
        private static bool IsRefusal(string line) =>
            line.Contains("TLS handshake", StringComparison.Ordinal)
            && !line.Contains("didn't complete", StringComparison.Ordinal);
    }
}
