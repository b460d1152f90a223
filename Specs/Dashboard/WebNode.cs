using Akka.Configuration;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging;

namespace ActorUdp.Specs.Dashboard;

/// <summary>A node whose web server has the dashboard. Disposing stops both, and all other nodes.</summary>
internal sealed class WebNode : IAsyncDisposable
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    private readonly List<ActorSystem> _others = [];

    private WebNode(WebApplication server, ActorSystem system)
    {
        Server = server;
        System = system;
        Client = new HttpClient(new SocketsHttpHandler { AllowAutoRedirect = false })
        {
            BaseAddress = new Uri(server.Urls.Single()),
            Timeout = _timeout,
        };
    }

    public WebApplication Server { get; }

    public ActorSystem System { get; }

    public UdpTransport Udp => UdpTransport.Get(System);

    public HttpClient Client { get; }

    /// <summary>The address of the page.</summary>
    public string Page => new Uri(Client.BaseAddress!, "actor-udp").ToString();

    /// <param name="pattern">The path of the page.</param>
    /// <param name="time">The clock of the page; null: the system's.</param>
    /// <param name="system">The node; null: one without Akka.Remote.</param>
    public static async Task<WebNode> Start(string pattern = "/actor-udp", TimeProvider? time = null, ActorSystem? system = null)
    {
        system ??= NewSystem("web", "127.0.0.1");
        UdpTransport.Get(system);
        var server = NewServer().Build();
        if (time is null)
            server.MapActorUdp(pattern, system);
        else
            ActorUdpDashboardExtensions.Map(server, pattern, system, time);
        await server.StartAsync();
        return new WebNode(server, system);
    }

    /// <summary>A server on any free port.</summary>
    public static WebApplicationBuilder NewServer()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        return builder;
    }

    /// <summary>Starts another node.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="host">The address that it listens on.</param>
    public UdpTransport StartOther(string name, string host = "127.0.0.1")
    {
        var system = NewSystem(name, host);
        _others.Add(system);
        return UdpTransport.Get(system);
    }

    /// <summary>Opens the stream of a page.</summary>
    public async Task<StatusReader> OpenStatus()
    {
        var response = await Client.GetAsync("actor-udp/status", HttpCompletionOption.ResponseHeadersRead);
        return new StatusReader(response.EnsureSuccessStatusCode());
    }

    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        await Server.DisposeAsync();
        await Task.WhenAll(_others.Append(System).Select(system => system.Terminate())).WaitAsync(_timeout);
    }

    private static ActorSystem NewSystem(string name, string host) =>
        ActorSystem.Create("spec", ConfigurationFactory.ParseString($$"""
            akka { loglevel = OFF, stdout-loglevel = OFF }
            actor-udp { hostname = "{{host}}", port = 0, node-name = "{{name}}" }
            """));
}
