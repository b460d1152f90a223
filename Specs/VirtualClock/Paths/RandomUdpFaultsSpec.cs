namespace ActorUdp.Specs.VirtualClock.Paths;

/// <summary>Draws what a network does to UDP. TCP works, so each request must be answered soon.</summary>
public sealed class RandomUdpFaultsSpec
{
    private const int Seeds = 12;

    // An idle link has taken a flow with the same fault as its address.
    private static readonly int[] _faultyFlows = [404, 475, 517];

    // Only the answers were dropped, and nothing told the client.
    private static readonly int[] _lostAnswers = [3, 8];

    public static TheoryData<int> All => [.. Enumerable.Range((int)SpecSeed.Value, Count).Union(_faultyFlows)];

    public static TheoryData<int> Hidden => [.. Enumerable.Range((int)SpecSeed.Value, Count).Union(_lostAnswers)];

    private static int Count => int.TryParse(Environment.GetEnvironmentVariable("ACTORUDP_PATH_SEEDS"), out var count) ? count : Seeds;

    [Theory]
    [Trait("Category", "Slow")]
    [MemberData(nameof(All), DisableDiscoveryEnumeration = true)]
    public Task No_request_waits_longer_than_two_seconds_and_twenty_round_trips(int seed) => Talk(seed, isCallerHidden: false);

    [Theory]
    [Trait("Category", "Slow")]
    [MemberData(nameof(Hidden), DisableDiscoveryEnumeration = true)]
    public Task The_same_holds_for_a_caller_without_an_open_port(int seed) => Talk(seed, isCallerHidden: true);

    private static async Task Talk(int seed, bool isCallerHidden)
    {
        var random = new Random(seed);
        var rtt = TimeSpan.FromMilliseconds(random.Next(3) == 0 ? random.Next(20, 301) : UdpFault.Spread(random, 0.1, 300));
        var usesTls = random.Next(2) == 0;
        await using var talk = new Conversation(seed, rtt, usesTls);
        var network = talk.Network;
        if (isCallerHidden)
            network.CreateNat("a");
        var fault = isCallerHidden ? UdpFault.DrawForClient(random, network) : UdpFault.Draw(random, network);

        // Before the handshakes, within them, or later.
        var begins = random.NextDouble() * random.GetItems([TimeSpan.Zero, 10 * rtt, TimeSpan.FromSeconds(8)], 1)[0];
        var pause = random.GetItems([100, 300, 2_000], 1)[0];
        network.DropUdp(sent => fault.Drops(sent) && network.Elapsed >= begins);

        while (network.Elapsed < TimeSpan.FromSeconds(25))
        {
            await talk.Send(random.Next(8) == 0 ? random.Next(1_000, 12_000) : random.Next(10, 300));
            await network.Advance(TimeSpan.FromMilliseconds(random.Next(pause)));
        }

        var story = $"Dropped from {begins}: {fault.Name}. Round trip: {rtt.TotalMilliseconds} ms. TLS: {usesTls}.";

        // If a client connects over TCP, its first answer waits 2 s for the dial to its address.
        var firstExtra = TimeSpan.FromSeconds(isCallerHidden ? 2 : 0);
        await talk.AssertAnswered(TimeSpan.FromSeconds(2) + (20 * rtt), story, firstExtra);
    }
}
