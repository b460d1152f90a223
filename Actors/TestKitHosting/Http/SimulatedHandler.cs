using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using ActorUdp.TestKit.Outcomes;
using ActorUdp.TestKit.Processes;
using ActorUdp.TestKit.Programs;
using ActorUdp.TestKit.Time;

namespace ActorUdp.TestKit.Http;

/// <summary>Carries the requests of a client to a node, and keeps the cookies. Thread-safe.</summary>
/// <param name="network">The network.</param>
/// <param name="choose">Returns the node for the next request. Null: none is ready.</param>
internal sealed class SimulatedHandler(SimulatedNetwork network, Func<Task<SimulatedNode?>> choose) : HttpMessageHandler
{
    public const string NoneIsReady = "No node is ready";

    // Without it, a client that repeats a refused request would stop the clock.
    private static readonly TimeSpan _latency = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan _dialInterval = TimeSpan.FromSeconds(1);

    private readonly Turns _turns = network.Virtual(nameof(HttpClient)).Turns;
    private readonly CookieContainer _cookies = new();

    public TimeSpan Timeout { get; set; }

    /// <summary>Null: the node isn't a web application.</summary>
    public static IWebServer? ServerOf(SimulatedNode node) => (node.Host?.Application as ProgramApplication)?.Server;

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var needsHttp2 = request.Version.Major > 1 && request.VersionPolicy != HttpVersionPolicy.RequestVersionOrLower;
        if (needsHttp2 || request.Headers.Upgrade.Count > 0)
        {
            throw new NotSupportedException(
                "WebSockets and HTTP/2, and so gRPC, aren't simulated. Call the service with a node's Run.");
        }
        var counted = network.Requests?.Begin($"{request.Method} {request.RequestUri!.AbsolutePath}", NodeProcess.Current);
        try
        {
            var response = await SendWithTimeoutAsync(request, cancellationToken).ConfigureAwait(false);
            Count(counted, response);
            return response;
        }
        catch (Exception e)
        {
            counted?.Fail(e);
            throw;
        }
    }

    // Other statuses from 400 on are ordinary answers of an application.
    private static void Count(Request? request, HttpResponseMessage response)
    {
        var status = $"status {(int)response.StatusCode} ({response.ReasonPhrase})";
        var hasFailed = response.StatusCode
            is >= HttpStatusCode.InternalServerError or HttpStatusCode.RequestTimeout or HttpStatusCode.TooManyRequests;
        if (hasFailed)
            request?.Fail(status);
        else
            request?.Answer(doubt: response.StatusCode >= HttpStatusCode.BadRequest ? status : null);
    }

    private async Task<HttpResponseMessage> SendWithTimeoutAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(Timeout, network.Clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            var uri = request.RequestUri!;
            if (_cookies.GetCookieHeader(uri) is { Length: > 0 } cookies)
                request.Headers.TryAddWithoutValidation("Cookie", cookies);
            var response = await CarryAsync(request, either.Token).ConfigureAwait(false);
            KeepCookies(uri, response);
            return response;
        }
        catch (Exception) when (timeout.IsCancellationRequested)
        {
            var problem = $"The request has had no response within the client's timeout of {Timeout}.";
            throw new TaskCanceledException(problem, new TimeoutException(problem));
        }
    }

    private async Task<HttpResponseMessage> CarryAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var body = request.Content is null
            ? []
            : await request.Content.ReadAsByteArrayAsync(cancellationToken).ConfigureAwait(false);
        await TravelAsync(cancellationToken).ConfigureAwait(false);
        if (await choose().WaitAsync(cancellationToken).ConfigureAwait(false) is not { } node)
            return new(HttpStatusCode.ServiceUnavailable) { RequestMessage = request, ReasonPhrase = NoneIsReady };
        while (node.Network.Host.IsIsolated)
            await Task.Delay(_dialInterval, network.Clock, cancellationToken).ConfigureAwait(false);
        if (ServerOf(network[node.Name]) is not { IsListening: true } server)
        {
            var refusal = new SocketException((int)SocketError.ConnectionRefused);
            throw new HttpRequestException(
                HttpRequestError.ConnectionError, $"The web server of {node.Name} doesn't listen.", refusal);
        }
        return await server.SendAsync(request, body, new ClientTurns(_turns, NodeProcess.Current), cancellationToken)
            .ConfigureAwait(false);
    }

    private async Task TravelAsync(CancellationToken cancellationToken)
    {
        var arrival = Task.Delay(_latency, network.Clock, cancellationToken);
        try
        {
            await (NodeProcess.Current is null ? arrival.WaitAsync(network.RealTimeLimit, cancellationToken) : arrival)
                .ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            throw new InvalidOperationException(
                "No request travels while the clock stands still. Pass its task to Until, or use RunClient.");
        }
    }

    private void KeepCookies(Uri uri, HttpResponseMessage response)
    {
        foreach (var cookie in response.Headers.TryGetValues("Set-Cookie", out var cookies) ? cookies : [])
        {
            try
            {
                _cookies.SetCookies(uri, cookie);
            }
            catch (CookieException)
            {
                // A real client ignores it, too. It may be for another domain.
            }
        }
    }

    private sealed class ClientTurns(Turns turns, NodeProcess? process) : PipeScheduler
    {
        public override void Schedule(Action<object?> action, object? state)
        {
            if (process is null)
                turns.Continue(() => action(state));
            else
                process.Post(() => action(state));
        }
    }
}
