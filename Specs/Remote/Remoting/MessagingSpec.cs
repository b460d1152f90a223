using ActorUdp.Remote;
using Akka.Routing;

namespace ActorUdp.Specs.Remote;

/// <summary>Messages between actors of different nodes.</summary>
public sealed class MessagingSpec : IAsyncLifetime
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    private readonly RemoteNode _a = RemoteNode.Start("a");
    private readonly RemoteNode _b = RemoteNode.Start("b");

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _a.DisposeAsync();
        await _b.DisposeAsync();
    }

    [Fact]
    public async Task An_actor_answers_over_UDP()
    {
        _b.Echo("echo");
        var echo = await _a.Resolve(_b, "echo");

        Assert.Equal("hi", await echo.Ask<string>("hi", _timeout));
        Assert.Equal(RemotePath.Udp, _a.PathTo(_b.Address));
        Assert.Equal(RemotePath.Udp, _b.PathTo(_a.Address));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Messages_to_an_actor_arrive_in_order_whatever_their_size_and_type()
    {
        _b.Echo("echo");
        var echo = await _a.Resolve(_b, "echo");
        var probe = _a.Probe();
        object[] messages = [.. Enumerable.Range(0, 2_000).Select(object (i) => (i % 4) switch
        {
            0 => i,
            1 => $"text {i}",
            2 => new byte[i * 50],
            _ => new Identify(i),
        })];

        foreach (var message in messages)
            echo.Tell(message, probe);
        foreach (var message in messages)
        {
            var received = await probe.ReceiveOneAsync(_timeout);
            Assert.Equal(Describe(message), Describe(received));
        }
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("waiting")]
    [InlineData("router")]
    public async Task A_full_mailbox_delays_only_its_lane(string recipient)
    {
        await using var node = RemoteNode.Start("node", settings: """
            small.mailbox-type = "Akka.Dispatch.BoundedMailbox, Akka"
            small.mailbox-capacity = 1
            small.mailbox-push-timeout-time = 60s
            """);
        using var isOpen = new ManualResetEventSlim(initialState: true);
        node.System.ActorOf(Props.Create(() => new WaitingActor(isOpen)).WithMailbox("small"), "waiting");
        node.System.ActorOf(Props.Empty.WithRouter(new RoundRobinGroup("/user/waiting")), "router");
        var waiting = await _a.Resolve(node, recipient);
        var probe = _a.Probe();
        for (byte i = 0; i < 5; i++)
        {
            waiting.Tell(new[] { i }, probe);
            Assert.Equal([i], await probe.ExpectMsgAsync<byte[]>(_timeout));
        }

        isOpen.Reset();
        try
        {
            for (byte i = 0; i < 5; i++)
                waiting.Tell(new[] { i }, probe);
            var others = Enumerable.Range(0, 8).Select(i =>
                _a.Provider.ResolveActorRef($"{node.Address}{node.Echo($"echo{i}").Path.ToStringWithoutAddress()}"));
            Assert.Equal("hi", await await Task.WhenAny([.. others.Select(other => other.Ask<string>("hi", _timeout))]));
            Assert.False(probe.HasMessages);
        }
        finally
        {
            isOpen.Set();
        }
    }

    [Fact]
    public async Task References_in_messages_work_at_the_other_node()
    {
        _b.Echo("echo");
        var echo = await _a.Resolve(_b, "echo");
        var probe = _a.Probe();

        var returned = await echo.Ask<IActorRef>(probe.Ref, _timeout);

        Assert.Equal(probe.Ref, returned);
    }

    [Fact]
    public async Task An_actor_that_restarts_under_the_same_name_gets_messages_to_its_path()
    {
        var first = _b.Echo("echo");
        var selection = _a.System.ActorSelection(new RootActorPath(_b.Address) / "user" / "echo");
        Assert.Equal(1, await selection.Ask<int>(1, _timeout));
        var old = await selection.ResolveOne(_timeout);
        var probe = _a.Probe();
        await probe.WatchAsync(old);

        await first.GracefulStop(_timeout);
        await probe.ExpectTerminatedAsync(old, _timeout);
        await _b.HasFreeName("echo");
        _b.Echo("echo");

        Assert.Equal(2, await selection.Ask<int>(2, _timeout));
        Assert.NotEqual(old, await selection.ResolveOne(_timeout));
    }

    [Fact]
    public async Task A_path_without_an_actor_works_as_soon_as_the_actor_starts()
    {
        var early = _a.Provider.ResolveActorRef($"{_b.Address}/user/late");
        early.Tell("lost", _a.Probe());
        Assert.Null((await early.Ask<ActorIdentity>(new Identify(1), _timeout)).Subject);

        _b.Echo("late");

        Assert.Equal("hi", await early.Ask<string>("hi", _timeout));
    }

    [Fact]
    public async Task A_message_that_cannot_be_serialized_becomes_one_dead_letter()
    {
        _b.Echo("echo");
        var echo = await _a.Resolve(_b, "echo");
        var deadLetters = _a.Subscribe(typeof(DeadLetter));
        var broken = new Broken();

        echo.Tell(broken);
        echo.Tell("after");

        Assert.Same(broken, (await deadLetters.ExpectMsgAsync<DeadLetter>(_timeout)).Message);
        Assert.Equal("hi", await echo.Ask<string>("hi", _timeout));
        await deadLetters.ExpectNoMsgAsync(TimeSpan.Zero);
    }

    [Fact]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    public async Task A_message_of_the_maximum_size_arrives_and_a_larger_one_is_rejected()
    {
        _b.Echo("echo");
        var echo = await _a.Resolve(_b, "echo");
        var deadLetters = _a.Subscribe(typeof(DeadLetter));
        var warnings = _a.Subscribe(typeof(Warning));
        var largest = new byte[64 << 20];
        new Random(1).NextBytes(largest);

        var returned = await echo.Ask<byte[]>(largest, _timeout);
        Assert.True(largest.AsSpan().SequenceEqual(returned));
        echo.Tell(new byte[largest.Length + 1]);

        await deadLetters.ExpectMsgAsync<DeadLetter>(_timeout);
        await warnings.FishForMessageAsync(
            message => message.ToString()!.Contains("actor-udp.maximum-message-size", StringComparison.Ordinal), _timeout);
    }

    [Fact]
    public async Task A_message_that_only_the_other_node_finds_too_large_does_not_block_later_ones()
    {
        await using var c = RemoteNode.Start("c", settings: "actor-udp.maximum-message-size = 300000");
        c.Echo("echo");
        var echo = await _a.Resolve(c, "echo");
        var deadLetters = _a.Subscribe(typeof(DeadLetter));
        var large = new byte[400_000];

        echo.Tell(large);

        Assert.Equal("hi", await echo.Ask<string>("hi", TimeSpan.FromSeconds(20)));
        Assert.Same(large, (await deadLetters.ExpectMsgAsync<DeadLetter>(_timeout)).Message);
    }

    /// <summary>The length is enough for the arrays, because all of them differ in it.</summary>
    private static string Describe(object message) => message switch
    {
        Identify identify => $"identity {identify.MessageId}",
        ActorIdentity identity => $"identity {identity.MessageId}",
        byte[] bytes => $"{bytes.Length} bytes",
        _ => $"{message}",
    };

    private sealed class Broken
    {
        public string Text => throw new InvalidOperationException("This message is broken.");
    }

    /// <summary>Answers when it may.</summary>
    private sealed class WaitingActor(ManualResetEventSlim mayAnswer) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            mayAnswer.Wait(_timeout);
            Sender.Tell(message);
        }
    }
}
