using ActorUdp.Remote;

namespace ActorUdp.Specs.Remote.Security;

/// <summary>Open connections follow the secrets of their nodes.</summary>
public sealed class RotationSpec : SecretsSpec
{
    [Theory]
    [InlineData("udp")]
    [InlineData("tcp")]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    public async Task Three_steps_replace_the_secret_without_a_loss_or_a_new_connection(string path)
    {
        var (a, b, traffic) = await Connect(path, Old);
        var connection = NodeWiring.Of(a.System)!.Local.Core.Outbound.Single().Connection;
        var epoch = connection.Epoch;

        foreach (var secrets in (string[][])[[Old, New], [New, Old], [New]])
        {
            foreach (var (node, other) in ((RemoteNode, RemoteNode)[])[(a, b), (b, a)])
            {
                Change(node, secrets);
                await Task.WhenAll(traffic.Select(messages => messages.Flow()));
                await HasIssuers(other, TlsOf(node).Keys!.Issuer.Name);
            }
        }

        await Task.WhenAll(traffic.Select(messages => messages.Stop()));
        Assert.Equal(epoch, connection.Epoch);
    }

    [Fact]
    public async Task Messages_wait_for_a_node_that_changes_its_secret_late()
    {
        var (a, b, traffic) = await Connect("udp", Old, New);

        Change(a, New);
        Change(b, New);

        await Task.WhenAll(traffic.Select(messages => messages.Stop()));
        await HasIssuers(a, TlsOf(b).Keys!.Issuer.Name);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_refused_repetition_of_the_handshake_leaves_the_connections_as_they_are()
    {
        var (a, _, traffic) = await Connect("tcp", Old);
        TestProbe first = a.Subscribe(typeof(Warning)), second = a.Subscribe(typeof(Warning));

        Change(a, New, Old);

        await Logs(first, "The TCP connection with");
        await Logs(second, "The connection to");
        await Task.WhenAll(traffic.Select(messages => messages.Stop()));
    }

    [Theory]
    [InlineData("udp")]
    [InlineData("tcp")]
    [Trait("Category", "Slow")]
    public async Task A_connected_node_with_a_removed_secret_neither_sends_nor_gets_messages(string path)
    {
        RemoteNode a = Start("a", $"actor-udp.path = {path}", New, Old), b = Start("b", $"actor-udp.path = {path}", Old, New);
        await b.Reaches(a);
        TestProbe atA = a.Probe(), atB = b.Probe(), log = a.Subscribe(typeof(Warning));

        Change(a, New);
        ActorAt(b, a, atA).Tell("in");
        ActorAt(a, b, atB).Tell("out");

        await Logs(log, "no longer trusts");
        await Logs(log, "Both nodes need the same secret");
        Assert.False(atA.HasMessages || atB.HasMessages);
        Assert.All(NodeWiring.Of(a.System)!.Local.Core.Inbound, link => Assert.True(link.Credentials!.IsRevoked));
    }

    private async Task<(RemoteNode, RemoteNode, NumberedMessages[])> Connect(string path, params string[] secrets)
    {
        RemoteNode a = Start("a", $"actor-udp.path = {path}", secrets), b = Start("b", $"actor-udp.path = {path}", secrets);
        await a.Reaches(b);
        var traffic = NumberedMessages.BothWays(a, b);
        Array.ForEach(traffic, messages => messages.Pace());
        await Task.WhenAll(traffic.Select(messages => messages.Flow()));
        return (a, b, traffic);
    }
}
