using System.Diagnostics;

namespace ActorUdp.TestKit.Rewritten;

/// <summary>The timeout of a client for simulated nodes is virtual.</summary>
[Replaces(typeof(HttpClient))]
internal static class HttpClientCalls
{
    public static TimeSpan GetTimeout(HttpClient client) => (client as IVirtualTimeout)?.VirtualTimeout ?? client.Timeout;

    public static void SetTimeout(HttpClient client, TimeSpan timeout)
    {
        // It checks the value.
        client.Timeout = timeout;
        if (client is not IVirtualTimeout simulated)
            return;
        simulated.VirtualTimeout = timeout;
        client.Timeout = Timeout.InfiniteTimeSpan;
    }
}

/// <summary>
/// A handler without a propagator doesn't announce its requests, so the firewall wouldn't see them. Loggers use such handlers.
/// </summary>
[Replaces(typeof(SocketsHttpHandler))]
internal static class HttpHandlerCalls
{
    public static void SetActivityHeadersPropagator(SocketsHttpHandler handler, DistributedContextPropagator? propagator) =>
        handler.ActivityHeadersPropagator =
            propagator ?? (ContextCalls.IsOfNode ? DistributedContextPropagator.CreateNoOutputPropagator() : null);
}

/// <summary>An <see cref="HttpClient"/> that measures its timeout on the network's clock.</summary>
internal interface IVirtualTimeout
{
    TimeSpan VirtualTimeout { get; set; }
}
