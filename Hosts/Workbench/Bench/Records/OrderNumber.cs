using System.Text.Json;
using Shop;

namespace ActorUdp.Workbench.Bench.Records;

/// <summary>The number of an order. It determines the entity of a shard region, and marks the last message of a run.</summary>
internal static class OrderNumber
{
    private const long First = 1_000_000;
    private const long Last = First - 1;
    private const int SampleInterval = 1_024;

    /// <summary>What is wrong with an order that this process has received; null: nothing.</summary>
    public static string? Problem { get; set; }

    public static long Of(int entity, bool isLast = false) => isLast ? Last : First + entity;

    public static int EntityOf(long number) => IsLast(number) ? 0 : (int)(number - First);

    public static bool IsLast(long number) => number == Last;

    /// <summary>Checks the first order of a recipient, and then one in 1,024. Thread-safe.</summary>
    public static void Sample(object message, long earlier)
    {
        if (earlier % SampleInterval == 0 && message is IOrder order && Check(order) is { } problem)
            Problem = problem;
    }

    /// <summary>Compares a received order with the one that was sent.</summary>
    /// <returns>The problem, or null.</returns>
    public static string? Check(IOrder received)
    {
        string text = JsonSerializer.Serialize<object>(received),
            expected = JsonSerializer.Serialize(Order.Create(received.Number));
        return text == expected ? null : $"an order was received as {text}, but sent as {expected}";
    }
}
