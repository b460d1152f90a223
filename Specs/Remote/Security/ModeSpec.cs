using System.Net;
using System.Net.Sockets;
using ActorUdp.Remote;
using ActorUdp.Security;
using ActorUdp.Sockets;
using Akka.Cluster;

namespace ActorUdp.Specs.Remote.Security;

/// <summary>Who reaches a node with a secret, over both ports.</summary>
public sealed class ModeSpec : SecretsSpec
{
    private const string OnlyTcp = "actor-udp.path = tcp\n";

    [Theory]
    [InlineData("plain", "accept")]
    [InlineData("accept", "use")]
    [InlineData("use", "require")]
    [Trait("Category", "Slow")]
    public Task Neighbouring_modes_work_together(string first, string second) =>
        Task.WhenAll(((string[])["", OnlyTcp]).Select(async path =>
        {
            RemoteNode a = Start("a", Remoting.Udp, Settings(first) + path),
                b = Start("b", Remoting.Udp, Settings(second) + path);

            await Task.WhenAll(NumberedMessages.BothWays(a, b).Select(messages => messages.Stop()));

            Assert.Equal("akka.tcp", b.Address.Protocol);
        }));

    [Fact]
    public async Task With_accept_DotNetty_works_with_its_frame_size_and_byte_order()
    {
        const string Frames = "akka.remote.dot-netty.tcp { maximum-frame-size = 1 MiB, byte-order = big-endian }";
        RemoteNode node = Start("a", Remoting.Udp, Settings("accept") + Frames), other = Start("b", Remoting.DotNetty, Frames);
        node.Echo("echo");

        var answer = await (await other.Resolve(node, "echo")).Ask<byte[]>(new byte[900_000], TimeLimit);

        Assert.Equal(900_000, answer.Length);
        await HasIssuers(node, Issuer.None);
        Assert.All(TlsOf(node).Streams.Keys, stream => Assert.Equal(other.Address.Port, stream.Peer.Port));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task With_require_all_others_are_refused_and_named()
    {
        var node = Start("a", "", Old);
        TestProbe inbox = node.Probe(), log = node.Subscribe(typeof(Warning));
        (Remoting, string, string?)[] others =
        [
            (Remoting.DotNetty, "", null), (Remoting.Udp, OnlyTcp, null), (Remoting.Udp, "", "has dialed without TLS"),
            (Remoting.Udp, Write("b", New, Old), "same secret"), (Remoting.Udp, Write("c", New, Old) + OnlyTcp, "same secret"),
        ];

        foreach (var (remoting, settings, cause) in others)
        {
            var other = Start("b", remoting, settings + "akka.remote.flush-wait-on-shutdown = 100 ms");
            ActorAt(other, node, inbox).Tell("hello");
            await Logs(log, cause ?? $"It calls itself 127.0.0.1:{other.Address.Port}");
        }

        await Start("d", OnlyTcp, Old).Reaches(node);
        Assert.False(inbox.HasMessages);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public Task A_first_seed_node_that_is_refused_over_TCP_starts_no_second_cluster() => Task.WhenAll(
        IsHeldBack(Settings("require"), "", "answers only without TLS"),
        IsHeldBack(Settings("accept"), Settings("require"), "requires TLS"),
        IsHeldBack("", Settings("require"), "requires TLS"),
        IsHeldBack(Write("other", New, Old), Settings("require"), "refuses this node's certificate"));

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Silent_connections_are_limited_and_keep_nobody_out()
    {
        var node = Start("a", OnlyTcp + "akka.remote.dot-netty.tcp.connection-timeout = 5 m", Old);
        var silent = Enumerable.Range(0, TcpDialers.MaximumPerHost + 1).Select(_ => new TcpClient()).ToList();
        foreach (var client in silent)
            await client.ConnectAsync(IPAddress.Loopback, node.Address.Port!.Value);

        await Task.WhenAny(silent.Select(client => client.Client.ReceiveAsync(new byte[1]))).WaitAsync(TimeLimit);
        await Start("b", OnlyTcp, Old).Reaches(node);

        silent.ForEach(client => client.Dispose());
    }

    [Fact]
    public async Task A_handshake_has_a_time_limit()
    {
        var node = Start("a", "akka.remote.dot-netty.tcp.connection-timeout = 200 ms", Old);
        using var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, node.Address.Port!.Value);

        Assert.Equal(0, await client.Client.ReceiveAsync(new byte[1]).WaitAsync(TimeLimit));
    }

    [Theory]
    [InlineData("actor-udp.tls.mode = use, akka.remote.dot-netty.tcp.enable-ssl = on", "is weaker than")]
    [InlineData("akka.remote.dot-netty.tcp.transport-class = Other", "can't protect this transport")]
    [InlineData("akka.remote.dot-netty.tcp.maximum-frame-size = 100b", "at least 32000")]
    public void Settings_of_Akka_that_do_not_fit_prevent_the_start(string settings, string cause) => Assert.Contains(
        cause, Assert.Throws<ConfigurationException>(() => Start("a", settings, Old)).Message, StringComparison.Ordinal);

    private static async Task IsHeldBack(string own, string others, string cause)
    {
        await using var seed = RemoteNode.Start("shop", settings: others + OnlyTcp, isClustered: true);
        await using var first = RemoteNode.Start("shop", settings: own + OnlyTcp, isClustered: true);
        var log = first.Subscribe(typeof(Warning));

        Cluster.Get(first.System).JoinSeedNodes([first.Address, seed.Address]);

        await Logs(log, "This node doesn't start a new cluster");
        await Eventually.Holds(
            () => NodeWiring.Of(first.System)!.Cluster!.JoinProblem?.Contains(cause, StringComparison.Ordinal) == true,
            () => cause);
        Assert.Empty(Cluster.Get(first.System).State.Members);
    }

    private string Settings(string mode) => mode == "plain" ? "" : $"{Write(mode, Old)}actor-udp.tls.mode = {mode}\n";
}
