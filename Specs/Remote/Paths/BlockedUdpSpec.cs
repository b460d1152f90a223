using ActorUdp.Remote;

namespace ActorUdp.Specs.Remote.Paths;

/// <summary>Messages take Akka's TCP connection if UDP is blocked from the start.</summary>
public sealed class BlockedUdpSpec : TwoPathsSpec
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(true, true)]
    public async Task The_first_messages_take_TCP_if_UDP_is_blocked(bool closesA, bool closesB)
    {
        Firewall firewallA = new() { IsClosed = closesA }, firewallB = new() { IsClosed = closesB };
        RemoteNode a = Start("a", firewall: firewallA), b = Start("b", firewall: firewallB);
        var warnings = a.Subscribe(typeof(Warning));

        var messages = NumberedMessages.BothWays(a, b);
        await Flow(messages);
        Array.ForEach(messages, m => m.Pace());
        await HavePath(a, b, RemotePath.Tcp);
        Assert.Contains(
            $"or the node is overloaded. Check that UDP port {b.Address.Port}",
            (await warnings.ExpectMsgAsync<Warning>(_timeout)).ToString());

        Open(messages, firewallA, firewallB);
        await HavePath(a, b, RemotePath.Udp);
        await Task.WhenAll(messages.Select(m => m.Stop()));
        Assert.False(warnings.HasMessages);
    }

    [Fact]
    public async Task Large_messages_take_TCP()
    {
        RemoteNode a = Start("a", firewall: new Firewall { IsClosed = true }), b = Start("b");
        b.Echo("echo");
        var echo = await a.Resolve(b, "echo");
        var large = new byte[2 << 20];
        new Random(1).NextBytes(large);

        var returned = await echo.Ask<byte[]>(large, _timeout);

        Assert.True(large.AsSpan().SequenceEqual(returned));
        await HavePath(a, b, RemotePath.Tcp);
    }
}
