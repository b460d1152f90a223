using System.Security.Cryptography.X509Certificates;
using ActorUdp.Endpoints;
using ActorUdp.Security;
using ActorUdp.TestKit;
using Akka.Serialization;

namespace ActorUdp.Specs.Hosting;

/// <summary>A cluster whose certificates are read from folders, as Kubernetes mounts them.</summary>
public sealed class TlsClusterSpec : IDisposable
{
    private const int MessagesUnderWay = 100;

    private static readonly string[] _hosts = ["shop.example", "127.0.0.1"];
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    private readonly TempFolder _folder = new();
    private readonly CertificateAuthority _old = new("old authority");
    private readonly CertificateAuthority _new = new("new authority");

    public void Dispose()
    {
        _old.Dispose();
        _new.Dispose();
        _folder.Dispose();
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task All_certificates_are_replaced_under_load_without_losing_a_message()
    {
        foreach (var name in (string[])["a", "b", "c"])
            Write(name, _old.Issue(name, _hosts), _old);
        await using HostedNode a = await Start("a"), b = await Start("b", a), c = await Start("c", a);
        HostedNode[] nodes = [a, b, c];
        await Task.WhenAll(nodes.Select(node => node.HasMembers(3)));
        using var stop = new CancellationTokenSource();
        Task<long>[] loads = [.. nodes.Select((node, i) => Load(node, nodes[(i + 1) % 3], stop.Token))];

        await Replace(nodes, _old, trusted: [_new, _old]);
        await Replace(nodes, _new, trusted: [_new, _old]);
        await Replace(nodes, _new, trusted: [_new]);
        await stop.CancelAsync();

        var answered = await Task.WhenAll(loads).WaitAsync(_timeout);
        Assert.All(answered, count => Assert.True(count > MessagesUnderWay));
        Assert.All(nodes, node =>
            Assert.All(UdpTransport.Get(node.System).Core.Inbound, link => Assert.True(link.Connection.Peer.IsEncrypted)));

        // New connections use the new certificates.
        Write("d", _new.Issue("d", _hosts), _new);
        await using var d = await Start("d", a);
        await Task.WhenAll(nodes.Append(d).Select(node => node.HasMembers(4)));
        Write("e", _old.Issue("e", _hosts), _new);
        await using var e = await Start("e");
        await IsRefused(
            e,
            d,
            "it was issued by CN=old authority, but this node trusts only the authorities CN=new authority",
            "no trusted authority has issued the certificate");
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_node_survives_the_wrong_certificate_of_another_one_that_has_restarted()
    {
        using var another = new CertificateAuthority("another authority");
        Write("a", _old.Issue("a", _hosts), _old);
        Write("b", _old.Issue("b", _hosts), _old);
        Write("x", another.Issue("x", _hosts), another);
        await using var a = await Start("a");
        Address address;
        await using (var b = await Start("b"))
        {
            address = b.Address;
            await a.Reach(b);
        }
        await using var x = await Start("x", port: address.Port!.Value);
        await Eventually.Holds(
            () =>
            {
                a.System.ActorSelection(new RootActorPath(address) / "user" / "nobody").Tell("hello");
                return UdpTransport.Get(a.System).Counters.Of(SecureExchangeProblem.Untrusted) >= 4;
            },
            () => "a has not dialed x often enough.");

        Assert.False(a.System.WhenTerminated.IsCompleted);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_node_of_another_authority_is_refused()
    {
        using var another = new CertificateAuthority("another authority");
        await IsRefused(
            another.Issue("x", _hosts),
            "it was issued by CN=another authority",
            "no trusted authority has issued the certificate");
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_node_with_another_name_is_refused() => await IsRefused(
        _old.Issue("x", ["127.0.0.1"]),
        "it is for x, 127.0.0.1, but actor-udp.tls.peer-names here allows only shop.example",
        "the certificate has none of the required names");

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_node_with_an_expired_certificate_is_refused() => await IsRefused(
        _old.Issue("x", _hosts, notAfter: DateTimeOffset.UtcNow.AddMinutes(-1)), "it expired on", "the certificate has expired");

    [Fact]
    public async Task A_node_without_a_certificate_is_refused() => await IsRefused(
        null, "has dialed without TLS, which this node requires", "this node requires TLS");

    /// <summary>Replaces the files of all nodes, and waits until they use them.</summary>
    private async Task Replace(HostedNode[] nodes, CertificateAuthority issuer, CertificateAuthority[] trusted)
    {
        foreach ((var i, var node) in nodes.Index())
        {
            var name = $"{(char)('a' + i)}";
            var certificate = issuer.Issue(name, _hosts);
            Write(name, certificate, trusted);
            var tls = UdpTransport.Get(node.System).Core.Services.Tls!;
            await Eventually.Holds(
                () => tls.Certificate.Thumbprint == certificate.Thumbprint
                    && tls.Rules.ChainPolicy().CustomTrustStore.Count == trusted.Length,
                () => $"{name} still uses {tls.Certificate}");
        }
    }

    /// <summary>Exchanges numbers until it is cancelled. Fails if a number is missing or repeated.</summary>
    /// <returns>How many numbers came back.</returns>
    private static Task<long> Load(HostedNode from, HostedNode to, CancellationToken stop)
    {
        var name = $"echo-{from.Address.Port}";
        to.System.ActorOf(Props.Create<Echo>(), name);
        var echo = ((ExtendedActorSystem)from.System).Provider.ResolveActorRef($"{to.Address}/user/{name}");
        var done = new TaskCompletionSource<long>(TaskCreationOptions.RunContinuationsAsynchronously);
        from.System.ActorOf(Props.Create<Counter>(echo, done, stop));
        return done.Task;
    }

    private async Task IsRefused(X509Certificate2? certificate, string reason, string reasonThere)
    {
        Write("a", _old.Issue("a", _hosts), _old);
        await using var a = await Start("a");
        if (certificate is not null)
            Write("x", certificate, _old);
        await using var x = certificate is null
            ? await HostedNode.Start(akka =>
                akka.WithRemoting("127.0.0.1", Ports.Reserve()).WithActorUdp().AddHocon(Warnings.Settings, HoconAddMode.Prepend))
            : certificate.NotAfter < DateTime.Now ? await StartLate("x")
            : await Start("x");
        await IsRefused(x, a, reason, reasonThere);
    }

    /// <summary>Waits until a node has refused another one, and both have logged why.</summary>
    private static async Task IsRefused(HostedNode from, HostedNode to, string reason, string reasonThere)
    {
        Warnings here = new(to.System), there = new(from.System);
        var address = from.Address.WithHost(to.Address.Host).WithPort(to.Address.Port);
        var reached = from.System.ActorSelection(new RootActorPath(address) / "user").ResolveOne(_timeout);

        await here.Contain("TLS has failed for a connection from", reason);
        await there.Contain(reasonThere);
        Assert.False(reached.IsCompleted);

        // Over TCP, Akka would end the node that dials.
        Assert.False(from.System.WhenTerminated.IsCompleted || to.System.WhenTerminated.IsCompleted);
    }

    /// <summary>Starts a node that joins the cluster of another one, or begins a new cluster.</summary>
    private async Task<HostedNode> Start(string name, HostedNode? seed = null, int? port = null)
    {
        var node = await HostedNode.Start(
            akka => Configure(akka, name).WithRemoting("127.0.0.1", port ?? Ports.Reserve()).WithClustering());
        Akka.Cluster.Cluster.Get(node.System).Join((seed ?? node).Address);
        return node;
    }

    /// <summary>
    /// Starts a node whose clock is late: otherwise, it wouldn't start with an expired certificate. Akka's TCP transport always
    /// uses the right time.
    /// </summary>
    private Task<HostedNode> StartLate(string name)
    {
        var isAttached = false;
        return HostedNode.Start(akka => Configure(akka, name)
            .AddSetup(SerializationSetup.Create(system =>
            {
                // Akka calls it again when its settings change.
                if (!isAttached)
                {
                    isAttached = true;
                    UdpTransport.UseEnvironment(system, TransportEnvironment.System with { Time = new LateClock() });
                }
                return [];
            }))
            .AddHocon(
                """
                akka.remote {
                  enabled-transports = ["akka.remote.actor-udp"]
                  actor-udp {
                    transport-class = "ActorUdp.Remote.UdpAddressTransport, ActorUdp.Remote"
                    hostname = "127.0.0.1", port = 0
                  }
                }
                """,
                HoconAddMode.Prepend));
    }

    private AkkaConfigurationBuilder Configure(AkkaConfigurationBuilder akka, string name) => akka
        .WithActorUdp(options =>
        {
            options.Tls = TlsOptions.FromFolder(_folder[name]) with { PeerNames = ["shop.example"] };
            options.Settings = settings => settings with { TlsRefreshInterval = TimeSpan.FromMilliseconds(100) };
        })
        .AddHocon(Warnings.Settings, HoconAddMode.Prepend);

    private void Write(string name, X509Certificate2 certificate, params ReadOnlySpan<CertificateAuthority> trusted)
    {
        Directory.CreateDirectory(_folder[name]);
        File.WriteAllText(
            Path.Combine(_folder[name], "ca.crt"),
            string.Concat(trusted.ToArray().Select(authority => CertificateAuthority.ExportPem(authority.Certificate))));
        File.WriteAllText(Path.Combine(_folder[name], "tls.crt"), CertificateAuthority.ExportPem(certificate));
        File.WriteAllText(Path.Combine(_folder[name], "tls.key"), CertificateAuthority.ExportKeyPem(certificate));
    }

    private sealed class LateClock : TimeProvider
    {
        // Certificates are valid from an hour ago.
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddMinutes(-30);
    }

    private sealed class Echo : ReceiveActor
    {
        public Echo() => ReceiveAny(message => Sender.Tell(message));
    }

    private sealed class Counter : ReceiveActor
    {
        private long _sent;
        private long _received;

        public Counter(IActorRef echo, TaskCompletionSource<long> done, CancellationToken stop)
        {
            Receive<long>(number =>
            {
                if (number != _received++)
                    done.TrySetException(new InvalidOperationException($"{number} came back instead of {_received - 1}"));
                if (!stop.IsCancellationRequested)
                    echo.Tell(_sent++);
                else if (_received == _sent)
                    done.TrySetResult(_received);
            });
            for (var i = 0; i < MessagesUnderWay; i++)
                echo.Tell(_sent++);
        }
    }
}
