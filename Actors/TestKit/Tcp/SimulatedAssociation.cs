using System.Buffers.Binary;
using System.IO.Pipelines;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Akka.Remote.Transport;
using Google.Protobuf;

namespace ActorUdp.TestKit.Tcp;

/// <summary>
/// A simulated TCP connection, as Akka's remoting sees it. It has the frames and the events of DotNetty. Thread-safe.
/// </summary>
internal sealed class SimulatedAssociation : AssociationHandle, ITcpUser
{
    private const int HeadSize = sizeof(int);

    private readonly List<byte> _received = [];
    private readonly TaskCompletionSource<AssociationHandle> _opened = new();
    private readonly Queue<IHandleEvent> _unread = [];
    private readonly TcpMachine _machine;
    private readonly TcpConnection _connection;
    private readonly long _maximumFrame;
    private readonly PipeScheduler _reader;
    private IHandleEventListener? _listener;

    public SimulatedAssociation(SimulatedTcpTransport owner, TcpConnection connection, Address remote)
        : base(owner.Address, remote)
    {
        _machine = owner.Machine;
        _connection = connection;
        _maximumFrame = owner.MaximumPayloadBytes;
        _reader = owner.Reader;
        ReadHandlerSource.Task.ContinueWith(
            listener => BeginToRead(listener.Result), default,
            TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
    }

    /// <summary>Completes after the handshake, or fails with an <see cref="InvalidAssociationException"/>.</summary>
    public Task<AssociationHandle> Opened => _opened.Task;

    public override bool Write(ByteString payload)
    {
        var frame = new byte[HeadSize + payload.Length];
        BinaryPrimitives.WriteInt32LittleEndian(frame, payload.Length);
        payload.CopyTo(frame, HeadSize);
        lock (_machine.Lock)
        {
            if (_connection.IsWritable)
                _connection.Write(frame);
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

    public void OnBytes(ReadOnlyMemory<byte> bytes)
    {
        _received.AddRange(bytes.Span);
        while (_connection.IsWritable && _received.Count >= HeadSize)
        {
            var received = CollectionsMarshal.AsSpan(_received);
            var length = BinaryPrimitives.ReadUInt32LittleEndian(received);
            if (length > _maximumFrame)
                _connection.Close();
            if (length > received.Length - HeadSize)
                return;
            Notify(new InboundPayload(ByteString.CopyFrom(received.Slice(HeadSize, (int)length))));
            _received.RemoveRange(0, HeadSize + (int)length);
        }
    }

    public void OnEnded(SocketError error)
    {
        _connection.Close();
        if (Opened.IsCompleted)
        {
            Notify(
                new Disassociated(error == SocketError.ConnectionReset ? DisassociateInfo.Shutdown : DisassociateInfo.Unknown));
        }
        else
        {
            _opened.TrySetException(new InvalidAssociationException($"Failed to associate with {RemoteAddress}: {error}"));
        }
    }

    private void BeginToRead(IHandleEventListener listener)
    {
        lock (_machine.Lock)
        {
            _listener = listener;
            _reader.Schedule(PassOn, null);
        }
    }

    private void Notify(IHandleEvent happened)
    {
        _unread.Enqueue(happened);
        if (_listener is not null)
            _reader.Schedule(PassOn, null);
    }

    // After a pause, turns may run in any order. The queue keeps that of the frames.
    private void PassOn(object? none)
    {
        lock (_machine.Lock)
        {
            while (_unread.TryDequeue(out var unread))
                _listener!.Notify(unread);
        }
    }
}
