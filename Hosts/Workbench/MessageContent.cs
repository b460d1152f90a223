using System.CommandLine;
using System.Text;

namespace ActorUdp.Workbench;

/// <summary>The content of measured messages, which decides how much compression helps, and the options for both.</summary>
internal static class MessageContent
{
    public const string Json = "json";
    public const string Random = "random";

    private static readonly string[] _cities =
        ["London", "Paris", "New York", "Tokyo", "São Paulo", "Nairobi", "Sydney", "Toronto"];
    private static readonly string[] _states = ["created", "paid", "packed", "shipped", "delivered", "returned"];

    public static Option<string?> Option(string defaultText) => ListOption.OneOf(
        "--content", $"The content of the messages: {Json} (orders) or {Random} (bytes). Default: {defaultText}.",
        "KIND", Json, Random);

    public static Option<string?> Compression() => ListOption.OneOf(
        "--compression", "The compression of ActorUdp: off or lz4. Also applies with TLS. Default: as configured.",
        "KIND", "off", "lz4");

    /// <summary>Returns the same bytes for the same arguments.</summary>
    /// <param name="content">One of the constants. Null: zeros.</param>
    /// <param name="length">The number of bytes.</param>
    public static byte[] Create(string? content, int length)
    {
        var bytes = new byte[length];
        var random = new Random(1);
        if (content == Random)
            random.NextBytes(bytes);
        for (var at = 0; content == Json && Encoding.UTF8.GetBytes(Order(random)) is var order && at < length; at += order.Length)
            order.AsSpan(0, Math.Min(order.Length, length - at)).CopyTo(bytes.AsSpan(at));
        return bytes;
    }

    private static string Order(Random random) => $$"""
        {"orderId":{{random.Next(100_000_000)}},"customerId":{{random.Next(1_000_000)}},"status":"{{_states[random.Next(_states.Length)]}}","createdAt":"2026-{{random.Next(1, 13):00}}-{{random.Next(1, 29):00}}T{{random.Next(24):00}}:{{random.Next(60):00}}:{{random.Next(60):00}}Z","address":{"street":"{{random.Next(1, 400)}} Station Road","city":"{{_cities[random.Next(_cities.Length)]}}","postalCode":"{{random.Next(10_000, 100_000)}}"},"items":[{"productId":{{random.Next(100_000)}},"quantity":{{random.Next(1, 10)}},"unitPrice":{{random.Next(100, 20_000) / 100.0:0.00}}},{"productId":{{random.Next(100_000)}},"quantity":{{random.Next(1, 10)}},"unitPrice":{{random.Next(100, 20_000) / 100.0:0.00}}}],"giftWrapped":{{(random.Next(2) == 0 ? "true" : "false")}}},
        """;
}
