using System.Collections.Concurrent;
using Akka.Remote.Transport;
using Google.Protobuf;

namespace ActorUdp.Remote.Tcp;

/// <summary>One end of a shortcut. Akka doesn't know its connection, so the node lists it until that has ended. Thread-safe.</summary>
internal abstract class ShortcutEnd : IHandleEventListener, IDisposable
{
    private readonly ConcurrentDictionary<ShortcutEnd, bool> _open;
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool _isClosing;

    protected ShortcutEnd(AssociationHandle connection, ConcurrentDictionary<ShortcutEnd, bool> open)
    {
        Connection = connection;
        _open = open;
        open[this] = true;
    }

    public bool IsOpen => !_isClosing;

    /// <summary>Completes when the transport has closed the connection.</summary>
    public Task Ended => _ended.Task;

    protected AssociationHandle Connection { get; }

    public void Notify(IHandleEvent ev)
    {
        if (ev is InboundPayload frame)
            OnFrame(frame.Payload);
        if (ev is not Disassociated)
            return;
        _isClosing = true;
        _open.TryRemove(this, out _);
        _ended.TrySetResult();
    }

    public void Dispose()
    {
        _isClosing = true;
        Connection.Disassociate("the shortcut has ended", NoLogger.Instance);
    }

    protected abstract void OnFrame(ByteString payload);
}
