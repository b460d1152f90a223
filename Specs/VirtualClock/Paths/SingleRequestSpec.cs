namespace ActorUdp.Specs.VirtualClock.Paths;

/// <summary>A message behind which nothing follows waits for no timer.</summary>
public sealed class SingleRequestSpec
{
    private const int Requests = 20;

    private static readonly TimeSpan _roundTrip = TimeSpan.FromMilliseconds(0.1);

    [Theory]
    [InlineData(25_000)]
    [InlineData(40_000)]
    public async Task Over_TCP_requests_one_after_the_other_take_one_round_trip_each(int size)
    {
        await using var talk = new Conversation(seed: 1, _roundTrip, settings: "actor-udp.path = tcp");
        await talk.Talk(seconds: 1, size);
        var earlier = talk.SentAt.Count;

        for (var request = 0; request < Requests; request++)
        {
            await talk.Send(size);
            await talk.Network.Until(() => talk.Answers.Count() == talk.SentAt.Count, TimeSpan.FromSeconds(1));
        }

        Assert.All(talk.Waits.Skip(earlier), wait => Assert.InRange(wait, _roundTrip, 2 * _roundTrip));
    }
}
