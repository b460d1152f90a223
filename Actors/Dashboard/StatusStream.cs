using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace ActorUdp.Dashboard;

/// <summary>
/// Sends the node's status to open pages once a second, as server-sent events. A new page first gets the history. All pages share
/// one snapshot. Thread-safe.
/// </summary>
internal sealed class StatusStream(Lazy<NodeStatus> status, History history, TimeProvider time, CancellationToken stopping)
{
    /// <summary>The maximum number of open pages.</summary>
    public const int MaximumPages = 32;

    private readonly Lock _lock = new();
    private TimeSpan _snapshotTime = TimeSpan.MinValue;
    private byte[] _peers = [];
    private byte[] _events = [];
    private long _eventsVersion = -1;
    private int _pages;

    public async Task Send(HttpContext context)
    {
        if (Interlocked.Increment(ref _pages) > MaximumPages)
        {
            Interlocked.Decrement(ref _pages);
            context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
            await context.Response.WriteAsync($"{MaximumPages} pages are open already.", context.RequestAborted)
                .ConfigureAwait(false);
            return;
        }

        // Without this, the application would wait for open pages when it stops.
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, stopping);
        try
        {
            PageFiles.SetHeaders(context.Response, "text/event-stream");
            context.Features.Get<IHttpResponseBodyFeature>()?.DisableBuffering();

            // Proxies such as nginx would collect the events.
            context.Response.Headers["X-Accel-Buffering"] = "no";
            await SendSnapshots(context.Response, ended.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (ended.IsCancellationRequested)
        {
            // The page was closed, or the application stops.
        }
        finally
        {
            Interlocked.Decrement(ref _pages);
        }
    }

    private async Task SendSnapshots(HttpResponse response, CancellationToken cancellationToken)
    {
        byte[] sentPeers = [], sentEvents = [];
        (_, _, var start) = Snapshot();
        await response.Body.WriteAsync(Event("history", history.Write(end: start)), cancellationToken).ConfigureAwait(false);
        while (true)
        {
            (var peers, var events, _) = Snapshot();
            if (events != sentEvents)
            {
                sentEvents = events;
                await response.Body.WriteAsync(events, cancellationToken).ConfigureAwait(false);
            }

            // A timer may be early. The snapshot is then the same as before.
            if (peers != sentPeers)
            {
                sentPeers = peers;
                await response.Body.WriteAsync(peers, cancellationToken).ConfigureAwait(false);
                await response.Body.FlushAsync(cancellationToken).ConfigureAwait(false);
            }

            // All pages wake up at the same time, so that they get the same snapshot.
            var rest = TimeSpan.TicksPerSecond - (Elapsed.Ticks % TimeSpan.TicksPerSecond);
            await Task.Delay(new TimeSpan(rest), cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>The time since any moment before.</summary>
    private TimeSpan Elapsed => time.GetElapsedTime(0);

    private (byte[] Peers, byte[] Events, TimeSpan Time) Snapshot()
    {
        lock (_lock)
        {
            var now = Elapsed;
            if (now.Ticks / TimeSpan.TicksPerSecond != _snapshotTime.Ticks / TimeSpan.TicksPerSecond)
            {
                _snapshotTime = now;
                _peers = Event("peers", status.Value.WritePeers(now));
                if (status.Value.Events.Version is var version && version != _eventsVersion)
                {
                    _eventsVersion = version;
                    _events = Event("events", status.Value.Events.Write());
                }
            }
            return (_peers, _events, _snapshotTime);
        }
    }

    /// <summary>The JSON text contains no line break, so it is one line of the event.</summary>
    private static byte[] Event(string name, ReadOnlyMemory<byte> json) =>
        [.. Encoding.UTF8.GetBytes($"event: {name}\ndata: "), .. json.Span, (byte)'\n', (byte)'\n'];
}
