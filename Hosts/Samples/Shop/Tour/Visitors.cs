using System.Diagnostics;
using ActorUdp.Cli.Processes;
using Akka.Actor;

namespace ActorUdp.Samples.Shop.Tour;

/// <summary>The visitors of a web server. Each places one order after the other, and repeats it until it is confirmed.</summary>
internal static class Visitors
{
    public const int Count = 50;

    private static readonly TimeSpan _pause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan _repeatAfter = TimeSpan.FromSeconds(1);

    /// <summary>Reports an event for each confirmed order. If it is cancelled, it completes the open orders.</summary>
    public static Task RunAsync(IActorRef region, int firstNumber, CancellationToken cancelled) =>
        Task.WhenAll(Enumerable.Range(0, Count).Select(async visitor =>
        {
            for (var number = firstNumber; !cancelled.IsCancellationRequested; number++)
            {
                var (order, sentAt, repeated) = (new PlaceOrder($"{visitor}", number), Stopwatch.GetTimestamp(), 0);

                // An order or its confirmation may be lost with a node, or wait for the customer's new node.
                while (await TourNode.TryAskAsync<OrderConfirmed>(region, order, _repeatAfter) is null)
                    repeated++;
                ProcessCommands.Tell(
                    new() { ["customer"] = order.Customer, ["number"] = number, ["sentAt"] = sentAt, ["repeated"] = repeated });
                await Task.Delay(_pause, CancellationToken.None);
            }
        }));

    public static string Describe(ProcessEvent[] orders)
    {
        var slowest = orders.Max(order => Stopwatch.GetElapsedTime((long)order.Json["sentAt"]!, order.At));
        var repeated = orders.Sum(order => order.Number("repeated"));
        return $"{orders.Length:N0} orders were confirmed, the slowest after {slowest.TotalSeconds:0.0} s."
            + (repeated == 0 ? "" : $" {repeated:N0} requests got no answer within 1 s and were repeated.");
    }
}
