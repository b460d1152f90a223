using ActorUdp.Remote;
using ActorUdp.Remote.Messages;

namespace ActorUdp.Specs.Remote.Paths;

/// <summary>The path to a node that stops or restarts.</summary>
public sealed class MissingNodeSpec : TwoPathsSpec
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_node_that_restarts_is_reached_over_TCP_again()
    {
        var firewall = new Firewall { IsClosed = true };
        RemoteNode a = Start("a", firewall: firewall), old = Start("b");
        await NumberedMessages.Start(a, old).Stop();
        await a.HasPath(old.Address, RemotePath.Tcp);
        var deadLetters = a.Subscribe(typeof(DeadLetter));

        await old.DisposeAsync();
        var restarted = Start("b", port: old.Address.Port!.Value);

        await Task.WhenAll(a.Reaches(restarted), restarted.Reaches(a));
        await Task.WhenAll(NumberedMessages.BothWays(a, restarted).Select(m => m.Stop()));
        await HavePath(a, restarted, RemotePath.Tcp);
        while (deadLetters.HasMessages)
        {
            // The transport's own datagrams aren't the application's messages.
            Assert.IsNotType<byte[]>(deadLetters.ExpectMsg<DeadLetter>().Message);
        }
    }

    [Fact]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    public async Task A_node_that_starts_after_messages_to_it_were_given_up_is_reached_over_UDP_again()
    {
        var firewall = new Firewall { IsClosed = true };
        RemoteNode a = Start("a", GivesUpSoon, firewall: firewall), old = Start("b");
        await old.DisposeAsync();
        var deadLetters = a.Subscribe(typeof(DeadLetter));
        a.Provider.ResolveActorRef($"{old.Address}/user").Tell("a message");
        await deadLetters.FishForMessageAsync(message => message is DeadLetter { Message: "a message" }, _timeout);

        var restarted = Start("b", port: old.Address.Port!.Value);
        await a.Reaches(restarted);
        await a.HasPath(restarted.Address, RemotePath.Tcp);

        firewall.IsClosed = false;
        await a.HasPath(restarted.Address, RemotePath.Udp);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_node_that_starts_after_messages_to_it_were_given_up_gets_the_reply_to_its_first_question()
    {
        // Over TCP, it takes some time until the reply has a path.
        RemoteNode a = Start("a", GivesUpSoon, firewall: new Firewall { IsClosed = true }), old = Start("b");
        a.Echo("echo");
        await old.DisposeAsync();
        var deadLetters = a.Subscribe(typeof(DeadLetter));
        a.Provider.ResolveActorRef($"{old.Address}/user").Tell("a message");
        await deadLetters.FishForMessageAsync(message => message is DeadLetter { Message: "a message" }, _timeout);

        var restarted = Start("b", port: old.Address.Port!.Value);

        Assert.Equal(
            "hello", await restarted.Provider.ResolveActorRef($"{a.Address}/user/echo").Ask<string>("hello", _timeout / 2));
    }

    [Fact]
    public async Task A_node_that_stops_answering_has_no_path_and_is_missing()
    {
        RemoteNode a = Start("a", GivesUpSoon), b = Start("b");
        await a.Reaches(b);
        await a.HasPath(b.Address, RemotePath.Udp);
        RemotePeer peer = NodeWiring.Of(a.System)!.Peers.Single(peer => peer.Address.Equals(b.Address));
        Assert.False(peer.IsMissing);
        var log = a.Subscribe(typeof(Warning));

        await b.Vanish();

        // Nodes that no message waits for are forgotten.
        a.Provider.ResolveActorRef($"{b.Address}/user").Tell("waits");

        await Eventually.Holds(() => peer.IsMissing, () => $"{NodeWiring.Of(a.System)!.Statuses.StatusOf(peer)}");
        Assert.Equal(RemotePath.None, NodeWiring.Of(a.System)!.Statuses.StatusOf(peer).Path);
        await log.FishForMessageAsync(
            line => $"{line}".Contains("gives them up earlier if it watches an actor there", StringComparison.Ordinal), _timeout);
    }
}
