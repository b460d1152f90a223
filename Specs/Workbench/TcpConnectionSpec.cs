using ActorUdp.Workbench.Tcp;

namespace ActorUdp.Specs.Workbench;

public class TcpConnectionSpec
{
    [Theory]
    [InlineData(1, 16, 0, 1, 5_000, 16)]
    [InlineData(7, 16, 0, 1, 5_000, 16)]
    [InlineData(int.MaxValue, 16, 1_000_000, 16, 3_000_000, 2_000_000, 5)]
    public void Messages_are_cut_out_of_the_stream_however_it_comes(int piece, params int[] lengths)
    {
        byte[][] messages = [.. lengths.Select((length, i) => Enumerable.Repeat((byte)(i + 1), length).ToArray())];
        List<byte[]> read = [];

        using var stream = new Pieces([.. messages.SelectMany(message => TcpConnection.Frame(message))], piece);
        TcpConnection.ReadAll(stream, message => read.Add(message.ToArray()));

        Assert.Equal(messages, read, (one, other) => one.SequenceEqual(other));
    }

    private sealed class Pieces(byte[] bytes, int piece) : MemoryStream(bytes)
    {
        public override int Read(Span<byte> buffer) => base.Read(buffer[..Math.Min(piece, buffer.Length)]);
    }
}
