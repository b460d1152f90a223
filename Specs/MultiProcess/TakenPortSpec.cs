using System.Net;
using System.Net.Sockets;
using ActorUdp.Sockets;
using ActorUdp.Specs.MultiProcess.Support;

namespace ActorUdp.Specs.MultiProcess;

/// <summary>Another process uses the port of the node.</summary>
public sealed class TakenPortSpec : IAsyncLifetime
{
    private readonly Scene _scene = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _scene.DisposeAsync().AsTask();

    [Theory]
    [Trait("Runs", "Audit")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_node_whose_port_is_taken_fails_with_the_reason_and_the_key_and_starts_when_it_is_free(bool isUnix)
    {
        string address;
        var free = isUnix && OperatingSystem.IsLinux()
            ? new UnixEndPoint(_scene.File("node.sock"))
            : new IPEndPoint(IPAddress.Loopback, 0);
        using (var other = new Socket(free.AddressFamily, SocketType.Dgram, ProtocolType.Unspecified))
        {
            other.Bind(free);
            address = other.LocalEndPoint!.ToString()!;

            await using var node = CommandProcess.Run("node", "--listen", address);

            Assert.Equal(1, (await node.End()).ExitCode);
            Assert.Contains($"{address}: another process", node.Errors, StringComparison.Ordinal);
            Assert.Contains(
                free is UnixEndPoint ? "actor-udp.hostname" : "actor-udp.port", node.Errors, StringComparison.Ordinal);
        }
        Assert.Equal(address, (await _scene.Start(1, listen: address)).HostAndPort);
    }
}
