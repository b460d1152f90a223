using System.Buffers;
using System.Text;

namespace ActorUdp.Harness;

/// <summary>Everything that a <see cref="ChildProcess"/> writes to a stream. Thread-safe.</summary>
public sealed class Transcript
{
    private volatile Part _latest = new(default, IsLast: false);

    internal Transcript(Stream stream) => Ended = Task.Run(() => ReadAsync(stream));

    public Task Ended { get; }

    public ReadOnlyMemory<byte> Bytes => _latest.SoFar;

    public override string ToString() => Encoding.UTF8.GetString(Bytes.Span).Replace("\r\n", "\n", StringComparison.Ordinal);

    /// <summary>Returns earlier and future lines, from an offset in <see cref="Bytes"/> to the end of the stream.</summary>
    public async IAsyncEnumerable<string> Lines(int offset = 0)
    {
        for (var part = _latest; ; part = await part.Next.Task.ConfigureAwait(false))
        {
            for (; part.SoFar.Span[offset..].IndexOf((byte)'\n') is >= 0 and var length; offset += length + 1)
                yield return Encoding.UTF8.GetString(part.SoFar.Span.Slice(offset, length)).TrimEnd('\r');
            if (part.IsLast)
                yield break;
        }
    }

    /// <summary>Waits for the first byte.</summary>
    public async Task Begun()
    {
        if (_latest is { SoFar.IsEmpty: true } part && (part.IsLast || (await part.Next.Task).IsLast))
            throw new EndOfStreamException("The process has ended without output.");
    }

    private async Task ReadAsync(Stream stream)
    {
        for (var bytes = new ArrayBufferWriter<byte>(); !_latest.IsLast;)
        {
            var length = await stream.ReadAsync(bytes.GetMemory(64 * 1024));
            bytes.Advance(length);
            (var previous, _latest) = (_latest, new Part(bytes.WrittenMemory, IsLast: length == 0));
            previous.Next.SetResult(_latest);
        }
    }

    private sealed record Part(ReadOnlyMemory<byte> SoFar, bool IsLast)
    {
        public TaskCompletionSource<Part> Next { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
