using System.Net;
using System.Net.Sockets;

namespace ActorUdp.Specs;

/// <summary>Forwards a TCP port of loopback to a node, like the proxy of a service mesh. It reserves both ports.</summary>
public sealed class TcpProxy : IDisposable
{
    private CancellationTokenSource _running = null!;

    public TcpProxy() => Start();

    /// <summary>The settings of the node behind it.</summary>
    public string Settings => $"akka.remote.dot-netty.tcp {{ port = {NodePort}, public-port = {Port} }}\n";

    public int Port { get; } = Ports.Reserve();

    public int NodePort { get; } = Ports.Reserve();

    /// <summary>Bytes for the node wait until this task has completed.</summary>
    public Task Gate { get; set; } = Task.CompletedTask;

    /// <summary>How long bytes take in each direction. Like a real handshake, a new connection takes twice as long.</summary>
    public TimeSpan Delay { get; set; }

    public void Start() => _ = AcceptAsync((_running = new()).Token);

    /// <summary>Closes the port and all connections.</summary>
    public void Stop() => _running.Cancel();

    public void Dispose() => Stop();

    private async Task AcceptAsync(CancellationToken stopped)
    {
        using var listener = Ports.Bind(SocketType.Stream, Port);
        using var closing = stopped.Register(listener.Dispose);
        listener.Listen();
        while (true)
            _ = ForwardAsync(await listener.AcceptAsync(stopped), stopped);
    }

    private async Task ForwardAsync(Socket accepted, CancellationToken stopped)
    {
        await using var client = new NetworkStream(accepted, ownsSocket: true);
        using var node = new TcpClient { NoDelay = accepted.NoDelay = true };
        await Task.Delay(2 * Delay, stopped);
        await node.ConnectAsync(IPAddress.Loopback, NodePort, stopped);
        await Task.WhenAny(CopyAsync(client, node.GetStream(), isGated: true, stopped), CopyAsync(node.GetStream(), client, false, stopped));
    }

    private async Task CopyAsync(Stream from, Stream to, bool isGated, CancellationToken stopped)
    {
        var (buffer, written) = (new byte[64 << 10], Task.CompletedTask);
        while (await from.ReadAsync(buffer, stopped) is > 0 and var count)
        {
            await (isGated ? Gate : Task.CompletedTask).WaitAsync(stopped);
            written = WriteAsync(buffer[..count], Task.WhenAll(written, Task.Delay(Delay, stopped)));
            if (Delay == TimeSpan.Zero)
                await written;
        }
        await written;

        async Task WriteAsync(byte[] bytes, Task due)
        {
            await due;
            await to.WriteAsync(bytes, stopped);
        }
    }
}
