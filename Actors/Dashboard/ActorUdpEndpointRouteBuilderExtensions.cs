using ActorUdp;
using ActorUdp.Dashboard;
using Akka.Actor;
using Akka.Event;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

// ASP.NET Core's own methods Map… are in this namespace, which web applications import by default.
namespace Microsoft.AspNetCore.Builder;

/// <summary>The dashboard for ASP.NET Core.</summary>
public static class ActorUdpEndpointRouteBuilderExtensions
{
    /// <summary>
    /// Maps a web page about the nodes that this one is connected to: state, round-trip time, loss, throughput and recent events.
    /// The page changes nothing. It shows addresses and names of nodes, so restrict who may see it: with
    /// <c>RequireAuthorization()</c> if the application signs users in, and otherwise with
    /// <see cref="MapActorUdpOnPort"/> (docs/guide/monitoring.md).
    /// </summary>
    /// <remarks>
    /// It has a type parameter, so that a call isn't ambiguous in a program that also imports <c>ActorUdp.Dashboard</c>.
    /// </remarks>
    /// <typeparam name="TBuilder">The type of the application.</typeparam>
    /// <param name="endpoints">The application.</param>
    /// <param name="pattern">The path of the page.</param>
    /// <param name="system">The actor system. Null: the one that Akka.Hosting has registered.</param>
    /// <returns>The conventions of all endpoints of the page.</returns>
    /// <exception cref="InvalidOperationException">No actor system is given or registered.</exception>
    public static IEndpointConventionBuilder MapActorUdp<TBuilder>(
        this TBuilder endpoints, string pattern = "/actor-udp", ActorSystem? system = null)
        where TBuilder : IEndpointRouteBuilder =>
        ActorUdpDashboardExtensions.MapActorUdp(endpoints, pattern, system);

    /// <summary>
    /// Maps the page of <see cref="MapActorUdp"/> on one port of the server. On other ports, it isn't found. The same holds for
    /// what is mapped on the result: <c>app.MapActorUdpOnPort(9464).MapPrometheusScrapingEndpoint()</c> also serves the metrics.
    /// </summary>
    /// <param name="endpoints">The application.</param>
    /// <param name="port">A private port. The server must listen on it, for example because <c>--urls</c> names it.</param>
    /// <param name="pattern">The path of the page.</param>
    /// <param name="system">The actor system. Null: the one that Akka.Hosting has registered.</param>
    /// <returns>The group of endpoints that only this port has.</returns>
    /// <exception cref="ArgumentOutOfRangeException">The port isn't between 1 and 65535.</exception>
    /// <exception cref="InvalidOperationException">No actor system is given or registered.</exception>
    public static RouteGroupBuilder MapActorUdpOnPort(
        this IEndpointRouteBuilder endpoints, int port, string pattern = "/actor-udp", ActorSystem? system = null)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(port);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(port, ushort.MaxValue);

        // RequireHost would believe the header Host, which any client can set.
        var group = endpoints.MapGroup("").AddEndpointFilter((call, next) =>
            call.HttpContext.Connection.LocalPort == port ? next(call) : ValueTask.FromResult<object?>(Results.NotFound()));
        ActorUdpDashboardExtensions.MapActorUdp(group, pattern, system);
        var services = endpoints.ServiceProvider;
        services.GetRequiredService<IHostApplicationLifetime>().ApplicationStarted.Register(() =>
        {
            if (services.GetService<IServer>()?.Features.Get<IServerAddressesFeature>()?.Addresses is { Count: > 0 } urls
                && urls.All(url => BindingAddress.Parse(url).Port != port))
            {
                TransportLog.Of(system ?? services.GetRequiredService<ActorSystem>()).Warning(
                    "The dashboard is only served on port {Port}, but the web server doesn't listen there. Add it to --urls.",
                    port);
            }
        });
        return group;
    }
}
