
namespace ActorUdp;

/// <summary>How the sending of a stream ended. Immutable.</summary>
/// <param name="Status">The status.</param>
/// <param name="Refusal">The receiver's reason. Null unless <see cref="StreamStatus.Refused"/>.</param>
/// <param name="Text">The explanation, for users. Empty if the stream is stored.</param>
/// <param name="StoredBytes">The number of bytes that the receiver has reported as stored.</param>
/// <param name="SentBytes">The number of sent bytes, including repeated ones, but not retransmissions of the transport.</param>
/// <param name="Sha256">The content's hash. Empty if not all of it was read.</param>
/// <param name="Attempts">How often the stream was offered. More than once if messages or the connection were lost.</param>
/// <param name="Time">The time from the call until the end.</param>
public sealed record StreamResult(
    StreamStatus Status, StreamRefusal? Refusal, string Text, long StoredBytes,
    long SentBytes, ReadOnlyMemory<byte> Sha256, int Attempts, TimeSpan Time);
