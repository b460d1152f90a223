using System.IO.Pipelines;
using Google.Protobuf;

namespace ActorUdp.Remote.Tcp;

/// <summary>Reads the <see cref="ClassicFrames"/> of a <see cref="TcpAssociation"/>. Any bytes are allowed.</summary>
internal static class FrameReader
{
    private const int BufferSize = 64 << 10;

    /// <param name="stream">The connection. It stays open.</param>
    /// <param name="frames">The format.</param>
    /// <param name="deliver">Gets each payload that isn't empty.</param>
    /// <param name="isPause">Gets each head that is no valid length. It returns whether the reading stops, or throws.</param>
    /// <returns>True if the peer has paused for a handshake, false if it has closed the connection.</returns>
    public static async Task<bool> ReadAsync(
        Stream stream, ClassicFrames frames, Action<ByteString> deliver, Func<int, bool> isPause)
    {
        var reader = PipeReader.Create(stream, new(bufferSize: BufferSize, leaveOpen: true, useZeroByteReads: true));
        try
        {
            ReadResult result;
            do
            {
                result = await reader.ReadAsync().ConfigureAwait(false);
                var bytes = result.Buffer;
                while (frames.TryRead(ref bytes, out var length, out var payload))
                {
                    if (payload is null && isPause(length))
                        return true;
                    if (payload is { IsEmpty: false })
                        deliver(payload);
                }
                reader.AdvanceTo(bytes.Start, bytes.End);
            }
            while (!result.IsCompleted);
            return false;
        }
        finally
        {
            await reader.CompleteAsync().ConfigureAwait(false);
        }
    }
}
