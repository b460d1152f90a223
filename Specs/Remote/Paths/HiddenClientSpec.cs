using ActorUdp.Remote;
using ActorUdp.Specs.Remote.Security;

namespace ActorUdp.Specs.Remote.Paths;

/// <summary>Clients whose address has no open port, with real sockets. The TestKit's <c>ClientSpec</c> has more cases.</summary>
public sealed class HiddenClientSpec : SecretsSpec
{
    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(Remoting.Udp, false, "auto", RemotePath.Udp)]
    [InlineData(Remoting.Udp, true, "auto", RemotePath.Udp)]
    [InlineData(Remoting.Udp, true, "tcp", RemotePath.Tcp)]
    [InlineData(Remoting.DotNetty, false, "auto", RemotePath.AkkaRemote)]
    [InlineData(Remoting.DotNetty, true, "auto", RemotePath.AkkaRemote)]
    public async Task Answers_stored_senders_selections_and_death_watch_work(
        Remoting remoting, bool hasSecret, string path, RemotePath expected)
    {
        using var silent = Ports.OccupyUdp(out var port);
        var secret = !hasSecret
            ? ""
            : Write("both", Old) + (remoting == Remoting.DotNetty ? "actor-udp.tls.mode = accept\n" : "");
        var server = Start("server", Remoting.Udp, secret);
        var client = Start(
            "client", remoting, $"{secret}actor-udp.path = {path}\nakka.remote.dot-netty.tcp.public-port = {port}");
        TestProbe desk = server.Probe(), inbox = client.Probe();
        server.Echo("echo");

        Assert.Equal("question", await (await client.Resolve(server, "echo")).Ask<string>("question", TimeLimit));
        ActorAt(client, server, desk).Tell("hello", inbox);
        await desk.ExpectMsgAsync("hello", TimeLimit);
        var stored = desk.LastSender;
        stored.Tell("to the sender");
        await inbox.ExpectMsgAsync("to the sender", TimeLimit);
        server.System.ActorSelection(stored.Path).Tell("to the address");
        await inbox.ExpectMsgAsync("to the address", TimeLimit);
        await server.HasPath(client.Address, expected);

        await desk.WatchAsync(stored);
        client.System.Stop(inbox);
        await desk.ExpectTerminatedAsync(stored, TimeLimit);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_TCP_port_is_still_tried_while_the_flow_does_not_answer()
    {
        using var proxy = new TcpProxy();
        proxy.Stop();
        var firewall = new Firewall();
        var server = Start("server", Remoting.Udp, "actor-udp.heartbeat-interval = 1500 ms", firewall: firewall);
        var client = Start("client", Remoting.Udp, proxy.Settings);
        TestProbe desk = server.Probe(), inbox = client.Probe();
        ActorAt(client, server, desk).Tell("hello");
        await desk.ExpectMsgAsync("hello", TimeLimit);
        await UdpTransport.Get(client.System).FlushAsync(UdpTransport.Get(server.System).Core.Identity.Address, TimeLimit);

        firewall.IsClosed = true;
        ActorAt(server, client, inbox).Tell("to the address");
        await Eventually.Holds(() => UdpTransport.Get(server.System).Peers().Count == 2, () => "The flow isn't tried.");
        proxy.Start();

        await inbox.ExpectMsgAsync("to the address", TimeLimit);
    }

    [Fact]
    public async Task A_client_with_DotNetty_keeps_its_answers_when_one_with_ActorUdp_claims_its_address()
    {
        using var silent = Ports.OccupyUdp(out var port);
        var hidden = $"akka.remote.dot-netty.tcp.public-port = {port}";

        // The end of Akka's timeout must not be what makes the server ask again.
        var server = Start(
            "server", Remoting.Udp, "akka.remote { retry-gate-closed-for = 10 m, dot-netty.tcp.connection-timeout = 10 m }");
        server.Echo("echo");
        var first = await Start("client", Remoting.DotNetty, hidden).Resolve(server, "echo");

        // With TCP, it would connect there if UDP is late, also with path = udp. Akka keeps only one connection for an address.
        var withoutTcp = $$"""
            akka.remote.enabled-transports = [akka.remote.actor-udp]
            akka.remote.actor-udp.transport-class = "ActorUdp.Remote.UdpAddressTransport, ActorUdp.Remote"
            akka.remote.actor-udp { hostname = 127.0.0.1, port = 0, public-port = {{port}} }
            """;
        var other = Start("client", Remoting.Udp, withoutTcp);
        Assert.Equal(new Address("akka.tcp", "client", "127.0.0.1", port), other.Address);
        var second = await other.Resolve(server, "echo");

        Assert.Equal("first", await first.Ask<string>("first", TimeLimit));
        Assert.Equal("second", await second.Ask<string>("second", TimeLimit));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_slow_node_with_DotNetty_does_not_make_Akka_serialize_messages_again()
    {
        const int Count = 300;
        using var proxy = new TcpProxy();
        var sender = Start("a", Remoting.Udp, $"{Write("a", Old)}actor-udp.tls.mode = accept\n{ObservedSerializer.Settings}");
        var receiver = Start("b", Remoting.DotNetty, proxy.Settings + ObservedSerializer.Settings);
        var inbox = receiver.Probe();
        await sender.Reaches(receiver);
        var (open, calls) = (new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously), 0);
        ObservedSerializer.Observer.Of(sender.System).Serializing = _ =>
        {
            if (Interlocked.Increment(ref calls) == Count)
                open.SetResult();
        };
        proxy.Gate = open.Task;

        var (target, text) = (ActorAt(sender, receiver, inbox), new string('x', 100_000));
        for (var i = 0; i < Count; i++)
            target.Tell(new Numbered(text, i));

        await inbox.FishForMessageAsync<Numbered>(message => message.Number == Count - 1, TimeLimit);
        Assert.Equal(Count, calls);
    }
}
