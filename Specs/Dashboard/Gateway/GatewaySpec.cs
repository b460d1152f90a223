using System.Net;
using ActorUdp.Hosting;
using ActorUdp.Sockets;
using ActorUdp.TestKit;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace ActorUdp.Specs.Dashboard.Gateway;

/// <summary>Programs that can only use HTTP exchange messages with a node.</summary>
public sealed class GatewaySpec
{
    private static readonly TimeSpan _timeLimit = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task Client_and_server_exchange_messages_over_the_connection_of_the_client()
    {
        const int Rounds = 10;
        await using var node = await GatewayNode.Start();
        var client = node.StartClient();
        var last = new TaskCompletionSource<PeerAddress>(TaskCreationOptions.RunContinuationsAsynchronously);

        // Each end sends to the other by the address in the last message.
        Count(node.Udp);
        Count(client);
        Send(client, node.Address, 1);

        Assert.Equal(node.Address, await last.Task.WaitAsync(_timeLimit));
        Assert.All([node.Udp, client], udp => Assert.True(Assert.Single(udp.Peers()).UsesTcp));
        Assert.All(
            [node.Udp, client],
            udp => Assert.True(Assert.Single(udp.Core.Inbound).Path.Socket is TcpDatagramSocket { IsWebSocket: true }));

        void Count(UdpTransport udp) => udp.Register("count", (in ReceivedPayload message) =>
        {
            if (message.Payload[0] == Rounds)
                last.TrySetResult(message.Peer);
            else
                Send(udp, message.Peer, message.Payload[0] + 1);
        });

        static void Send(UdpTransport udp, PeerAddress to, int number) =>
            udp.Open(to, ChannelKind.Ordinary, "count").TrySend([(byte)number]);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task HTTPS_and_the_TLS_of_the_nodes_work_together()
    {
        using var authority = new CertificateAuthority("authority");
        using var folder = new TempFolder();
        using var certificate = authority.Issue("node", ["127.0.0.1"]);
        File.WriteAllText(folder["tls.crt"], CertificateAuthority.ExportPem(certificate));
        File.WriteAllText(folder["tls.key"], CertificateAuthority.ExportKeyPem(certificate));
        File.WriteAllText(folder["ca.crt"], CertificateAuthority.ExportPem(authority.Certificate));
        var settings = $$"""tls { enabled = on, certificate.path = "{{folder.Path}}", trusted-ca = "{{folder["ca.crt"]}}" }""";
        await using var node = await GatewayNode.Start(settings, certificate);
        node.Udp.RegisterEcho();
        var client = node.StartClient(
            settings,
            options => options.RemoteCertificateValidationCallback = (_, offered, _, _) =>
                offered?.GetCertHashString() == certificate.GetCertHashString());

        // The node refuses connections without TLS.
        Assert.Equal("question", await client.Ask(node.Address, "echo", "question"));
    }

    [Fact]
    public async Task A_proxy_between_them_may_need_a_password()
    {
        await using var node = await GatewayNode.Start();
        node.Udp.RegisterEcho();
        using var proxy = new ConnectProxy();
        var client = node.StartClient(
            configure: options =>
                options.Proxy = new WebProxy(proxy.Url) { Credentials = new NetworkCredential("user", "password") });

        Assert.Equal("question", await client.Ask(node.Address, "echo", "question"));

        Assert.Equal($"127.0.0.1:{node.Url.Port}", proxy.Target);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_actor_system_of_Akka_Hosting_is_found()
    {
        var builder = WebNode.NewServer();
        builder.Services.AddAkka("shop", akka => akka.WithRemoting("127.0.0.1", Ports.Reserve()).WithActorUdp()
            .AddHocon("akka { loglevel = OFF, stdout-loglevel = OFF }", HoconAddMode.Append));
        await using var server = builder.Build();
        server.MapActorUdpGateway("/cluster");
        await server.StartAsync();
        UdpTransport.Get(server.Services.GetRequiredService<ActorSystem>()).RegisterEcho();
        await using var other = await GatewayNode.Start();

        var answer = await other.StartClient()
            .Ask(PeerAddress.Parse($"ws://127.0.0.1:{new Uri(server.Urls.Single()).Port}/cluster"), "echo", "question");

        Assert.Equal("question", answer);
    }

    [Fact]
    public async Task The_dashboard_shows_the_path()
    {
        await using GatewayNode node = await GatewayNode.Start(
            configure: node => node.Server.MapActorUdp("/actor-udp", node.Udp.Core.Services.System));
        await node.StartClient().ConnectAsync(node.Address);
        using var client = new HttpClient { BaseAddress = node.Url };

        using var page = new StatusReader(await client.GetAsync("actor-udp/status", HttpCompletionOption.ResponseHeadersRead));

        var status = await page.Until("peers", status => status["peers"]!.AsArray().Count == 1);
        Assert.Equal("WebSocket", (string?)status["peers"]![0]![4]);
    }

    [Fact]
    public async Task Messages_arrive_before_the_application_ends()
    {
        await using var node = await GatewayNode.Start("shutdown-flush-timeout = 5 s");
        var client = node.StartClient();
        const int Count = 1_000;
        var received = 0;
        client.Register("news", (in ReceivedPayload _) => Interlocked.Increment(ref received));
        var subscribed = new TaskCompletionSource<PeerChannel>(TaskCreationOptions.RunContinuationsAsynchronously);
        node.Udp.Register("subscribe", (in ReceivedPayload message) => subscribed.TrySetResult(message.ReplyTo!));
        client.Open(node.Address, ChannelKind.Ordinary, "subscribe", replyTo: "news").TrySend("");
        var news = await subscribed.Task.WaitAsync(_timeLimit);
        for (var i = 0; i < Count; i++)
            Assert.Equal(SendResult.Accepted, news.TrySend(new byte[1_000]));

        // Without an end of the connections, the server would wait for 30 s, and then abort them.
        await node.Server.StopAsync().WaitAsync(TimeSpan.FromSeconds(20));

        Assert.Equal(Count, received);
    }
}
