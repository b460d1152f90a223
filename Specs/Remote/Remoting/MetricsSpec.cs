namespace ActorUdp.Specs.Remote;

[Trait("Category", "Slow")]
public sealed class MetricsSpec
{
    private const string Undelivered = "actorudp.message.undelivered";

    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task Dead_letters_are_counted_with_their_reason()
    {
        const int Messages = 20;
        using var metrics = new CollectedMetrics();
        await using RemoteNode node = RemoteNode.Start("a"), other = RemoteNode.Start("b");
        var address = UdpTransport.Get(node.System).LocalAddress;
        other.Echo("echo");
        var echo = await node.Resolve(other, "echo");
        var deadLetters = node.Subscribe(typeof(DeadLetter));

        echo.Tell(new byte[(64 << 20) + 1]);
        await deadLetters.ExpectMsgAsync<DeadLetter>(_timeout);
        Assert.Equal(1, metrics.Read(Undelivered, address, "message_too_large"));

        using var closed = new ClosedPorts();
        var missing = node.Provider.ResolveActorRef($"akka.tcp://b@127.0.0.1:{closed.Next()}/user/echo");
        for (var i = 0; i < Messages; i++)
            missing.Tell(new byte[1_000]);
        Assert.InRange(metrics.Read("actorudp.queue.size", address, "overflow"), Messages * 1_000, Messages * 1_400);
        for (var i = 0; i < Messages; i++)
            await deadLetters.FishForMessageAsync(message => message is DeadLetter { Message: byte[] }, _timeout);
        Assert.Equal(Messages, metrics.Read(Undelivered, address, "no_answer"));
        Assert.Equal(Messages + 1, metrics.Read(Undelivered, address));
        Assert.Equal(0, metrics.Read("actorudp.queue.size", address, "overflow"));
    }
}
