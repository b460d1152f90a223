using System.Net.Sockets;
using Akka.Remote.Transport;
using Google.Protobuf;

namespace ActorUdp.TestKit.Tcp;

/// <summary>
/// A simulated TCP connection, as Akka's remoting sees it. It reports the same events as DotNetty. Thread-safe.
/// </summary>
internal sealed class SimulatedAssociation : AssociationHandle, ITcpUser
{
    private readonly TaskCompletionSource<AssociationHandle> _opened = new();
    private readonly Queue<IHandleEvent> _unread = [];
    private readonly TcpMachine _machine;
    private readonly TcpConnection _connection;
    private IHandleEventListener? _listener;

    public SimulatedAssociation(TcpMachine machine, TcpConnection connection, Address local, Address remote)
        : base(local, remote)
    {
        _machine = machine;
        _connection = connection;
        ReadHandlerSource.Task.ContinueWith(
            listener => BeginToRead(listener.Result), default, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
    }

    /// <summary>Completes after the handshake, or fails with an <see cref="InvalidAssociationException"/>.</summary>
    public Task<AssociationHandle> Opened => _opened.Task;

    public override bool Write(ByteString payload)
    {
        lock (_machine.Lock)
        {
            if (_connection.IsWritable)
                _connection.Write(payload.Memory);
            return _connection.IsWritable;
        }
    }

    [Obsolete("Akka only calls it itself.")]
    public override void Disassociate()
    {
        lock (_machine.Lock)
            _connection.Close();
    }

    public void OnOpened() => _opened.TrySetResult(this);

    public void OnFrame(ReadOnlySpan<byte> frame)
    {
        if (_connection.IsWritable)
            Notify(new InboundPayload(ByteString.CopyFrom(frame)));
    }

    public void OnEnded(SocketError error)
    {
        if (Opened.IsCompleted)
            Notify(new Disassociated(error == SocketError.ConnectionReset ? DisassociateInfo.Shutdown : DisassociateInfo.Unknown));
        else
            _opened.TrySetException(new InvalidAssociationException($"Failed to associate with {RemoteAddress}: {error}"));
    }

    private void BeginToRead(IHandleEventListener listener)
    {
        lock (_machine.Lock)
        {
            _listener = listener;
            while (_unread.TryDequeue(out var unread))
                listener.Notify(unread);
        }
    }

    private void Notify(IHandleEvent happened)
    {
        if (_listener is null)
            _unread.Enqueue(happened);
        else
            _listener.Notify(happened);
    }
}
