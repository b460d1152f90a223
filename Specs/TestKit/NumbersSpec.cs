using ActorUdp.Specs.TestKit.Support;

namespace ActorUdp.Specs.TestKit;

/// <summary>Both ends agree on the numbers of headings, and envelopes with numbers are short.</summary>
public sealed class NumbersSpec : NetworkSpec
{
    private const int Messages = 5_000;
    private const int Size = 100;

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Under_load_a_message_takes_no_more_than_eight_bytes_besides_its_payload(bool wantsReplies)
    {
        var a = Network.CreateNode("a");
        var b = Network.CreateNode("b");
        var sink = Named(b, "a recipient with a name that is not short");
        var channel = a.Udp.Open(
            "b:9000", ChannelKind.Ordinary, "a recipient with a name that is not short", wantsReplies ? "replies" : null);
        var payload = new byte[Size];
        await Network.Until(a.Udp.ConnectAsync("b:9000"), Long);

        // The first run assigns the numbers, and finds the largest datagram of the path.
        await Go();
        var before = a.Udp.Counters.BytesSent;
        await Go();

        Assert.Equal(2 * Messages, All(sink).Count);
        Assert.InRange((a.Udp.Counters.BytesSent - before) / (double)Messages, Size, Size + 8);

        async Task Go()
        {
            await Network.AtOnce(() =>
                Assert.All(Enumerable.Range(0, Messages), _ => Assert.Equal(SendResult.Accepted, channel.TrySend(payload))));
            await Network.Advance(S(5));
        }
    }

    [Fact]
    public async Task A_new_incarnation_of_the_peer_receives_all_numbers_again()
    {
        var a = Network.CreateNode("a");
        var b = Network.CreateNode("b");
        string[] names = ["one", "two", "three"];
        Assert.All(names, name => Named(b, name));
        await Network.Until(a.Udp.ConnectAsync("b:9000"), Long);
        foreach (var name in names)
            a.Udp.Open("b:9000", ChannelKind.Ordinary, name).TrySend("before");
        await Network.Advance(S(1));

        // The same names in another order, so that they get other numbers.
        PeerChannel[] remotes = [.. names.Reverse().Select(name => a.Udp.Open("b:9000", ChannelKind.Ordinary, name))];
        var again = await Network.Restart("b");
        TestProbe[] probes = [.. names.Select(name => Named(again, name))];
        await Network.Advance(S(5));
        Assert.All(remotes, remote => remote.TrySend(remote.Recipient));
        await Network.Advance(S(1));

        Assert.Equal(names, probes.Select(probe => Assert.Single(Texts(probe))));
        Assert.Equal(0, again.Udp.Counters.Of(MessageDropReason.BadEnvelope));
    }
}
