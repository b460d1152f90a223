using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ActorUdp.Remote;

namespace ActorUdp.Specs.Remote.Paths;

/// <summary>Messages take Akka's TCP connection while UDP doesn't work. None is lost, and their order doesn't change.</summary>
public sealed class PathSpec : NodesSpec
{
    private const string UdpOnly = """
        akka.remote {
          enabled-transports = ["akka.remote.actor-udp"]
          actor-udp { transport-class = "ActorUdp.Remote.UdpAddressTransport, ActorUdp.Remote", hostname = "127.0.0.1", port = 0 }
        }
        """;

    // For specs that wait until messages are given up.
    private const string GivesUpSoon = "akka.remote.dot-netty.tcp.connection-timeout = 5 s\n";

    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(true, true)]
    public async Task Messages_change_to_TCP_and_back_while_they_flow(bool closesA, bool closesB)
    {
        Firewall firewallA = new(), firewallB = new();
        RemoteNode a = Start("a", firewall: firewallA), b = Start("b", firewall: firewallB);
        var messages = NumberedMessages.BothWays(a, b);
        await Flow(messages);
        await HavePath(a, b, RemotePath.Udp);

        (firewallA.IsClosed, firewallB.IsClosed) = (closesA, closesB);
        await HavePath(a, b, RemotePath.Tcp);
        Assert.True(UdpTransport.Get(a.System).Peers().Single().UsesTcp);
        await Flow(messages);

        firewallA.IsClosed = firewallB.IsClosed = false;
        await HavePath(a, b, RemotePath.Udp);
        await Task.WhenAll(messages.Select(m => m.Stop()));
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(true, true)]
    public async Task The_first_messages_take_TCP_if_UDP_is_blocked(bool closesA, bool closesB)
    {
        Firewall firewallA = new() { IsClosed = closesA }, firewallB = new() { IsClosed = closesB };
        RemoteNode a = Start("a", firewall: firewallA), b = Start("b", firewall: firewallB);
        var warnings = a.Subscribe(typeof(Warning));

        var messages = NumberedMessages.BothWays(a, b);
        await Flow(messages);
        await HavePath(a, b, RemotePath.Tcp);
        Assert.Contains($"or the node is overloaded. Check that UDP port {b.Address.Port}", (await warnings.ExpectMsgAsync<Warning>(_timeout)).ToString());

        firewallA.IsClosed = firewallB.IsClosed = false;
        await HavePath(a, b, RemotePath.Udp);
        await Task.WhenAll(messages.Select(m => m.Stop()));
        Assert.False(warnings.HasMessages);
    }

    [Fact]
    public async Task A_node_without_its_UDP_port_uses_TCP_until_the_port_is_free()
    {
        using var other = UdpPort.Take(out var port);
        RemoteNode a = Start("a"), b = Start("b", port: port);

        var messages = NumberedMessages.BothWays(a, b);
        await Flow(messages);
        await HavePath(a, b, RemotePath.Tcp);

        other.Close();

        await HavePath(a, b, RemotePath.Udp);
        await Task.WhenAll(messages.Select(m => m.Stop()));
    }

    [Fact]
    public async Task A_node_that_connects_from_another_address_than_that_of_its_name_is_reached_over_UDP()
    {
        // The address that it connects from belongs to a NAT, which drops what arrives.
        var nat = IPAddress.Parse("198.51.100.1");
        var firewall = new Firewall { Nat = nat, Names = _ => Task.FromResult<IPAddress[]>([IPAddress.Loopback]) };
        RemoteNode a = Start("a", firewall: firewall), b = Start("b", "akka.remote.dot-netty.tcp.public-hostname = localhost");
        var probe = a.Probe("probe");
        b.Provider.ResolveActorRef($"{a.Address}/system/probe").Tell("first");
        await probe.ExpectMsgAsync("first", _timeout);

        var messages = NumberedMessages.Start(a, b);

        await a.HasPath(b.Address, RemotePath.Udp);
        await messages.Stop();
        Assert.Equal(IPAddress.Loopback, UdpTransport.Get(a.System).Core.Peers.Single().EndPoint!.Address);
    }

    [Fact]
    public async Task The_warning_about_two_nodes_with_one_address_names_the_settings_of_Akka()
    {
        var a = Start("a");
        var warnings = a.Subscribe(typeof(Warning));
        var first = Start("b");
        RemoteNode[] twins = [first, Start("b", $"akka.remote.dot-netty.tcp.public-port = {first.Address.Port}")];
        foreach (var twin in twins)
            twin.Provider.ResolveActorRef($"{a.Address}/user").Tell("hello");

        var warning = await warnings.FishForMessageAsync<Warning>(
            line => line.ToString().Contains("advertise the same address", StringComparison.Ordinal), _timeout);

        Assert.Contains("Set akka.remote.dot-netty.tcp.public-hostname and", warning.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_that_restarts_is_reached_over_TCP_again()
    {
        var firewall = new Firewall { IsClosed = true };
        RemoteNode a = Start("a", firewall: firewall), old = Start("b");
        await NumberedMessages.Start(a, old).Stop();
        await a.HasPath(old.Address, RemotePath.Tcp);
        var deadLetters = a.Subscribe(typeof(DeadLetter));

        await old.DisposeAsync();
        var restarted = Start("b", port: old.Address.Port!.Value);

        await Task.WhenAll(a.Reaches(restarted), restarted.Reaches(a));
        await Task.WhenAll(NumberedMessages.BothWays(a, restarted).Select(m => m.Stop()));
        await HavePath(a, restarted, RemotePath.Tcp);
        while (deadLetters.HasMessages)
        {
            // The transport's own datagrams aren't the application's messages.
            Assert.IsNotType<byte[]>(deadLetters.ExpectMsg<DeadLetter>().Message);
        }
    }

    [Fact]
    public async Task A_node_that_starts_after_messages_to_it_were_given_up_is_reached_over_UDP_again()
    {
        var firewall = new Firewall { IsClosed = true };
        RemoteNode a = Start("a", GivesUpSoon, firewall: firewall), old = Start("b");
        await old.DisposeAsync();
        var deadLetters = a.Subscribe(typeof(DeadLetter));
        a.Provider.ResolveActorRef($"{old.Address}/user").Tell("a message");
        await deadLetters.FishForMessageAsync(message => message is DeadLetter { Message: "a message" }, _timeout);

        var restarted = Start("b", port: old.Address.Port!.Value);
        await a.Reaches(restarted);
        await a.HasPath(restarted.Address, RemotePath.Tcp);

        firewall.IsClosed = false;
        await a.HasPath(restarted.Address, RemotePath.Udp);
    }

    [Fact]
    public async Task A_node_that_starts_after_messages_to_it_were_given_up_gets_the_reply_to_its_first_question()
    {
        // Over TCP, it takes some time until the reply has a path.
        RemoteNode a = Start("a", GivesUpSoon, firewall: new Firewall { IsClosed = true }), old = Start("b");
        a.Echo("echo");
        await old.DisposeAsync();
        var deadLetters = a.Subscribe(typeof(DeadLetter));
        a.Provider.ResolveActorRef($"{old.Address}/user").Tell("a message");
        await deadLetters.FishForMessageAsync(message => message is DeadLetter { Message: "a message" }, _timeout);

        var restarted = Start("b", port: old.Address.Port!.Value);

        Assert.Equal("hello", await restarted.Provider.ResolveActorRef($"{a.Address}/user/echo").Ask<string>("hello", _timeout / 2));
    }

    [Fact]
    public async Task Large_messages_take_TCP()
    {
        RemoteNode a = Start("a", firewall: new Firewall { IsClosed = true }), b = Start("b");
        b.Echo("echo");
        var echo = await a.Resolve(b, "echo");
        var large = new byte[2 << 20];
        Random.Shared.NextBytes(large);

        var returned = await echo.Ask<byte[]>(large, _timeout);

        Assert.True(large.AsSpan().SequenceEqual(returned));
        await HavePath(a, b, RemotePath.Tcp);
    }

    [Theory]
    [InlineData(true, RemotePath.Udp)]
    [InlineData(false, RemotePath.Tcp)]
    public async Task The_TLS_settings_of_Akka_apply_to_both_paths(bool isUdpOpen, RemotePath path)
    {
        using var tls = new TlsSettings();
        RemoteNode a = Start("a", tls.Text, firewall: isUdpOpen ? null : new Firewall { IsClosed = true }), b = Start("b", tls.Text);

        var messages = NumberedMessages.BothWays(a, b);

        await Task.WhenAll(messages.Select(m => m.Stop()));
        await HavePath(a, b, path);
        Assert.All(UdpTransport.Get(b.System).Core.Inbound, link => Assert.True(link.Connection.Peer.IsEncrypted));
    }

    [Fact]
    public async Task A_TLS_handshake_that_fails_on_the_way_over_TCP_is_reported_with_the_address_of_the_node()
    {
        using var tls = new TlsSettings();
        var a = Start("a", tls.Text, firewall: new Firewall { IsClosed = true });
        var b = Start("b", tls.Text + "\nactor-udp.tls.suppress-validation = off");
        var failures = b.Subscribe(typeof(TlsFailed));

        a.Provider.ResolveActorRef($"{b.Address}/user").Tell(new Identify(0));

        var failed = await failures.FishForMessageAsync(message => message is TlsFailed { IsInbound: true }, _timeout);
        Assert.Equal($"{a.Address.Host}:{a.Address.Port}", ((TlsFailed)failed).Peer.HostAndPort);
    }

    [Fact]
    public async Task Messages_that_a_failed_TLS_handshake_holds_up_are_dropped_with_this_reason()
    {
        using var tls = new TlsSettings();
        RemoteNode a = Start("a", GivesUpSoon + tls.Text), b = Start("b", tls.Text + "\nactor-udp.tls.suppress-validation = off");
        var warnings = a.Subscribe(typeof(Akka.Event.Warning));

        a.Provider.ResolveActorRef($"{b.Address}/user").Tell(new Identify(0));

        List<string> texts = [];
        do
        {
            texts.Add((await warnings.ExpectMsgAsync<Akka.Event.Warning>(_timeout)).Message.ToString()!);
        }
        while (!texts[^1].Contains("isn't delivered", StringComparison.Ordinal));

        Assert.Contains("the TLS handshake with the node has failed", texts[^1], StringComparison.Ordinal);
        Assert.DoesNotContain(texts, text => text.Contains("Check that UDP port", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Akka_does_not_connect_to_a_node_with_a_wrong_certificate()
    {
        // It would end this node.
        using var tls = new TlsSettings();
        var a = Start("a", GivesUpSoon + tls.Text + "\nactor-udp.tls.suppress-validation = off", firewall: new Firewall { IsClosed = true });
        var b = Start("b", tls.Text);
        var warnings = a.Subscribe(typeof(Akka.Event.Warning));
        var associations = b.Subscribe(typeof(AssociationEvent));

        a.Provider.ResolveActorRef($"{b.Address}/user").Tell(new Identify(0));

        await warnings.FishForMessageAsync<Akka.Event.Warning>(w => w.Message.ToString()!.Contains("The TLS handshake over TCP", StringComparison.Ordinal), _timeout);
        await warnings.FishForMessageAsync<Akka.Event.Warning>(w => w.Message.ToString()!.Contains("isn't delivered", StringComparison.Ordinal), _timeout);
        Assert.False(associations.HasMessages);
    }

    [Fact]
    public async Task Nodes_work_without_TCP()
    {
        RemoteNode a = Start("a", UdpOnly), b = Start("b", UdpOnly);

        var messages = NumberedMessages.BothWays(a, b);

        await Task.WhenAll(messages.Select(m => m.Stop()));
        await HavePath(a, b, RemotePath.Udp);
        using var tcp = new TcpListener(IPAddress.Loopback, a.Address.Port!.Value);
        tcp.Start();
    }

    [Fact]
    public async Task Messages_use_a_connection_that_a_channel_has_opened()
    {
        RemoteNode a = Start("a", UdpOnly), b = Start("b", UdpOnly);
        var transport = UdpTransport.Get(a.System);
        await transport.ConnectAsync(UdpTransport.Get(b.System).LocalAddress).WaitAsync(_timeout);

        await NumberedMessages.Start(a, b).Stop();
    }

    [Fact]
    public async Task A_wrong_system_name_does_not_disturb_messages_to_the_right_one()
    {
        RemoteNode a = Start("a"), b = Start("b");
        b.Echo("echo");
        var messages = NumberedMessages.Start(a, b);
        var probe = a.Probe();
        string[] names = ["wrong", "b", "other"];

        for (var i = 0; i < 300; i++)
        {
            var path = $"akka.tcp://{names[i % names.Length]}@127.0.0.1:{b.Address.Port}/user/echo";
            a.Provider.ResolveActorRef(path).Tell(i, probe);
        }
        for (var i = 1; i < 300; i += names.Length)
            await probe.ExpectMsgAsync(i, _timeout);
        await messages.Stop();
        Assert.False(probe.HasMessages);
    }

    private static Task Flow(NumberedMessages[] messages) => Task.WhenAll(messages.Select(m => m.Flow()));

    [Fact]
    public async Task A_node_that_stops_answering_has_no_path_and_is_missing()
    {
        RemoteNode a = Start("a", GivesUpSoon), b = Start("b");
        await a.Reaches(b);
        await a.HasPath(b.Address, RemotePath.Udp);
        RemotePeer peer = UdpRemoting.Of(a.System)!.Peers.Single(peer => peer.Address.Equals(b.Address));
        Assert.False(peer.IsMissing);

        await b.Vanish();

        // Nodes that no message waits for are forgotten.
        a.Provider.ResolveActorRef($"{b.Address}/user").Tell("waits");

        await Eventually.Holds(() => peer.IsMissing, () => $"{peer.Status}");
        Assert.Equal(RemotePath.None, peer.Status.Path);
    }

    private static Task HavePath(RemoteNode a, RemoteNode b, RemotePath path) =>
        Task.WhenAll(a.HasPath(b.Address, path), b.HasPath(a.Address, path));

    // On a busy machine, the first message over TCP needs seconds.
    private RemoteNode Start(string name, string settings = "", int port = 0, Firewall? firewall = null) =>
        Start(name, Remoting.Udp, $"akka.remote.dot-netty.tcp.connection-timeout = 30 s\n{settings}", port, firewall);

    /// <summary>Settings of Akka's TCP transport with a certificate in a file.</summary>
    private sealed class TlsSettings : IDisposable
    {
        private readonly string _file = Path.GetTempFileName();

        public TlsSettings()
        {
            using var key = RSA.Create(2048);
            var request = new CertificateRequest("CN=localhost", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
            var now = DateTimeOffset.UtcNow;
            using var certificate = request.CreateSelfSigned(now.AddDays(-1), now.AddDays(1));
            File.WriteAllBytes(_file, certificate.Export(X509ContentType.Pfx, "secret"));
        }

        public string Text => $$"""
            akka.remote.dot-netty.tcp {
              enable-ssl = true
              ssl { suppress-validation = true, certificate { path = "{{_file.Replace('\\', '/')}}", password = "secret" } }
            }
            """;

        public void Dispose() => File.Delete(_file);
    }
}
