using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using ActorUdp.Workbench.Tcp;

namespace ActorUdp.Workbench.Bench.Subjects.Raw;

/// <summary>
/// Sends bare datagrams as fast as possible, without flow control. A blocking thread receives the answers to pings.
/// </summary>
internal sealed class RawSender : PingingEnd
{
    private readonly Socket _socket = RawLayout.NewSocket();
    private readonly IPEndPoint _peer;
    private MessageHandler? _answered;

    public RawSender(string address, BenchOptions options)
        : base(options)
    {
        _socket.Connect(_peer = IPEndPoint.Parse(address));
        Background.Serve(() =>
        {
            for (var buffer = new byte[ushort.MaxValue]; _socket.Receive(buffer) is var length;)
                _answered?.Invoke(buffer.AsSpan(0, length));
        });
    }

    public override Task<long> SendAsync(TimeSpan time, CancellationToken cancellationToken) => Background.RunAsync(() =>
    {
        var layout = new RawLayout(Options.Size);
        RawLayout.Segment(_socket, layout.DatagramLength);
        var message = new byte[Options.Size];

        // Large messages are not copied.
        var bytes = layout.PerDatagram > 0 ? new byte[layout.BatchLength] : message;
        (var batch, var sent) = (layout.BatchLength, 0L);
        for (var started = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(started) < time
            && !cancellationToken.IsCancellationRequested;)
        {
            sent += layout.PerDatagram > 0 ? layout.Fill(bytes, message) : 1;
            for (var at = 0; at < bytes.Length; at += batch)
                _socket.Send(bytes.AsSpan(at, Math.Min(batch, bytes.Length - at)));
        }
        return sent;
    });

    public override Action<byte[]> OpenPings(MessageHandler answered, bool isUrgent)
    {
        _answered = answered;
        return ping => _socket.Send(ping);
    }

    /// <summary>Sends datagrams from a new socket. Blocks until the kernel has accepted all.</summary>
    /// <param name="count">The minimum number of datagrams.</param>
    /// <param name="connected">Whether the socket is connected.</param>
    /// <param name="batches">Whether a system call sends a batch of datagrams.</param>
    /// <returns>Datagrams per second.</returns>
    public double SendDatagrams(int count, bool connected, bool batches)
    {
        using var socket = RawLayout.NewSocket();
        var to = _peer.Serialize();
        if (connected)
            socket.Connect(_peer);
        if (batches)
            RawLayout.Segment(socket, Options.Size);
        var batch = batches ? RawLayout.BatchDatagrams(Options.Size) : 1;
        ReadOnlySpan<byte> bytes = new byte[Options.Size * batch];
        var started = Stopwatch.GetTimestamp();
        for (var sent = 0; sent < count; sent += batch)
            _ = connected ? socket.Send(bytes) : socket.SendTo(bytes, SocketFlags.None, to);
        return count / Stopwatch.GetElapsedTime(started).TotalSeconds;
    }

    public override async ValueTask DisposeAsync() => _socket.Dispose();
}
