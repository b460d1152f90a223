using System.Diagnostics;
using ActorUdp.Workbench.Replicas;
using ActorUdp.Workbench.Tcp;

namespace ActorUdp.Workbench.Bench.Subjects;

/// <summary>Sends messages and pings over kernel TCP. They share a connection, as in remoting over TCP.</summary>
internal sealed class TcpSender : PingingEnd
{
    private readonly Func<Stream> _connect;
    private readonly TcpConnection _connection;
    private readonly BatchTcpSender[] _replicas;
    private readonly RaftLoad? _load;
    private TcpConnection? _urgent;

    public TcpSender(string address, BenchOptions options)
        : base(options)
    {
        var streams = new TcpStreams(options);
        _connect = () => streams.Connect(address);
        _connection = new TcpConnection(_connect());
        _replicas = [.. Enumerable.Range(0, options.Kind == BenchKind.Replicas ? BatchTcpSender.Connections : 0)
            .Select(_ => new BatchTcpSender(_connect(), options.Size))];
        _load = options.IsNumbered ? new RaftLoad(options) : null;
    }

    public override Task<long> SendAsync(TimeSpan time, CancellationToken cancellationToken)
    {
        var frame = TcpConnection.Frame(Options.CreateMessage());
        return _load?.SendAsync(_replicas is [] ? SendNumbered : SendInBatch, time, cancellationToken)
            ?? Background.RunAsync(() => Send(frame, time, cancellationToken));

        void SendInBatch(in RaftMessage message) => _replicas[message.Fields.Shard % BatchTcpSender.Connections].Send(message);

        void SendNumbered(in RaftMessage message)
        {
            message.Write(frame.AsSpan(TcpConnection.HeaderLength));
            _connection.Send(frame);
        }
    }

    public override Action<byte[]> OpenPings(MessageHandler answered, bool isUrgent)
    {
        var connection = isUrgent ? _urgent ??= new TcpConnection(_connect()) : _connection;
        connection.Received = answered;
        return connection.Ping;
    }

    public void Copy(string path)
    {
        using var connection = _connect();
        TcpCopy.Send(connection, Directory.Exists(path) ? Directory.GetFiles(path) : [path]);
    }

    public override async ValueTask DisposeAsync()
    {
        foreach (var connection in (IDisposable?[])[_connection, _urgent, .. _replicas])
            connection?.Dispose();
    }

    private long Send(byte[] frame, TimeSpan time, CancellationToken cancellationToken)
    {
        var messages = Math.Max(1, TcpConnection.WriteLength / frame.Length);
        var block = messages == 1 ? frame : new byte[messages * frame.Length];
        (var sent, var started) = (0L, Stopwatch.GetTimestamp());
        for (; Stopwatch.GetElapsedTime(started) < time && !cancellationToken.IsCancellationRequested; sent += messages)
        {
            // A program has to copy small messages together, but can send a large one from its own memory.
            for (var at = 0; messages > 1 && at < block.Length; at += frame.Length)
                TcpConnection.WriteFrame(block.AsSpan(at), frame.AsSpan(TcpConnection.HeaderLength));
            _connection.Send(block);
        }
        frame[TcpConnection.HeaderLength] = ArrivalTally.Last;
        _connection.Send(frame);
        return sent + 1;
    }
}
