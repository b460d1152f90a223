namespace ActorUdp.Specs.Remote;

/// <summary>Keeps a message inside a node's <see cref="ObservedSerializer"/>, until it is opened or disposed.</summary>
internal sealed class SerializerGate : IDisposable
{
    private readonly TaskCompletionSource _reached = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _opened = new();

    public SerializerGate(RemoteNode node, Numbered slow) => ObservedSerializer.Observer.Of(node.System).Serializing = message =>
    {
        if (message != slow)
            return;
        _reached.TrySetResult();
        _opened.Task.Wait();
    };

    /// <summary>Completes when the serializer has got the message.</summary>
    public Task Reached => _reached.Task;

    public void Open() => _opened.TrySetResult();

    public void Dispose() => Open();
}
