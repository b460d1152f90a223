using ActorUdp.Dashboard;
using Akka.Actor;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Microsoft.AspNetCore.Builder;

/// <summary>The gateway for programs that can only use HTTP.</summary>
public static class ActorUdpGatewayEndpointRouteBuilderExtensions
{
    /// <summary>
    /// Accepts messages and streams over WebSockets, for programs that can only use HTTP. They connect to the address of the
    /// application and this path, such as <c>wss://shop.example/cluster</c>. Every program that can connect can send to all
    /// recipients that the application has registered, but to no other actors. So restrict the access, for example with
    /// <c>app.MapActorUdpGateway("/cluster").RequireAuthorization()</c>.
    /// </summary>
    /// <remarks>
    /// <c>UseWebSockets</c> isn't needed. Requests of web pages are refused. The number of connections is limited for each host,
    /// and behind a proxy, all clients seem to be one. Then call
    /// <c>app.UseForwardedHeaders(new() { ForwardedHeaders = ForwardedHeaders.XForwardedFor })</c> first. Without this option,
    /// the method does nothing. If the proxy is on another machine, also add its address to <c>KnownProxies</c>.
    /// </remarks>
    /// <param name="endpoints">The application.</param>
    /// <param name="pattern">The path of the gateway.</param>
    /// <param name="system">The actor system. Null: the one that Akka.Hosting has registered.</param>
    /// <returns>The conventions of the endpoint.</returns>
    /// <exception cref="InvalidOperationException">No actor system is given or registered.</exception>
    public static IEndpointConventionBuilder MapActorUdpGateway(
        this IEndpointRouteBuilder endpoints, string pattern, ActorSystem? system = null)
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        var services = endpoints.ServiceProvider;
        if (system is null && services.GetService<IServiceProviderIsService>()?.IsService(typeof(ActorSystem)) == false)
        {
            throw new InvalidOperationException(
                "No actor system is registered. Call services.AddAkka(…), or MapActorUdpGateway(pattern, system).");
        }
        var application = services.GetRequiredService<IHostApplicationLifetime>();
        var gateway = new WebSocketGateway(
            () => system ?? services.GetRequiredService<ActorSystem>(), application.ApplicationStopping);
        var pipeline = endpoints.CreateApplicationBuilder().UseWebSockets();
        pipeline.Run(gateway.Run);

        // Programs can't log in on a web page. They need the status 401.
        return endpoints.Map(pattern, pipeline.Build()).WithDisplayName($"ActorUdp gateway {pattern}").DisableCookieRedirect();
    }
}
