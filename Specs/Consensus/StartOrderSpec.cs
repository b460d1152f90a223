namespace ActorUdp.Specs.Consensus;

/// <summary>Nodes that a test creates while no virtual time passes have started at the same time.</summary>
public sealed class StartOrderSpec
{
    [Fact]
    public async Task A_node_reaches_one_that_is_created_right_after_it()
    {
        await using var engines = new SimulatedEngines();
        var a = engines.Start("a");
        a.Transport.Replicas.Add(1, 2, new PeerAddress("b", 9000));
        var reachable = await engines.Begin("a", () => a.Transport.WaitUntilReachableAsync(1, 2));

        var b = engines.Start("b");

        Assert.Equal(MessageResult.Accepted, a.Send(to: 2, [1]));
        await engines.Until(() => reachable.IsCompleted && b.Messages.Count == 1);
        Assert.Empty(a.Unreachable);
    }
}
