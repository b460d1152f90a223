using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Processes;
using Akka.Actor;

namespace ActorUdp.Samples.Shop.Tour;

/// <summary>Shows the trace of one order. It collects and prints spans itself, where a real program uses OpenTelemetry.</summary>
internal static class TraceTour
{
    private static readonly ActivitySource _source = new("Shop");

    /// <summary>Runs the tour, which takes a few seconds.</summary>
    /// <returns>The exit code: 0 if the trace is complete.</returns>
    public static async Task<int> RunAsync()
    {
        Console.WriteLine("""
            A web server sends orders to the customers at node A. Both have actor-udp.traces = on.
            50 customers keep placing orders. One more order is sampled. This is its trace:

            """);
        return await ShopCluster.RunAsync(async shop =>
        {
            await shop.StartAsync(actorUdp: true, "A");
            await shop.WaitForPathsAsync();

            // The first trace takes longer, because its code is compiled.
            await TraceAsync(shop, 1);
            var spans = await TraceAsync(shop, 2);
            Console.WriteLine($"trace {spans[0].Trace}");
            Console.WriteLine("   start  duration  node  span");
            Print(spans, spans[0], depth: 0);
            Console.WriteLine();
        }, "actor-udp.traces = on");
    }

    /// <summary>Reports each span of this process as an event.</summary>
    public static ActivityListener Listen()
    {
        var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name is "ActorUdp" or "Shop",
            Sample = (ref _) => ActivitySamplingResult.AllDataAndRecorded,
            ActivityStopped = span => ProcessCommands.Tell((JsonObject)JsonSerializer.SerializeToNode(new Span(
                $"{span.TraceId}", $"{span.SpanId}", $"{span.ParentSpanId}", span.StartTimeUtc, span.Duration,
                $"{span.DisplayName}  {span.GetTagItem("akka.message.type")}  "
                    + $"{span.GetTagItem("messaging.destination.name")}"))!),
        };
        ActivitySource.AddActivityListener(listener);
        return listener;
    }

    /// <summary>Places an order in a new trace. It runs in the web server.</summary>
    public static async Task<JsonObject> OrderAsync(IActorRef region, int number)
    {
        using var request = _source.StartActivity("place order")!;
        await region.Ask<OrderConfirmed>(new PlaceOrder("ann", number));
        _source.StartActivity("show confirmation")?.Stop();
        return new JsonObject { ["trace"] = $"{request.TraceId}" };
    }

    /// <summary>Returns the spans of a new order. The first one is the request.</summary>
    private static async Task<Span[]> TraceAsync(ShopCluster shop, int number)
    {
        var trace = (string?)(await shop["web"].DoAsync("trace", ("number", number)))["trace"];
        await shop["A"].WaitAsync(IsPart, "has a span of the order");
        return [.. SpansAt("web").Concat(SpansAt("A")).OrderBy(span => span.Start)];

        bool IsPart(ProcessEvent e) => e.Text(nameof(Span.Trace)) == trace;

        IEnumerable<Span> SpansAt(string node) =>
            shop[node].Process.Events(IsPart).Select(e => e.Json.Deserialize<Span>()! with { Node = node });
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
