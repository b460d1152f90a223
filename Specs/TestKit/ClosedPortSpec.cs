using ActorUdp.Specs.TestKit.Support;

namespace ActorUdp.Specs.TestKit;

/// <summary>Few messages wait for a process that has ended. All wait for one that is only silent.</summary>
public sealed class ClosedPortSpec : NetworkSpec
{
    private const int MiB = 1 << 20, Recipients = 8, Messages = 48;

    private readonly byte[] _document = new byte[MiB];

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("auto")]
    [InlineData("udp")]
    [InlineData("tcp")]
    public async Task Messages_for_a_node_that_has_crashed_use_little_memory_and_it_gets_later_ones_after_a_restart(string path)
    {
        var (client, targets, _) = await Connect(path);
        var deadLetters = Events(client, typeof(DeadLetter));
        await Network.Crash("server");
        await Send(targets, "lost", count: 3, S(1));

        await Send(targets, _document, 3 * Messages, Ms(10));

        var dead = All<DeadLetter>(deadLetters).Count(letter => letter.Message is byte[]);
        Assert.InRange(dead, (3 * Messages) - 34, 3 * Messages);
        var inbox = Listen(await Network.Restart("server"));
        await Send(targets, "again", count: 1, S(6));
        await Send(targets, "again", count: 1, S(2));
        Assert.Contains("again", All<string>(inbox));
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("auto")]
    [InlineData("tcp")]
    public async Task A_node_that_is_only_silent_gets_all_messages(string path)
    {
        var (_, targets, inbox) = await Connect(path);
        Network.Isolate("server");
        await Send(targets, "first", count: 3, S(1));
        await Send(targets, _document, Messages, Ms(100));

        Network.HealAll();

        var received = 0;
        await Network.Until(() => (received += All<byte[]>(inbox).Count) == Messages, S(60));
    }

    private async Task<(SimulatedNode Client, IActorRef[] Targets, TestProbe Inbox)> Connect(string path)
    {
        var settings = $"akka {{ actor.provider = remote, log-dead-letters = off }}\nactor-udp.path = {path}";
        SimulatedNode client = Network.CreateNode("client", settings), server = Network.CreateNode("server", settings);
        var inbox = Listen(server);
        var address = ((ExtendedActorSystem)server.System).Provider.DefaultAddress;
        var provider = ((ExtendedActorSystem)client.System).Provider;
        IActorRef[] targets =
            [.. Enumerable.Range(0, Recipients).Select(name => provider.ResolveActorRef($"{address}/user/{name}"))];
        await Send(targets, "hello", count: 1, S(2));
        Assert.Equal(["hello"], All<string>(inbox));
        return (client, targets, inbox);
    }

    private TestProbe Listen(SimulatedNode node)
    {
        var inbox = CreateTestProbe(node.System);
        for (var name = 0; name < Recipients; name++)
            node.System.ActorOf(Akka.TestKit.TestActors.ForwardActor.Props(inbox), $"{name}");
        return inbox;
    }

    private async Task Send(IActorRef[] targets, object message, int count, TimeSpan pause)
    {
        for (var number = 0; number < count; number++)
        {
            await Network.AtOnce(() => targets[number % Recipients].Tell(message, ActorRefs.NoSender));
            await Network.Advance(pause);
        }
    }
}
