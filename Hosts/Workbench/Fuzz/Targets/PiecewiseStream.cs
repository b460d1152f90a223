namespace ActorUdp.Workbench.Fuzz.Targets;

/// <summary>A connection on which some bytes arrive in pieces, and which then ends. Each call completes at once.</summary>
/// <param name="input">The bytes.</param>
/// <param name="piece">How many of them one read gets at most.</param>
internal sealed class PiecewiseStream(byte[] input, int piece) : MemoryStream(input, writable: false)
{
    /// <summary>The number of bytes that were sent to the other end.</summary>
    public int Written { get; private set; }

    public override bool CanWrite => true;

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        base.ReadAsync(buffer[..Math.Min(buffer.Length, piece)], cancellationToken);

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        Written += buffer.Length;
        return ValueTask.CompletedTask;
    }
}
