using System.Net.Sockets;
using ActorUdp.Sockets;

namespace ActorUdp.Specs.Transport.Sockets;

/// <summary>
/// Counts the waits of a thread. It runs alone, because other specs make the thread wait for locks of the runtime and of qemu.
/// </summary>
[CollectionDefinition(nameof(FullUnixQueueSpec), DisableParallelization = true)]
[Collection(nameof(FullUnixQueueSpec))]
public sealed class FullUnixQueueSpec : IDisposable
{
    private static readonly SocketBuffers _buffers = new(1 << 16, 1 << 16, Clamped: null);

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [LinuxSocketFact]
    [Trait("Category", "Slow")]
    public void A_full_queue_of_the_receiver_is_reported_as_a_full_send_buffer()
    {
        using var receiver = UdpSocket.Bind(new UnixEndPoint(_folder["node.sock"]), _buffers, 65_507);
        using var sender = UdpSocket.Connect(receiver.LocalEndPoint, _buffers, 65_507);

        SocketError error;
        while ((error = sender.SendTo(new byte[1_000], receiver.LocalEndPoint.Serialize())) == SocketError.Success)
        {
        }

        // Others need the thread that sends, so it must not wait. It only waits for the runtime, now and then.
        var before = Waits();
        for (var i = 0; i < 1_000; i++)
            Assert.Equal(SocketError.WouldBlock, sender.SendTo(new byte[1_000], receiver.LocalEndPoint.Serialize()));
        Assert.Equal(SocketError.WouldBlock, error);
        Assert.InRange(Waits() - before, 0, 500);

        static long Waits() => File.ReadLines("/proc/thread-self/status").Select(line => line.Split(':'))
            .Where(line => line[0] == "voluntary_ctxt_switches").Select(line => long.Parse(line[1], null)).Single();
    }
}
