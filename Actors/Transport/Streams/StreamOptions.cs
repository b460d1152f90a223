namespace ActorUdp;

/// <summary>Options for sending a stream. Immutable and thread-safe.</summary>
public sealed record StreamOptions
{
    /// <summary>The recipient's name at the peer, as in <see cref="UdpTransport.ReceiveStreams"/>.</summary>
    public string Recipient { get; init; } = StreamReceiver.DefaultName;

    /// <summary>Bytes for the receiving application, at most 4,096.</summary>
    public ReadOnlyMemory<byte> Metadata { get; init; }

    /// <summary>
    /// Identifies the content. If this process ends before the stream does, a later send of the same content with the same ID
    /// continues where it ended. Files have an ID by default, made from name, size and time of the last change.
    /// </summary>
    public Guid? ContentId { get; init; }

    /// <summary>
    /// Receives the number of stored bytes. It is called by one thread at a time, and must not block. If it throws, the stream is
    /// cancelled, and the caller gets that exception.
    /// </summary>
    public IProgress<long>? Progress { get; init; }

    /// <summary>
    /// Lets other accounts of the receiving machine read the content, as far as they may read any new file there. Otherwise, they
    /// only may if the content is a file on Unix that everybody may read.
    /// </summary>
    public bool IsPublic { get; init; }

    /// <summary>Limits the rate of all streams that use the same object. In addition, <c>stream-rate-limit</c> applies.</summary>
    public StreamRateLimit? RateLimit { get; init; }

    /// <summary>How long the peer may be silent, at most a year. Null for <c>give-up-timeout</c>.</summary>
    public TimeSpan? GiveUpTimeout { get; init; }
}
