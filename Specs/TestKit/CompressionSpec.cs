using System.Text;
using ActorUdp.Specs.TestKit.Support;

namespace ActorUdp.Specs.TestKit;

public sealed class CompressionSpec : NetworkSpec
{
    private const int Messages = 200;
    private const int Seeds = 12;

    private static readonly string[] _orders = [.. Enumerable.Range(0, Messages).Select(Orders)];

    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [InlineData(0)]
    [InlineData(8)]
    public async Task Compressed_JSON_crosses_a_slow_path_at_least_two_and_a_half_times_as_fast(double jitterMs)
    {
        for (var seed = 1; seed <= Seeds; seed++)
        {
            using var network = new SimulatedNetwork(seed, SimulatedTime.Virtual);
            TimeSpan plain = await Send(network, "off", jitterMs), compressed = await Send(network, "lz4", jitterMs);
            await network.Shutdown();

            Assert.True(plain >= 2.5 * compressed, $"seed {seed}: {compressed.TotalSeconds} s instead of {plain.TotalSeconds} s");
        }
    }

    [Fact]
    public async Task Compressed_messages_survive_an_unreliable_path()
    {
        SimulatedNode a = Network.CreateNode("a", "actor-udp.compression = lz4"),
            b = Network.CreateNode("b", "actor-udp.compression = lz4");
        var sink = Named(b, "sink");
        Network.Between("a", "b").Lose(0.1).Duplicate(0.1).Reorder(0.2, Ms(5)).Corrupt(0.05).Delay(Ms(2), Ms(1));
        await Network.Until(a.Udp.ConnectAsync(b.Address), S(30));
        var channel = a.Udp.Open("b:9000", ChannelKind.Ordinary, "sink");

        // Small and large messages alternate.
        string[] texts = [.. Enumerable.Range(0, Messages).Select(i => i % 2 == 0 ? $"{i}" : Orders(i))];
        Assert.All(texts, text => Assert.Equal(SendResult.Accepted, channel.TrySend(text)));
        await Network.Advance(S(60));

        Assert.Equal(texts, Texts(sink));
    }

    private static string Orders(int seed)
    {
        var random = new Random(seed);
        var text = new StringBuilder();
        while (text.Length < 20_000)
        {
            var order = random.Next(1_000_000);
            var customer = random.Next(10_000);
            var price = random.Next(1_000);
            text.Append(System.Globalization.CultureInfo.InvariantCulture,
                $$"""{"order":{{order}},"customer":{"id":{{customer}},"country":"FR"},"price":{{price}},"paid":true},""");
        }
        return text.ToString(0, 20_000);
    }

    /// <summary>Sends messages of 20 KB at 10 Mbit/s with a round trip of 40 ms.</summary>
    /// <returns>The time until the last one arrives.</returns>
    private async Task<TimeSpan> Send(SimulatedNetwork network, string compression, double jitterMs)
    {
        string from = $"from-{compression}", to = $"to-{compression}", settings = $"actor-udp.compression = {compression}";
        SimulatedNode sender = network.CreateNode(from, settings), receiver = network.CreateNode(to, settings);
        var received = new List<string>();
        receiver.Udp.Register("sink", (in ReceivedPayload message) => received.Add(Encoding.UTF8.GetString(message.Payload)));
        network.Between(from, to).Throttle(1_250_000).Delay(Ms(20), Ms(jitterMs));
        await network.Until(sender.Udp.ConnectAsync(receiver.Address), S(5));
        var channel = sender.Udp.Open(receiver.Address, ChannelKind.Ordinary, "sink");
        var begin = network.Elapsed;

        await network.AtOnce(() =>
        {
            for (var i = 0; i < Messages; i++)
                Assert.Equal(SendResult.Accepted, channel.TrySend(_orders[i]));
        });
        await network.Until(() => received.Count == Messages, S(60));
        Assert.Equal(_orders, received);
        return network.Elapsed - begin;
    }
}
