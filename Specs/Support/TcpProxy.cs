using System.Net;
using System.Net.Sockets;

namespace ActorUdp.Specs;

/// <summary>Forwards a TCP port of loopback to a node, like the proxy of a service mesh. It reserves both ports.</summary>
public sealed class TcpProxy : IDisposable
{
    private CancellationTokenSource _running = null!;
    private int _outages;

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

    /// <summary>The present connections carry nothing more, not even their end. New ones work.</summary>
    public void SilenceConnections() => Interlocked.Increment(ref _outages);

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
        var outages = Volatile.Read(ref _outages);
        var toNode = CopyAsync(client, node.GetStream(), isGated: true, IsSilent, stopped);
        var toClient = CopyAsync(node.GetStream(), client, isGated: false, IsSilent, stopped);
        await Task.WhenAny(toNode, toClient);
        if (IsSilent())
            await Task.Delay(Timeout.Infinite, stopped);

        bool IsSilent() => Volatile.Read(ref _outages) != outages;
    }

    private async Task CopyAsync(Stream from, Stream to, bool isGated, Func<bool> isSilent, CancellationToken stopped)
    {
        var (buffer, written) = (new byte[64 << 10], Task.CompletedTask);
        while (await from.ReadAsync(buffer, stopped) is > 0 and var count)
        {
            if (isSilent())
                continue;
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
