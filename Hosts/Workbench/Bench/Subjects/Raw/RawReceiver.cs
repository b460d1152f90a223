using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;

namespace ActorUdp.Workbench.Bench.Subjects.Raw;

/// <summary>
/// Receives bare datagrams as fast as possible, and counts or returns them. Datagrams that don't fit into the socket's buffer
/// are lost.
/// </summary>
internal sealed class RawReceiver : IReceivingEnd
{
    // A marker may be lost because the socket's buffer is full. It is then sent again.
    private static readonly TimeSpan _markerInterval = TimeSpan.FromMilliseconds(100);

    private readonly Socket _socket = RawLayout.NewSocket();
    private readonly byte[] _buffer = new byte[65_536];
    private TaskCompletionSource _marked = new();

    public RawReceiver(BenchOptions options)
    {
        _socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        Background.Serve(options.Kind == BenchKind.Latency ? Echo : () => Count(options.Size));
    }

    public string Address => _socket.LocalEndPoint!.ToString()!;

    public ArrivalTally Arrivals { get; } = new();

    /// <summary>
    /// On loopback, sent datagrams are already in the socket's buffer, or lost. So an empty datagram that is sent now arrives
    /// after all of them.
    /// </summary>
    public async Task<JsonObject> CountAsync(long sent)
    {
        var marked = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Volatile.Write(ref _marked, marked);
        using var socket = RawLayout.NewSocket();
        while (!marked.Task.IsCompleted)
        {
            socket.SendTo([], _socket.LocalEndPoint!);
            await Task.WhenAny(marked.Task, Task.Delay(_markerInterval));
        }
        return await Arrivals.CountAsync(sent: 0);
    }

    public async ValueTask DisposeAsync() => _socket.Dispose();

    private void Echo()
    {
        var source = new SocketAddress(AddressFamily.InterNetwork);
        while (_socket.ReceiveFrom(_buffer, SocketFlags.None, source) is var length)
            _socket.SendTo(_buffer.AsSpan(0, length), SocketFlags.None, source);
    }

    private void Count(int size)
    {
        RawLayout.Coalesce(_socket);
        var isPacked = new RawLayout(size).PerDatagram > 0;
        for (var bytes = 0; _socket.Receive(_buffer) is var length; bytes %= size)
        {
            // If messages follow a marker, it is a repeated one of an earlier run.
            if (length > 0)
            {
                Arrivals.AddShared(
                    isLast: true, isPacked ? RawLayout.Count(_buffer.AsSpan(0, length)) : (bytes += length) / size);
            }
            else if (_socket.Available == 0)
            {
                Volatile.Read(ref _marked).TrySetResult();
            }
        }
    }
}
