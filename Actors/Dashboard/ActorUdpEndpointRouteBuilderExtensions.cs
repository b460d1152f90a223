using ActorUdp.Dashboard;
using Akka.Actor;
using Microsoft.AspNetCore.Routing;

// ASP.NET Core's own methods Map… are in this namespace, which web applications import by default.
namespace Microsoft.AspNetCore.Builder;

/// <summary>The dashboard for ASP.NET Core.</summary>
public static class ActorUdpEndpointRouteBuilderExtensions
{
    /// <summary>
    /// Maps a web page about the nodes that this one is connected to: state, round-trip time, loss, throughput and recent events. The
    /// page changes nothing. It shows addresses and names of nodes, so restrict who may see it: with
    /// <c>RequireAuthorization()</c> if the application signs users in, and otherwise to a private port
    /// (docs/guide/monitoring.md).
    /// </summary>
    /// <remarks>
    /// The type parameter prevents that calls are ambiguous in programs that import <c>ActorUdp.Dashboard</c>, too.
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
}
