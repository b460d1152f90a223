namespace ActorUdp.Specs.VirtualClock.Paths;

/// <summary>
/// The end of a TCP connection may be the end of its process. Later messages wait until it is known who answers.
/// </summary>
public sealed class RestartOverTcpSpec
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Requests_that_follow_the_end_of_the_connection_reach_the_new_process(bool usesTls)
    {
        await using var talk = new Conversation(
            seed: 1, TimeSpan.FromMilliseconds(2), usesTls, settings: "actor-udp.path = tcp");
        await talk.Talk(seconds: 2, size: 100);
        await talk.AssertAnswered(TimeSpan.FromSeconds(1));

        await talk.Restart("b");
        await talk.Network.Advance(TimeSpan.FromSeconds(4));
        await talk.Talk(seconds: 6, size: 100);

        await talk.AssertAnswered(TimeSpan.FromSeconds(8));
    }
}
