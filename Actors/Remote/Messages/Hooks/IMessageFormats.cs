namespace ActorUdp.Remote.Messages;

/// <summary>
/// Formats for messages to processes that accept them. The package ActorUdp.FastMessages implements it. Thread-safe.
/// </summary>
internal interface IMessageFormats
{
    /// <summary>Serializes a message in the format that a node's process gets it in.</summary>
    /// <param name="message">The message.</param>
    /// <param name="peer">The node.</param>
    /// <param name="serialized">The result.</param>
    /// <returns>False if each process gets the message in the default format.</returns>
    bool TrySerialize(object message, KnownPeer peer, out SerializedMessage serialized);

    /// <summary>Returns what reads the messages with a serializer's ID and manifest; null: only Akka does.</summary>
    IPayloadReader? ReaderOf(int serializer, string manifest);
}

/// <summary>A serialized message.</summary>
/// <param name="Serializer">The serializer's ID.</param>
/// <param name="Manifest">The serializer's manifest.</param>
/// <param name="Payload">The bytes.</param>
internal readonly record struct SerializedMessage(int Serializer, string Manifest, byte[] Payload)
{
    /// <summary>The bytes, if they may go straight into a lane. <see cref="Payload"/> is then empty.</summary>
    public LentBytes? Lent { get; init; }

    /// <summary>The only process that may get the message in this format; null: any.</summary>
    public Incarnation? Reader { get; init; }

    /// <summary>The formats to choose from when it is known which one the process gets; null if it is known.</summary>
    public FormatChoice? Choice { get; init; }
}

/// <summary>
/// A message in several formats. Each process gets all messages of a type in one format, so the first ones wait until it has said
/// which. Thread-safe.
/// </summary>
internal abstract class FormatChoice
{
    /// <summary>The size of all formats in bytes.</summary>
    public abstract long Size { get; }

    /// <summary>
    /// Returns the message as a process gets it, without code of the application; null: the process hasn't answered yet.
    /// </summary>
    /// <exception cref="Exception">
    /// The process only understands the default format, whose serializer has thrown this exception.
    /// </exception>
    public abstract SerializedMessage? For(Incarnation reader);
}
