using ActorUdp.Dashboard;
using ActorUdp.Hosting;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace ActorUdp.Compatibility;

/// <summary>
/// A web application with the page about peers and the health check, as docs/guide/monitoring.md describes them.
/// </summary>
internal static class Dashboard
{
    public static async Task ShowAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddHealthChecks();
        builder.Services.AddAkka("shop", akka => akka.WithRemoting("127.0.0.1", 0).WithActorUdp());
        await using var application = builder.Build();
        application.MapActorUdp("/actor-udp");
        application.MapHealthChecks("/health");
        await application.StartAsync();
        using var client = new HttpClient { BaseAddress = new Uri(application.Urls.Single()) };
        var page = await client.GetStringAsync("/actor-udp/").Arrives("the page about peers");
        Expect.That(page.Contains("ActorUdp", StringComparison.Ordinal), $"the page about peers is '{page}'");
        var health = await client.GetStringAsync("/health").Arrives("the answer of the health check");
        Expect.That(health == "Healthy", $"the health check says '{health}'");
        await application.StopAsync();
    }
}
