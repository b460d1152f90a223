using ActorUdp.Remote;
using ActorUdp.Remote.Messages;

namespace ActorUdp.Specs.Remote;

/// <summary>A process ends with open questions. The next one at its address must only get the answers to its own.</summary>
public sealed class RestartedCallerSpec : NodesSpec
{
    // The answers would wait for the next process, also on a busy machine.
    private const string LongTimeouts = "akka.remote { retry-gate-closed-for = 60 s, dot-netty.tcp.connection-timeout = 60 s }";

    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(Remoting.Udp)]
    [InlineData(Remoting.DotNetty)]
    public async Task A_stored_path_of_a_caller_names_none_of_a_later_process(Remoting remoting)
    {
        RemoteNode server = Start("server", remoting), first = Start("client", Remoting.Udp);
        var accounts = server.Probe();
        _ = Reference(first, server, accounts).Ask<string>("old");
        var stored = (await Caller(accounts, "old")).Path.ToSerializationFormat();
        await first.DisposeAsync();
        var next = Start("client", Remoting.Udp, port: first.Address.Port!.Value);
        var answer = Reference(next, server, accounts).Ask<string>("new", _timeout);
        var caller = await Caller(accounts, "new");

        server.Provider.ResolveActorRef(stored).Tell("old");
        caller.Tell("new");

        Assert.Equal("new", await answer);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(Remoting.Udp, Remoting.Udp, false, false)]
    [InlineData(Remoting.Udp, Remoting.Udp, true, false)]
    [InlineData(Remoting.Udp, Remoting.Udp, true, true)]
    [InlineData(Remoting.Udp, Remoting.DotNetty, false, true)]
    [InlineData(Remoting.DotNetty, Remoting.DotNetty, false, false)]
    [InlineData(Remoting.DotNetty, Remoting.DotNetty, false, true)]
    [InlineData(Remoting.DotNetty, Remoting.DotNetty, true, false)]
    [InlineData(Remoting.DotNetty, Remoting.Udp, false, true)]
    public async Task An_answer_for_a_numbered_caller_does_not_wait_for_a_later_process(
        Remoting before, Remoting after, bool isForwarded, bool wasConnected)
    {
        RemoteNode server = Start("server", Remoting.Udp, LongTimeouts), first = Start("client", before);
        var accounts = server.Probe();
        var deadLetters = server.Subscribe(typeof(DeadLetter));
        if (wasConnected)
            await server.Reaches(first);
        var (old, _) = await Ask(first, isForwarded ? Start("proxy", Remoting.Udp) : null, server, accounts, "old");
        var stored = ((ExtendedActorSystem)server.System).Provider.ResolveActorRef(old.Path.ToSerializationFormat());
        await first.DisposeAsync();
        await server.HasPath(first.Address, RemotePath.None);

        old.Tell("old");
        stored.Tell("stored");
        await FindsNobody(server, (UdpActorRef)old);
        var (caller, answer) = await Ask(Start("client", after, port: first.Address.Port!.Value), null, server, accounts, "new");
        old.Tell("later");
        stored.Tell("stored");
        caller.Tell("new");

        Assert.Equal("new", await answer);
        await deadLetters.FishForMessageAsync(message => message is DeadLetter { Message: "old" }, _timeout);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task A_late_answer_for_a_numbered_caller_that_has_crashed_does_not_reach_its_successor(
        bool isForwarded, bool isForgotten)
    {
        RemoteNode server = Start("server", Remoting.Udp), first = Start("client", Remoting.Udp);
        var proxy = isForwarded ? Start("proxy", Remoting.Udp) : null;
        var accounts = server.Probe();
        var (old, _) = await Ask(first, proxy, server, accounts, "old");
        await server.Reaches(first);
        await first.Vanish();
        if (isForgotten)
            await Forget(server, first);
        var next = Start("client", Remoting.Udp, port: first.Address.Port!.Value);
        var (caller, answer) = await Ask(next, proxy, server, accounts, "new");
        await server.Reaches(next);

        old.Tell("old");
        caller.Tell("new");

        Assert.Equal("new", await answer);
    }

    [Fact]
    public async Task A_numbered_caller_gets_its_answer_although_its_node_was_forgotten_meanwhile()
    {
        RemoteNode server = Start("server", Remoting.Udp), client = Start("client", Remoting.Udp);
        var (caller, answer) = await Ask(client, Start("proxy", Remoting.Udp), server, server.Probe(), "question");
        await server.Reaches(client);
        await Forget(server, client);

        caller.Tell("answer");

        Assert.Equal("answer", await answer);
    }

    [Fact]
    public async Task A_numbered_caller_without_TCP_gets_the_answer_to_a_forwarded_question()
    {
        var server = Start("server", Remoting.Udp);
        var client = Start("client", Remoting.Udp, """
            akka.remote.enabled-transports = [akka.remote.actor-udp]
            akka.remote.actor-udp.transport-class = "ActorUdp.Remote.UdpAddressTransport, ActorUdp.Remote"
            akka.remote.actor-udp { hostname = 127.0.0.1, port = 0 }
            """);
        var (caller, answer) = await Ask(client, Start("proxy", Remoting.Udp), server, server.Probe(), "question");

        caller.Tell("answer");

        Assert.Equal("answer", await answer);
    }

    /// <summary>Asks with the same name in each process, as nodes with DotNetty and with ActorUdp 0.4.0 do.</summary>
    private static async Task<(IActorRef Caller, Task<string> Answer)> Ask(
        RemoteNode client, RemoteNode? proxy, RemoteNode server, TestProbe accounts, string question)
    {
        var answer = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        var caller = new FutureActorRef<string>(answer, client.Provider.TempContainer.Path / "abc", client.Provider);
        client.Provider.RegisterTempActor(caller, caller.Path);
        IActorRef sender = caller;
        if (proxy?.Probe() is { } forwarder)
        {
            Reference(client, proxy, forwarder).Tell(question, caller);
            sender = await Caller(forwarder, question);
        }
        Reference(proxy ?? client, server, accounts).Tell(question, sender);
        return (await Caller(accounts, question), answer.Task.WaitAsync(_timeout));
    }

    /// <summary>Waits for the attempt to connect in which DotNetty would drop the answer.</summary>
    private static Task FindsNobody(RemoteNode server, UdpActorRef caller) => Eventually.Holds(
        () => caller.Peer.Snapshot.WaitedAt is > PeerSnapshot.Never and var told && caller.Peer.NoProcessTimes.OnTcp >= told,
        () => $"{server.Address} doesn't try to connect.");

    /// <summary>Ends the link, as happens when a port is closed and no message waits for it.</summary>
    private static Task Forget(RemoteNode server, RemoteNode client) => Eventually.Holds(
        () =>
        {
            var peer = NodeWiring.Of(server.System)!.Peers.Find(client.Address);
            peer?.Snapshot.Link?.Drop(UndeliveredReason.GaveUp);
            return peer is null;
        },
        () => $"{server.Address} still knows {client.Address}.");

    private static async Task<IActorRef> Caller(TestProbe asked, string question)
    {
        await asked.ExpectMsgAsync(question, _timeout);
        return asked.LastSender;
    }

    private static IActorRef Reference(RemoteNode from, RemoteNode to, TestProbe actor) =>
        from.Provider.ResolveActorRef(actor.Ref.Path.ToSerializationFormatWithAddress(to.Address));
}
