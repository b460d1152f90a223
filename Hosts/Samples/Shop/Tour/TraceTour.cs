using System.Diagnostics;
using System.Text.Json;
using System.Threading.Channels;

namespace ActorUdp.Samples.Shop.Tour;

/// <summary>Shows the trace of one order. It collects and prints spans itself, where a real program uses OpenTelemetry.</summary>
public static class TraceTour
{
    private static readonly ActivitySource _source = new("Shop");
    private static readonly Channel<Span> _spans = Channel.CreateUnbounded<Span>();

    /// <summary>Runs the tour, which takes a few seconds.</summary>
    /// <returns>The exit code: 0 if the trace is complete.</returns>
    public static async Task<int> RunAsync()
    {
        Console.WriteLine("""
            A web server sends orders to the customers at node A. Both have actor-udp.traces = on.
            50 customers keep placing orders. One more order is sampled. This is its trace:

            """);
        using var listener = Listen(line => Add("web", line));
        return await ShopCluster.RunAsync(async shop =>
        {
            shop.HasTraces = true;
            await shop.StartAsync(actorUdp: true, "A");
            await shop.WaitForPathsAsync("A", "web");

            // The first trace takes longer, because its code is compiled.
            await TraceAsync(shop, 1);
            var spans = await TraceAsync(shop, 2);
            Console.WriteLine($"trace {spans[0].Trace}");
            Console.WriteLine("   start  duration  node  span");
            Print(spans, spans[0], depth: 0);
            Console.WriteLine();
        });
    }

    /// <summary>Passes each span of this process to an action, as a line of text.</summary>
    /// <param name="ended">The action.</param>
    public static ActivityListener Listen(Action<string> ended)
    {
        var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name is "ActorUdp" or "Shop",
            Sample = (ref _) => ActivitySamplingResult.AllDataAndRecorded,
            ActivityStopped = span => ended(JsonSerializer.Serialize(new Span(
                $"{span.TraceId}", $"{span.SpanId}", $"{span.ParentSpanId}", span.StartTimeUtc, span.Duration,
                $"{span.DisplayName}  {span.GetTagItem("akka.message.type")}  {span.GetTagItem("messaging.destination.name")}"))),
        };
        ActivitySource.AddActivityListener(listener);
        return listener;
    }

    /// <summary>Keeps a span that has ended, and returns true.</summary>
    /// <param name="node">The name of its node.</param>
    /// <param name="line">The line from <see cref="Listen"/>.</param>
    public static bool Add(string node, string line) =>
        _spans.Writer.TryWrite(JsonSerializer.Deserialize<Span>(line)! with { Node = node });

    /// <summary>Places an order in a new trace, and returns its spans. The first one is the request.</summary>
    private static async Task<Span[]> TraceAsync(ShopCluster shop, int number)
    {
        using (_source.StartActivity("place order"))
        {
            await shop.OrderAsync(new PlaceOrder("ann", number));
            _source.StartActivity("show confirmation")?.Stop();
        }
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        List<Span> spans = [];
        while (spans.Count(span => span.Node == "web") < 2 || spans.TrueForAll(span => span.Node == "web"))
            spans.Add(await _spans.Reader.ReadAsync(limit.Token));
        return [.. spans.OrderBy(span => span.Start)];
    }

    private static void Print(Span[] all, Span span, int depth)
    {
        var start = (span.Start - all[0].Start).TotalMilliseconds;
        var text = new string(' ', 2 * depth) + span.Text.TrimEnd();
        Console.WriteLine($"{start,5:0.0} ms  {span.Duration.TotalMilliseconds,5:0.0} ms  {span.Node,-4}  {text}");
        foreach (var child in all.Where(other => other.Trace == span.Trace && other.Parent == span.Id))
            Print(all, child, depth + 1);
    }

    private sealed record Span(
        string Trace, string Id, string Parent, DateTime Start, TimeSpan Duration, string Text, string Node = "");
}
