using System.Buffers.Binary;

namespace ActorUdp.Specs;

/// <summary>Content that is computed, not stored. The same positions always have the same bytes.</summary>
public sealed class GeneratedContent(long length) : Stream
{
    public override bool CanRead => true;

    public override bool CanSeek => true;

    public override bool CanWrite => false;

    public override long Length { get; } = length;

    public override long Position { get; set; }

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    public override int Read(Span<byte> buffer)
    {
        var length = (int)Math.Min(buffer.Length, Length - Position);
        Span<byte> word = stackalloc byte[sizeof(ulong)];
        for (var done = 0; done < length;)
        {
            var index = Math.DivRem(Position + done, sizeof(ulong), out var within);
            BinaryPrimitives.WriteUInt64LittleEndian(word, Mix((ulong)index));
            var part = Math.Min(sizeof(ulong) - (int)within, length - done);
            word.Slice((int)within, part).CopyTo(buffer[done..]);
            done += part;
        }
        Position += length;
        return length;
    }

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Flush()
    {
    }

    // SplitMix64's output function: no two words are alike.
    private static ulong Mix(ulong x)
    {
        x = unchecked((x + 1) * 0x9E3779B97F4A7C15);
        x = unchecked((x ^ (x >> 30)) * 0xBF58476D1CE4E5B9);
        x = unchecked((x ^ (x >> 27)) * 0x94D049BB133111EB);
        return x ^ (x >> 31);
    }
}
