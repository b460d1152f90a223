using Akka.Actor;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace ActorUdp.Dashboard;

/// <summary>The dashboard for ASP.NET Core.</summary>
public static class ActorUdpDashboardExtensions
{
    /// <summary>
    /// Like <see cref="ActorUdpEndpointRouteBuilderExtensions.MapActorUdp"/>, which needs no <c>using</c>. For programs that name
    /// this class, or that import only this namespace.
    /// </summary>
    /// <param name="endpoints">The application.</param>
    /// <param name="pattern">The path of the page.</param>
    /// <param name="system">The actor system. Null: the one that Akka.Hosting has registered.</param>
    /// <returns>The conventions of all endpoints of the page.</returns>
    /// <exception cref="InvalidOperationException">No actor system is given or registered.</exception>
    public static IEndpointConventionBuilder MapActorUdp(
        this IEndpointRouteBuilder endpoints, string pattern = "/actor-udp", ActorSystem? system = null) =>
        Map(endpoints, pattern, system, TimeProvider.System);

    /// <summary>As above, with another clock.</summary>
    internal static IEndpointConventionBuilder Map(
        IEndpointRouteBuilder endpoints, string pattern, ActorSystem? system, TimeProvider time)
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        var services = endpoints.ServiceProvider;
        if (system is null && services.GetService<IServiceProviderIsService>()?.IsService(typeof(ActorSystem)) == false)
        {
            throw new InvalidOperationException(
                "No actor system is registered. Call services.AddAkka(…), or MapActorUdp(pattern, system).");
        }
        var application = services.GetRequiredService<IHostApplicationLifetime>();
        var status = new Lazy<NodeStatus>(() => new NodeStatus(system ?? services.GetRequiredService<ActorSystem>()));
        var history = new History(status, time);

        // Akka.Hosting starts the actor system with the application. The page also shows what happened before it was opened.
        application.ApplicationStarted.Register(() =>
        {
            _ = status.Value;
            application.ApplicationStopping.Register(history.Start().Dispose);
        });
        var stream = new StatusStream(status, history, time, application.ApplicationStopping);

        var group = endpoints.MapGroup(pattern);
        group.MapGet("/", PageFiles.SendPage);
        group.MapGet("/status", stream.Send);
        foreach (var file in PageFiles.Names)
            group.MapGet("/" + file, context => PageFiles.Send(context, file));
        return group;
    }
}
