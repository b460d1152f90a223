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
    /// <returns>False if the message has the default format.</returns>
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

    /// <summary>
    /// Set if there are no bytes, because the process must first say which formats it accepts. It returns whether that has
    /// happened, and asks otherwise. It calls no code of the application.
    /// </summary>
    public Func<Incarnation, bool>? IsFormatKnown { get; init; }
}
