using Akka.Actor;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging;

namespace ActorUdp.Compatibility;

/// <summary>A web application through which peers reach a node, as docs/reference/channels.md describes it.</summary>
internal sealed class Gateway(WebApplication application)
{
    public string Address { get; } = $"{application.Urls.Single().Replace("http:", "ws:", StringComparison.Ordinal)}/cluster";

    public static async Task<Gateway> StartAsync(ActorSystem system)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        var application = builder.Build();
        application.MapActorUdpGateway("/cluster", system);
        await application.StartAsync();
        return new Gateway(application);
    }

    public async Task StopAsync()
    {
        await application.StopAsync();
        await application.DisposeAsync();
    }
}
