using ActorUdp.Streams;

namespace ActorUdp;

/// <summary>
/// Stores received streams, for <see cref="UdpTransport.ReceiveStreams"/>. <see cref="StreamFolder"/> stores them as files.
/// Methods may block and may be called for several streams at the same time.
/// </summary>
public abstract class StreamStore
{
    /// <summary>The incomplete content that no transfer uses; null for a store of the application.</summary>
    internal virtual IdleParts? Parts => null;

    /// <summary>
    /// Opens the place for a stream. If an earlier attempt has stored a part of the same content, returns that.
    /// </summary>
    /// <param name="offer">The stream.</param>
    /// <param name="cancellationToken">The stream has ended.</param>
    /// <exception cref="StreamRefusedException">The stream is refused.</exception>
    public abstract ValueTask<StreamTarget> OpenAsync(StreamOffer offer, CancellationToken cancellationToken);

    /// <summary>The same store for a node with this disk and this clock, which may be simulated.</summary>
    internal virtual StreamStore On(Disk disk, TimeProvider time) => this;

    /// <summary>For stores that let transfers take turns.</summary>
    internal virtual ValueTask<StreamTarget> OpenAsync(
        StreamOffer offer, TransferWait wait, CancellationToken cancellationToken) =>
        OpenAsync(offer, cancellationToken);
}

/// <summary>
/// The place where the content of one stream is stored. <see cref="IAsyncDisposable.DisposeAsync"/> keeps what is stored, so that
/// a later attempt can continue. Used by one thread at a time.
/// </summary>
public abstract class StreamTarget : IAsyncDisposable
{
    /// <summary>Returns the bytes that an earlier attempt has stored, to compute their hash. Null if there are none.</summary>
    public virtual Stream? OpenStored() => null;

    /// <summary>Appends bytes.</summary>
    /// <param name="bytes">The bytes. They are only valid until the task completes.</param>
    /// <param name="cancellationToken">The stream has ended.</param>
    public abstract ValueTask WriteAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken);

    /// <summary>
    /// The whole content is stored and its hash is right. Makes it durable. The sender is told when the task completes.
    /// </summary>
    /// <param name="sha256">The content's hash.</param>
    /// <param name="cancellationToken">The stream has ended.</param>
    public abstract ValueTask CompleteAsync(ReadOnlyMemory<byte> sha256, CancellationToken cancellationToken);

    /// <summary>Removes what is stored, because the stream was refused or cancelled, or its hash is wrong.</summary>
    public abstract ValueTask DiscardAsync();

    /// <inheritdoc/>
    public virtual ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        return ValueTask.CompletedTask;
    }
}

/// <summary>A stream that another node wants to send. Immutable.</summary>
/// <param name="ContentId">
/// Identifies the content if it is sent again after a failure. Streams of different hosts have different IDs.
/// </param>
/// <param name="Peer">The sender.</param>
/// <param name="Name">The name. The sender may choose any text.</param>
/// <param name="Length">The number of bytes; null if the sender doesn't know it yet.</param>
/// <param name="Metadata">Bytes of the sending application.</param>
public sealed record StreamOffer(Guid ContentId, PeerAddress Peer, string Name, long? Length, ReadOnlyMemory<byte> Metadata)
{
    /// <summary>
    /// Whether the sender says that everybody may read the content. If not, a store must keep it from other accounts.
    /// </summary>
    public bool IsPublic { get; init; }

    /// <inheritdoc cref="TransientId.LifetimeOf"/>
    internal TimeSpan? Lifetime { get; init; }
}

/// <summary>A <see cref="StreamStore"/> throws this exception to refuse a stream.</summary>
/// <param name="reason">The reason.</param>
/// <param name="message">The explanation. The sender receives it.</param>
public sealed class StreamRefusedException(StreamRefusal reason, string message) : Exception(message)
{
    /// <summary>The reason.</summary>
    public StreamRefusal Reason { get; } = reason;
}
