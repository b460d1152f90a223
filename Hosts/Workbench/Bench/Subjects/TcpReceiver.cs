using System.Net.Sockets;
using ActorUdp.Workbench.Replicas;
using ActorUdp.Workbench.Tcp;

namespace ActorUdp.Workbench.Bench.Subjects;

/// <summary>Counts messages that arrive over kernel TCP, or stores files.</summary>
internal sealed class TcpReceiver : CheckingEnd
{
    private readonly Socket _listener;

    public TcpReceiver(BenchOptions options)
        : base(options) => _listener = new TcpStreams(options).Listen(Serve);

    public override string Address => _listener.LocalEndPoint!.ToString()!;

    public override async ValueTask DisposeAsync() => _listener.Dispose();

    private void Serve(Stream stream)
    {
        if (Options.Folder is { } folder)
            TcpCopy.Receive(stream, folder);
        else if (Options.Kind == BenchKind.Replicas && NewInbox() is { } inbox)
            TcpConnection.ReadAll(stream, batch => BatchTcpSender.Receive(batch, inbox));
        else
            TcpConnection.ReadAll(stream, Options.IsNumbered ? NewInbox().AddAlone : Arrivals.Add);
    }
}
