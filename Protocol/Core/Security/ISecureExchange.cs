namespace ActorUdp.Protocol;

/// <summary>
/// One end of an encrypted exchange such as TLS. It authenticates both ends, and then carries one message in each direction:
/// first the dialer's, then the listener's answer. Its bytes travel in Handshake datagrams. It may work on other threads, and
/// wakes the owner of the connection when it has made progress. Only the owner calls its members.
/// </summary>
internal interface ISecureExchange : IDisposable
{
    /// <summary>The longest message in bytes.</summary>
    const int MaximumMessage = 4_096;

    /// <summary>Takes bytes of the other end, in order and without gaps. Any bytes are allowed.</summary>
    /// <param name="bytes">The bytes, valid only during the call.</param>
    void Receive(ReadOnlySpan<byte> bytes);

    /// <summary>Writes the next bytes for the other end.</summary>
    /// <param name="target">Receives the bytes.</param>
    /// <returns>The number of bytes; 0 if there are none at present.</returns>
    int Take(Span<byte> target);

    /// <summary>Sends this end's message. It waits until the other end is authenticated. Called once.</summary>
    /// <param name="message">The message, up to <see cref="MaximumMessage"/> bytes; copied.</param>
    void Send(ReadOnlySpan<byte> message);

    /// <summary>
    /// Whether this end still processes received bytes, or waits for a processor to do so. At the listener, this lasts from the
    /// dialer's message until the answer can be taken.
    /// </summary>
    bool IsComputing => false;

    /// <summary>The message of the other end, which is authenticated; null until it has arrived.</summary>
    byte[]? Message { get; }

    /// <summary>What the other end has proved. It is known when its <see cref="Message"/> has arrived.</summary>
    Credentials? Credentials => null;

    /// <summary>Creates the ciphers of the connection, given their keys.</summary>
    Func<byte[], IPacketCipher> NewCipher => static key => new FrameworkCipher(key);

    /// <summary>Why the exchange has failed; null if it hasn't.</summary>
    SecureExchangeFailure? Failure { get; }
}
