using System.Net;
using System.Net.WebSockets;
using ActorUdp.Sockets;
using ActorUdp.TestKit;
using Akka.Event;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.HttpOverrides;

namespace ActorUdp.Specs.Dashboard.Gateway;

/// <summary>Refused connections, and the reasons that both ends report.</summary>
public sealed class RefusalSpec
{
    private static readonly TimeSpan _timeLimit = TimeSpan.FromSeconds(60);

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_error_contains_the_status_of_the_server()
    {
        await using GatewayNode node = await GatewayNode.Start(configure: node => node.Server.Use(next => context =>
        {
            if (context.Request.Headers.Authorization == "Bearer token")
                return next(context);
            context.Response.StatusCode = StatusCodes.Status401Unauthorized;
            return Task.CompletedTask;
        }));
        node.Udp.RegisterEcho();
        UdpTransport stranger = node.StartClient(),
            client = node.StartClient(configure: options => options.SetRequestHeader("Authorization", "Bearer token"));

        Assert.Contains(
            "401 (Unauthorized). A login is required. Set the header Authorization",
            await WhyUnavailable(stranger, node.Address),
            StringComparison.Ordinal);
        Assert.Contains(
            "404 (NotFound). Check the path",
            await WhyUnavailable(client, PeerAddress.Parse($"{node.Address}/other")),
            StringComparison.Ordinal);
        Assert.Equal("question", await client.Ask(node.Address, "echo", "question"));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_error_says_that_the_certificate_is_not_trusted()
    {
        using var authority = new CertificateAuthority("authority");
        using var certificate = authority.Issue("node", ["127.0.0.1"]);
        await using var node = await GatewayNode.Start(certificate: certificate);

        Assert.Contains(
            "certificate is invalid", await WhyUnavailable(node.StartClient(), node.Address), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_error_says_that_the_proxy_refuses_without_the_password_for_it()
    {
        await using var node = await GatewayNode.Start();
        using var proxy = new ConnectProxy { Refuses = true };
        var client = node.StartClient(configure: options =>
            options.Proxy = new WebProxy(new UriBuilder(proxy.Url) { UserName = "ada", Password = "secret" }.Uri));
        var problem = await WhyUnavailable(client, node.Address);

        Assert.EndsWith("failed with status code '407'.", problem, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", problem, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_error_says_that_its_own_code_failed()
    {
        await using var node = await GatewayNode.Start();
        var client = node.StartClient(configure: _ => throw new InvalidOperationException("there is no token"));

        Assert.Contains("there is no token", await WhyUnavailable(client, node.Address), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_error_says_that_the_server_is_no_gateway()
    {
        await using GatewayNode node = await GatewayNode.Start(
            configure: node => node.Server.UseWebSockets().Use(next => async context =>
            {
                using var socket = await context.WebSockets.AcceptWebSocketAsync();
                await socket.ReceiveAsync(new byte[1], context.RequestAborted);
            }));

        Assert.Contains(
            "another program accepts WebSockets there",
            await WhyUnavailable(node.StartClient(), node.Address),
            StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_log_has_the_reason_once()
    {
        await using var node = await GatewayNode.Start();
        var attempts = 0;
        var client = node.StartClient(configure: _ => Interlocked.Increment(ref attempts));
        var log = new List<string>();
        client.Core.Services.System.EventStream.Subscribe(
            client.Core.Services.System.ActorOf(Props.Create(() => new Recorder(log))), typeof(Warning));

        client.Open(PeerAddress.Parse($"{node.Address}/other"), ChannelKind.Ordinary, "nobody").TrySend("");

        await Eventually.Holds(() => Volatile.Read(ref attempts) >= 3, () => $"There were {attempts} attempts.");
        lock (log)
            Assert.Contains("404", Assert.Single(log), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(
        "",
        null,
        HttpStatusCode.UpgradeRequired,
        "This address is for programs that use ActorUdp. They open a WebSocket to ws://")]
    [InlineData("other", null, HttpStatusCode.BadRequest, "The WebSocket must have the subprotocol actor-udp.")]
    [InlineData("actor-udp", "https://page.example", HttpStatusCode.Forbidden, "Web pages can't use this address.")]
    public async Task Other_programs_are_refused(string protocol, string? page, HttpStatusCode status, string text)
    {
        await using var node = await GatewayNode.Start();
        using var client = new HttpClient();
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(node.Url, "cluster"));
        if (protocol.Length > 0)
        {
            request.Headers.Add("Connection", "Upgrade");
            request.Headers.Add("Upgrade", "websocket");
            request.Headers.Add("Sec-WebSocket-Version", "13");
            request.Headers.Add("Sec-WebSocket-Key", "AAAAAAAAAAAAAAAAAAAAAA==");
            request.Headers.Add("Sec-WebSocket-Protocol", protocol);
        }
        if (page is not null)
            request.Headers.Add("Origin", page);
        var response = await client.SendAsync(request);

        Assert.Equal(status, response.StatusCode);
        Assert.Contains(text, await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task One_host_can_open_a_limited_number_of_connections()
    {
        await using var node = await GatewayNode.Start("maximum-inbound-connections-per-host = 1");
        using var first = await Connect(node);

        var refused = await Assert.ThrowsAsync<WebSocketException>(() => Connect(node));
        Assert.Contains("429", refused.Message, StringComparison.Ordinal);

        first.Abort();
        var host = HostCounts.HostOf(new IPEndPoint(IPAddress.Loopback, 0).Serialize());
        await Eventually.Holds(() => node.Udp.Core.Streams.TryReserve(host), () => "The connection still counts.");
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Behind_a_proxy_each_client_counts_on_its_own()
    {
        Assert.Contains(
            "UseForwardedHeaders(new() { ForwardedHeaders = ForwardedHeaders.XForwardedFor })",
            File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "ActorUdp.Dashboard.xml")), StringComparison.Ordinal);
        await using GatewayNode node = await GatewayNode.Start(
            "maximum-inbound-connections-per-host = 2",
            configure: node => node.Server.UseForwardedHeaders(new() { ForwardedHeaders = ForwardedHeaders.XForwardedFor }));
        node.Udp.RegisterEcho();

        foreach (var host in new[] { "203.0.113.1", "203.0.113.1", "203.0.113.2" })
            Assert.Equal(host, await ClientOf(host).Ask(node.Address, "echo", host));
        Assert.Contains("429", await WhyUnavailable(ClientOf("203.0.113.1"), node.Address), StringComparison.Ordinal);

        UdpTransport ClientOf(string host) =>
            node.StartClient(configure: options => options.SetRequestHeader("X-Forwarded-For", host));
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("")]
    [InlineData("GET / HTTP/1.1\r\n\r\n")]
    public async Task A_connection_without_a_complete_datagram_is_closed(string text)
    {
        await using var node = await GatewayNode.Start("handshake-timeout = 500 ms");
        using var socket = await Connect(node);

        await socket.SendAsync(System.Text.Encoding.ASCII.GetBytes(text), WebSocketMessageType.Binary, true, default);

        var end = await socket.ReceiveAsync(new byte[1], default).WaitAsync(_timeLimit);
        Assert.Equal(WebSocketMessageType.Close, end.MessageType);
    }

    [Fact]
    public async Task Without_an_actor_system_the_error_says_what_to_do()
    {
        await using var server = WebNode.NewServer().Build();

        var error = Assert.Throws<InvalidOperationException>(() => server.MapActorUdpGateway("/cluster"));

        Assert.Contains("AddAkka", error.Message, StringComparison.Ordinal);
    }

    internal static async Task<string> WhyUnavailable(UdpTransport client, PeerAddress address)
    {
        var why = await Assert.ThrowsAsync<PeerUnavailableException>(() => client.ConnectAsync(address).WaitAsync(_timeLimit));
        Assert.Equal(UnavailableReason.Refused, why.Reason);
        return why.Message;
    }

    private static async Task<ClientWebSocket> Connect(GatewayNode node)
    {
        var socket = new ClientWebSocket();
        socket.Options.AddSubProtocol("actor-udp");
        await socket.ConnectAsync(node.Address.WebSocketUri!, default);
        return socket;
    }

    private sealed class Recorder : ReceiveActor
    {
        public Recorder(List<string> log) => Receive<Warning>(warning =>
        {
            lock (log)
                log.Add($"{warning.Message}");
        });
    }
}
