using ActorUdp.Remote;
using ActorUdp.Remote.Messages;
using Akka.Dispatch.SysMsg;

namespace ActorUdp.Specs.Remote;

/// <summary>Only the turn of a peer's sender may use what the node knows about the peer.</summary>
public sealed class OwnershipSpec : NodesSpec
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task State_that_works_in_the_turn_fails_anywhere_else()
    {
        RemoteNode a = Start("a", Remoting.Udp), b = Start("b", Remoting.Udp);
        await a.Reaches(b);
        var peer = NodeWiring.Of(a.System)!.Peers.Of(b.Address);
        var link = peer.Link();
        Action[] uses =
        [
            () => _ = link.Route,
            () => _ = link.SecondPath,
            () => _ = link.Socket,
            () => link.Connection.OnTimeout(link.Services.Clock.Now),
            () => _ = AkkaLink.Of(link),
            () => _ = peer.Reported,
            () => peer.Snapshot = peer.Snapshot with { },
            () => peer.OverflowQueue.Move(RouteState.Udp),
        ];
        var inTurn = new TaskCompletionSource<Exception?>(TaskCreationOptions.RunContinuationsAsynchronously);

        peer.Post((_, _) => inTurn.SetResult(Record.Exception(() => Array.ForEach(uses, use => use()))));

        Assert.Null(await inTurn.Task.WaitAsync(_timeout));
        Assert.All(uses, use => Assert.Contains("outside of its turn", Assert.Throws<InvalidOperationException>(use).Message));
    }

    [Fact]
    public async Task Messages_of_several_threads_stay_in_order_while_links_replace_each_other()
    {
        const int Threads = 3, Messages = 3_000;
        RemoteNode a = Start("a", Remoting.Udp), b = Start("b", Remoting.Udp);
        var probe = b.Probe("probe");
        var target = (UdpActorRef)a.Provider.ResolveActorRef($"{b.Address}/system/probe");
        await a.Reaches(b);

        // A link that closes in order loses nothing. Messages that it refuses move to the next one.
        await Task.WhenAll(Enumerable.Range(0, Threads).Select(thread => Task.Run(async () =>
        {
            for (var i = 0; i < Messages; i++)
            {
                target.Tell((thread * Messages) + i);
                if (i % 300 != 299)
                    continue;
                await target.Ask<ActorIdentity>(new Identify(0), _timeout);
                if (thread == 0)
                    _ = target.Peer.Link().Close(CloseReason.Requested);
            }
        })));

        var next = new int[Threads];
        for (var i = 0; i < Threads * Messages; i++)
        {
            var number = await probe.ExpectMsgAsync<int>(_timeout);
            Assert.Equal(next[number / Messages]++, number % Messages);
        }
    }

    [Fact]
    public async Task A_burst_of_system_messages_is_no_reason_for_a_quarantine()
    {
        RemoteNode a = Start("a", Remoting.Udp), b = Start("b", Remoting.Udp);
        b.Echo("echo");
        var echo = (UdpActorRef)await a.Resolve(b, "echo");
        var (peer, missing) = (echo.Peer, (UdpActorRef)a.Provider.ResolveActorRef($"{b.Address}/user/missing"));

        // They all arrive before the next turn, as if the transport's thread had been paused.
        peer.Post((_, _) =>
        {
            for (var i = 0; i < 25_000; i++)
                missing.SendSystemMessage(new Terminate());
        });
        await a.Reaches(b);
        await Eventually.Holds(() => !peer.HasWaiting, () => "They still wait.");

        Assert.Equal("after", await echo.Ask<string>("after", _timeout));
        Assert.False(NodeWiring.Of(a.System)!.Quarantines.IsBlocked(peer.Name, b.Uid));
    }
}
