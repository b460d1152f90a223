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

    [Theory]
    [InlineData("auto", true)]
    [InlineData("auto", false)]
    [InlineData("udp", true)]
    [InlineData("tcp", true)]
    public async Task A_request_that_has_outlived_a_refusal_is_dropped_when_its_Ask_has_ended(string path, bool isOrderly)
    {
        var (client, targets, _) = await Connect(path);
        var deadLetters = Events(client, typeof(DeadLetter));
        await (isOrderly ? Network.Stop("server") : Network.Crash("server"));
        await Send(targets, "finds the port closed", count: 2, S(1));
        await Ask(targets[0], "ended", Ms(500));
        await Ask(targets[0], "awaited", S(30));
        await Network.Advance(S(1.5));

        var inbox = Listen(await Network.Restart("server"));
        await Network.Advance(S(6));

        Assert.Equal(["awaited"], All<string>(inbox).Except(["finds the port closed"]));
        Assert.Contains(All<DeadLetter>(deadLetters), letter => letter.Message is "ended");
    }

    [Fact]
    public async Task A_request_that_only_waits_for_a_silent_node_arrives_after_its_Ask_has_ended()
    {
        var (_, targets, inbox) = await Connect("auto");
        Network.Isolate("server");
        await Ask(targets[0], "late", Ms(500));
        await Network.Advance(S(10));

        Network.HealAll();

        await Network.Until(() => All<string>(inbox).Contains("late"), S(60));
    }

    private Task Ask(IActorRef target, string request, TimeSpan timeout) => Network.AtOnce(() => target.Ask(request, timeout));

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
