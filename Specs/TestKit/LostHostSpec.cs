using ActorUdp.Specs.TestKit.Support;

namespace ActorUdp.Specs.TestKit;

/// <summary>A node ends, and the host of an actor that it has deployed no longer exists.</summary>
public sealed class LostHostSpec : NetworkSpec
{
    /// <param name="isMachineLost">Whether nothing answers any more. Otherwise, the machine refuses datagrams.</param>
    /// <param name="limit">In seconds of virtual time. With Akka's failure detector, it would take more than 10.</param>
    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 7)]
    public async Task Its_parent_does_not_wait_for_the_failure_detector(bool isMachineLost, double limit)
    {
        // The tasks of a coordinated shutdown use real time.
        var shop = Network.CreateNode(
            "shop", "akka { actor.provider = remote, coordinated-shutdown.run-by-actor-system-terminate = off }");
        Network.CreateNode("warehouse", "akka.actor.provider = remote");
        var watcher = CreateTestProbe(shop.System);
        var parent = watcher.Watch(shop.System.ActorOf(Props.Create(() => new Parent()), "parent"));
        parent.Tell("book", watcher);
        await Network.Advance(S(3));
        Assert.Equal("book", watcher.ExpectMsg<string>());

        if (isMachineLost)
            Network.Isolate("warehouse");
        await Network.Crash("warehouse");
        _ = shop.System.Terminate();
        await Network.Advance(S(limit));

        watcher.ExpectTerminated(parent);
    }

    private sealed class Parent : ReceiveActor
    {
        public Parent()
        {
            var host = new RemoteScope(Address.Parse("akka.tcp://warehouse@warehouse:9000"));
            var worker = Context.ActorOf(Props.Create(() => new Worker()).WithDeploy(Deploy.None.WithScope(host)), "worker");
            ReceiveAny(worker.Forward);
        }
    }

    private sealed class Worker : ReceiveActor
    {
        public Worker() => ReceiveAny(message => Sender.Tell(message));
    }
}
