using System.Net;
using Akka.Actor.Setup;

namespace ActorUdp.Specs.Remote.Paths;

/// <summary>A node without an address only listens on loopback, and still gets the replies of other machines.</summary>
public sealed class ConfinedClientSpec : NodesSpec
{
    private static readonly TimeSpan _timeLimit = TimeSpan.FromSeconds(60);

    // The client seems to run on a machine whose ports can't be reached.
    private readonly Firewall _otherMachine = new() { Nat = IPAddress.Parse("192.0.2.1") };

    [Fact]
    public Task An_Akka_node_replies_to_its_channel() =>
        AssertReplies(Start("server", Remoting.Udp, firewall: _otherMachine).System);

    [Fact]
    public async Task So_does_a_node_that_only_has_channels()
    {
        var bootstrap = BootstrapSetup.Create().WithConfig("akka.loglevel = OFF, actor-udp.path = udp");
        var server = ActorSystem.Create("server", ActorSystemSetup.Create(bootstrap, _otherMachine.Setup));

        await AssertReplies(server);
        await server.Terminate();
    }

    private async Task AssertReplies(ActorSystem system)
    {
        var server = UdpTransport.Get(system);
        var client =
            UdpTransport.Get(Start("client", Remoting.Udp, "akka.remote.dot-netty.tcp.public-hostname = 0.0.0.0").System);
        var reply = new TaskCompletionSource<byte>(TaskCreationOptions.RunContinuationsAsynchronously);
        server.Register("double", (in ReceivedPayload number) => number.ReplyTo!.TrySend([(byte)(2 * number.Payload[0])]));
        client.Register("result", (in ReceivedPayload result) => reply.TrySetResult(result.Payload[0]));

        client.Open(server.LocalAddress, ChannelKind.Ordinary, "double", replyTo: "result").TrySend([21]);

        Assert.Equal(42, await reply.Task.WaitAsync(_timeLimit));
    }
}
