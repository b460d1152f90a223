using System.Net;
using System.Net.WebSockets;
using System.Security.Cryptography.X509Certificates;
using Akka.Configuration;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace ActorUdp.Specs.Dashboard.Gateway;

/// <summary>A node behind a gateway, and clients of it. Disposing stops them all.</summary>
internal sealed class GatewayNode : IAsyncDisposable
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    private readonly List<ActorSystem> _systems = [];
    private readonly List<TcpRelay> _relays = [];

    private GatewayNode(string settings, X509Certificate2? certificate, Action<IServiceCollection>? services)
    {
        Udp = NewTransport("server", settings);
        var builder = WebNode.NewServer();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0, endpoint =>
        {
            if (certificate is not null)
                endpoint.UseHttps(certificate);
        }));
        services?.Invoke(builder.Services);
        Server = builder.Build();
    }

    public WebApplication Server { get; }

    /// <summary>The transport of the node.</summary>
    public UdpTransport Udp { get; }

    /// <summary>The address of the web server.</summary>
    public Uri Url => new(Server.Urls.Single());

    /// <summary>The address of the gateway.</summary>
    public PeerAddress Address => AddressAt(Url.Port);

    /// <param name="settings">Settings of section <c>actor-udp</c>.</param>
    /// <param name="certificate">The certificate for HTTPS; null: HTTP.</param>
    /// <param name="configure">Adds to the web application.</param>
    /// <param name="services">Adds to the services of the web application.</param>
    public static async Task<GatewayNode> Start(
        string settings = "", X509Certificate2? certificate = null,
        Action<GatewayNode>? configure = null, Action<IServiceCollection>? services = null)
    {
        var node = new GatewayNode(settings, certificate, services);
        configure?.Invoke(node);
        node.Server.MapActorUdpGateway("/cluster", node.Udp.Core.Services.System);
        await node.Server.StartAsync();
        return node;
    }

    /// <summary>The gateway at another port, for example that of a relay.</summary>
    public PeerAddress AddressAt(int port) =>
        PeerAddress.Parse($"{(Url.Scheme == "https" ? "wss" : "ws")}://127.0.0.1:{port}/cluster");

    /// <summary>Starts a client that can't be reached.</summary>
    /// <param name="settings">Settings of section <c>actor-udp</c>.</param>
    /// <param name="configure">Configures its WebSockets.</param>
    public UdpTransport StartClient(string settings = "", Action<ClientWebSocketOptions>? configure = null)
    {
        var client = NewTransport("client", settings);
        client.ConfigureWebSocket = (_, options, _) =>
        {
            configure?.Invoke(options);
            return default;
        };
        return client;
    }

    /// <summary>Starts a relay in front of the web server.</summary>
    public TcpRelay StartRelay()
    {
        var relay = new TcpRelay(Url.Port);
        _relays.Add(relay);
        return relay;
    }

    public async ValueTask DisposeAsync()
    {
        // The clients close their connections to the node.
        await Task.WhenAll(_systems.Skip(1).Select(system => system.Terminate())).WaitAsync(_timeout);
        _relays.ForEach(relay => relay.Dispose());
        await Server.DisposeAsync();
        await Udp.Core.Services.System.Terminate().WaitAsync(_timeout);
    }

    private UdpTransport NewTransport(string name, string settings)
    {
        // The server ends after its clients. By default, its shutdown would wait for their answers.
        var system = ActorSystem.Create("spec", ConfigurationFactory.ParseString($$"""
            akka { loglevel = INFO, loggers = [], stdout-loglevel = OFF }
            actor-udp { port = 0, node-name = "{{name}}", shutdown-flush-timeout = 200 ms }
            actor-udp { {{settings}} }
            """));
        _systems.Add(system);
        return UdpTransport.Get(system);
    }
}
