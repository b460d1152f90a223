namespace ActorUdp.Specs.Transport.Endpoints;

/// <summary>Belongs to <see cref="IntroductionSpec"/>. It waits for a long time, and only classes run in parallel.</summary>
[Trait("Category", "Slow")]
public sealed class ReturningSubscriberSpec
{
    [Fact]
    public async Task A_subscriber_that_returns_after_an_outage_gets_news()
    {
        await using var node = Node.Start("node", Node.ShortShutdown);
        var inbox = node.Named("echo");
        using var subscriber = new ManualListener("127.0.0.1");
        using var before = new HostilePeer(node.EndPoint, subscriber.Address);
        Assert.True(before.Connect());
        before.Send("echo", [], "x");
        before.Run(() => before.Connection.IsDrained);
        var news = (await inbox.Next()).ReplyTo!;

        // Nothing reaches the subscriber until the node may not send more to an address that has never answered.
        news.TrySend("news");
        subscriber.IgnoreUntilQuiet();

        using var after = new HostilePeer(node.EndPoint, subscriber.Address);
        Assert.True(after.Connect());

        subscriber.Run(() => subscriber.Messages > 0);
    }
}
