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

/// <summary>An <see cref="HttpClient"/> that measures its timeout on the network's clock.</summary>
internal interface IVirtualTimeout
{
    TimeSpan VirtualTimeout { get; set; }
}
