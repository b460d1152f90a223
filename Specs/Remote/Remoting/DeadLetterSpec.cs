namespace ActorUdp.Specs.Remote;

/// <summary>What happens to messages that can't be sent.</summary>
public sealed class DeadLetterSpec : NodesSpec
{
    // How long messages to a closed port wait.
    private const string Settings = "akka.remote.retry-gate-closed-for = 500 ms";

    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(Remoting.Udp)]
    [InlineData(Remoting.DotNetty)]
    public async Task Questions_to_a_missing_node_are_answered(Remoting remoting)
    {
        var a = Start("a", remoting, Settings);
        var gone = await StartAndStop(remoting);
        var probe = a.Probe();

        a.Provider.ResolveActorRef($"{gone}/user/shop").Tell(new Identify(1), probe);
        var direct = await probe.ExpectMsgAsync<ActorIdentity>(_timeout);
        a.System.ActorSelection($"{gone}/user/shop").Tell(new Identify(2), probe);
        var selected = await probe.ExpectMsgAsync<ActorIdentity>(_timeout);

        Assert.Equal((1, ActorRefs.Nobody), (direct.MessageId, direct.Subject));
        Assert.Equal((2, null), (selected.MessageId, selected.Subject));
        await Assert.ThrowsAsync<ActorNotFoundException>(() => a.System.ActorSelection($"{gone}/user/shop").ResolveOne(_timeout));
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(Remoting.Udp)]
    [InlineData(Remoting.DotNetty)]
    public async Task A_message_to_a_selection_becomes_a_dead_letter_without_its_envelope(Remoting remoting)
    {
        var a = Start("a", remoting, Settings);
        var gone = await StartAndStop(remoting);
        var deadLetters = a.Subscribe(typeof(DeadLetter));
        var probe = a.Probe();

        a.System.ActorSelection($"{gone}/user/shop").Tell("lost", probe);

        var lost = await deadLetters.ExpectMsgAsync<DeadLetter>(_timeout);
        Assert.Equal(("lost", probe.Ref), (lost.Message, lost.Sender));
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(Remoting.Udp)]
    [InlineData(Remoting.DotNetty)]
    public async Task A_message_that_suppresses_dead_letters_is_not_one(Remoting remoting)
    {
        var a = Start("a", remoting, Settings);
        var gone = await StartAndStop(remoting);
        var deadLetters = a.Subscribe(typeof(AllDeadLetters));

        a.Provider.ResolveActorRef($"{gone}/user/shop").Tell(new Quiet());

        var lost = await deadLetters.FishForMessageAsync(letter => letter is AllDeadLetters { Message: Quiet }, _timeout);
        Assert.IsType<SuppressedDeadLetter>(lost);
    }

    [Theory]
    [InlineData(Remoting.Udp)]
    [InlineData(Remoting.DotNetty)]
    public async Task Actors_of_a_quarantined_node_count_as_terminated(Remoting remoting)
    {
        RemoteNode a = Start("a", remoting), b = Start("b", remoting);
        b.Echo("shop");
        var shop = await a.Resolve(b, "shop");
        var probe = a.Probe();
        ((IRemoteActorRefProvider)a.Provider).Quarantine(b.Address, b.Uid);

        await probe.WatchAsync(shop);

        // Before the failure detector notices that the node doesn't answer.
        await probe.ExpectTerminatedAsync(shop, TimeSpan.FromSeconds(8));
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(Remoting.Udp)]
    [InlineData(Remoting.DotNetty)]
    public async Task Actors_of_a_missing_node_count_as_terminated(Remoting remoting)
    {
        // The failure detector doesn't notice the node.
        const string longPause = $"{Settings}, akka.remote.watch-failure-detector.acceptable-heartbeat-pause = 1 h";
        var a = Start("a", remoting, longPause);
        var shop = a.Provider.ResolveActorRef($"{await StartAndStop(remoting)}/user/shop");
        var probe = a.Probe();

        await probe.WatchAsync(shop);

        var terminated = await probe.ExpectTerminatedAsync(shop, _timeout);
        Assert.False(terminated.ExistenceConfirmed);
    }

    private async Task<Address> StartAndStop(Remoting remoting)
    {
        var node = Start("b", remoting);
        await node.DisposeAsync();
        return node.Address;
    }

    private sealed record Quiet : IDeadLetterSuppression;
}
