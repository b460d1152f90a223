using ActorUdp.Remote;
using ActorUdp.Remote.Messages;
using Akka.Dispatch.SysMsg;

namespace ActorUdp.Specs.Remote;

/// <summary>A process is quarantined if it has missed a system message, and not because of other messages.</summary>
public sealed class LostSystemMessagesSpec : NodesSpec
{
    private const string UdpOnly = """
        akka.remote {
          flush-wait-on-shutdown = 100 ms
          enabled-transports = ["akka.remote.actor-udp"]
          actor-udp { transport-class = "ActorUdp.Remote.UdpAddressTransport, ActorUdp.Remote", hostname = "127.0.0.1", port = 0 }
        }
        """;

    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task A_message_counts_although_the_node_was_forgotten_while_it_was_sent()
    {
        var firewall = new Firewall();
        RemoteNode a = Start("a", Remoting.Udp, UdpOnly, firewall: firewall), b = Start("b", Remoting.Udp, UdpOnly);
        var remoting = NodeWiring.Of(a.System)!;
        var recipient = (UdpActorRef)a.Provider.ResolveActorRef($"{b.Address}/user/shop");
        await a.Reaches(b);
        var forgotten = recipient.Peer;
        await Eventually.Holds(
            () =>
            {
                forgotten.Link().Drop(UndeliveredReason.Closed);
                return forgotten.IsRetired;
            },
            () => "The node isn't forgotten.");
        await a.Reaches(b);
        var (peer, link) = (recipient.Peer, recipient.Peer.Link());
        await Eventually.Holds(() => !peer.HasWaiting && link.Connection.IsDrained, () => "Messages aren't confirmed.");

        firewall.IsClosed = true;
        remoting.Sender.Continue(forgotten, new Terminate(), sender: null, recipient);
        await Eventually.Holds(() => !peer.HasWaiting, () => "The message isn't queued.");
        link.Drop(UndeliveredReason.GaveUp);

        await Eventually.Holds(() => remoting.Quarantines.IsIncomplete(peer.Name, b.Uid), () => "The loss isn't noticed.");
    }

    [Fact]
    public async Task Other_messages_do_not_extend_the_wait_of_a_system_message()
    {
        var firewall = new Firewall { IsClosed = true };
        RemoteNode a = Start("a", Remoting.Udp, UdpOnly, firewall: firewall), b = Start("b", Remoting.Udp, UdpOnly);
        var recipient = (UdpActorRef)a.Provider.ResolveActorRef($"{b.Address}/user/shop");
        var deadLetters = a.Subscribe(typeof(AllDeadLetters));
        recipient.SendSystemMessage(new Terminate());
        var link = recipient.Peer.Link();

        // Four minutes. Akka's initial-system-message-delivery-timeout is three.
        for (var i = 0; i < 24; i++)
        {
            recipient.Tell(i);
            firewall.Skip(TimeSpan.FromSeconds(10));
            for (var turns = 0; turns < 3 && recipient.Peer.HasWaiting; turns++)
            {
                var turn = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                link.Post(_ => turn.SetResult());
                await Task.WhenAny(turn.Task, Eventually.Holds(() => turn.Task.IsCompleted || link.IsRemoved, () => "No turn."));
            }
        }

        await deadLetters.FishForMessageAsync(letter => letter is AllDeadLetters { Message: Terminate }, _timeout);
    }
}
