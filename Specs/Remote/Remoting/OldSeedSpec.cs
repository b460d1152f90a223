using System.Net;
using System.Net.Sockets;

namespace ActorUdp.Specs.Remote;

/// <summary>Nobody reports a node's lost attempts to join, so the refusal itself must be logged.</summary>
public sealed class OldSeedSpec
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task A_node_whose_seed_has_a_release_before_0_9_0_logs_the_step()
    {
        using var seed = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        await using var node = RemoteNode.Start("shop", isClustered: true);
        var warnings = node.Subscribe(typeof(Warning));
        var address = node.Address.WithPort(((IPEndPoint)seed.Client.LocalEndPoint!).Port);
        Akka.Cluster.Cluster.Get(node.System).JoinSeedNodes([address]);

        var hello = await seed.ReceiveAsync().WaitAsync(_timeout);
        PacketHeader.Read(hello.Buffer, out var header);
        var retry = new byte[Datagram.HelloMinimumSize];
        var length = new RetryMessage { Uid = 1, Cookie = new byte[8] }.Write(retry, header.ConnectionId, header.PacketNumber);
        await seed.SendAsync(retry, length, hello.RemoteEndPoint);

        await warnings.FishForMessageAsync<Warning>(
            warning => $"{warning.Message}".Contains("upgrade all nodes to 0.9.0 first", StringComparison.Ordinal), _timeout);
    }
}
