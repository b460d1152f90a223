using ActorUdp.Remote;

namespace ActorUdp.Specs.Remote.Paths;

/// <summary>
/// Akka's TCP transport closes a connection if a frame exceeds the receiver's limit, which the sender doesn't know.
/// </summary>
[Trait("Category", "Slow")]
public sealed class FrameSizeSpec : NodesSpec
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    [Theory]
    [InlineData("", "32000b")]
    [InlineData("32000b", "")]
    public async Task Large_messages_over_TCP_fit_into_the_smallest_frames_of_either_node(string limitOfA, string limitOfB)
    {
        // The frames also contain the names of both nodes.
        string name = new('n', 200);
        var a = Start(name, Remoting.Udp, Limit(limitOfA), firewall: new Firewall { IsClosed = true });
        var b = Start(name, Remoting.Udp, Limit(limitOfB));
        b.Echo("echo");
        var large = new byte[1 << 20];
        Random.Shared.NextBytes(large);

        var returned = await a.Provider.ResolveActorRef($"{b.Address}/user/echo").Ask<byte[]>(large, _timeout);

        Assert.True(large.AsSpan().SequenceEqual(returned));
        await a.HasPath(b.Address, RemotePath.Tcp);
    }

    private static string Limit(string size) => size.Length == 0 ? "" : $"akka.remote.dot-netty.tcp.maximum-frame-size = {size}";
}
