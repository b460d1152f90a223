using ActorUdp.Protocol.Wire;

namespace ActorUdp.Specs.Core.Wire;

public class DatagramWriterSpec
{
    [Fact]
    public void A_frame_that_does_not_fit_is_not_written()
    {
        var buffer = new byte[Datagram.AckElicitingMinimumSize];
        var writer = new DatagramWriter(buffer, 1, 1);
        var room = writer.Remaining;
        Assert.Equal(buffer.Length - Datagram.MinimumSize, room);
        Assert.True(writer.TryPadding(room - 1));
        Assert.False(writer.TryPadding(2));
        Assert.False(writer.TryWindow(0, 0));
        Assert.False(writer.TryBlocked(0, 0));
        Assert.False(writer.TryDatagram(0, out _));
        Assert.False(writer.TryStream(0, 0, 1, out _));
        Assert.False(writer.TryAck(0, [new AckRange(0, 0)]));
        Assert.False(writer.TryClose(CloseReason.Shutdown));
        Assert.False(writer.IsAckEliciting);
        Assert.Equal(1, writer.Remaining);
        Assert.True(writer.TryPing());
        Assert.Equal(0, writer.Remaining);
        Assert.False(writer.TryPing());
        Assert.Equal(buffer.Length, writer.Finish());
        Assert.Equal(["PING"], Describe.Datagram(buffer).Skip(1));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(63)]
    [InlineData(16_384)]
    [InlineData(1UL << 40)]
    public void A_stream_frame_uses_all_the_space_that_remains(ulong offset)
    {
        for (var size = Datagram.AckElicitingMinimumSize; size < 400; size++)
        {
            var writer = new DatagramWriter(new byte[size], 1, 1);
            Assert.True(writer.TryStream(2, offset, 1000, out var data));
            Assert.Equal(
                size - Datagram.MinimumSize, DatagramWriter.StreamOverhead(offset, data.Length) + data.Length + writer.Remaining);
            // One byte may remain if another byte of data would need a longer length field.
            Assert.True(writer.Remaining <= 1, $"{writer.Remaining} bytes left of {size}");
        }
    }

    [Fact]
    public void A_stream_frame_has_no_more_data_than_available()
    {
        var writer = new DatagramWriter(new byte[1200], 1, 1);
        Assert.True(writer.TryStream(2, 0, 10, out var data));
        Assert.Equal(10, data.Length);
    }

    [Fact]
    public void Ack_eliciting_datagrams_are_longer_than_a_reset()
    {
        Assert.Equal(Datagram.AckElicitingMinimumSize, Frames.Data(1, 1, (ref w) => w.TryPing()).Length);
        Assert.True(ResetMessage.DatagramSize < Datagram.AckElicitingMinimumSize);
        Assert.Equal(Datagram.MinimumSize + 3, Frames.Data(1, 1, (ref w) => w.TryWindow(0, 1)).Length);
    }

    [Fact]
    public void An_acknowledgement_that_does_not_fit_keeps_its_highest_ranges()
    {
        var ranges = Enumerable.Range(0, 100).Select(i => new AckRange(1000 - 4 * (ulong)i, 1001 - 4 * (ulong)i)).ToArray();
        var full = new DatagramWriter(new byte[1200], 1, 1);
        Assert.True(full.TryAck(5, ranges));
        Assert.Equal(6 + 2 * (AckFrame.MaximumRanges - 1), 1200 - Datagram.MinimumSize - full.Remaining);

        var buffer = new byte[Datagram.AckElicitingMinimumSize];
        var tight = new DatagramWriter(buffer, 1, 1);
        Assert.True(tight.TryAck(5, ranges));
        var expected = string.Join(' ', ranges.Take(6).Select(r => $"{r.Smallest}-{r.Largest}"));
        Assert.Equal([$"ACK delay=5us {expected}"], Describe.Frames(Frames.BodyOf(buffer[..tight.Finish()])));
    }

    [Fact]
    public void Acknowledged_ranges_without_gaps_or_in_the_wrong_order_throw()
    {
        Assert.Throws<ArgumentException>(() => Ack([]));
        Assert.Throws<ArgumentException>(() => Ack([new AckRange(5, 9), new AckRange(4, 4)]));
        Assert.Throws<ArgumentException>(() => Ack([new AckRange(5, 9), new AckRange(6, 7)]));
        Assert.Throws<ArgumentException>(() => Ack([new AckRange(1, 2), new AckRange(5, 9)]));
        Assert.Throws<ArgumentException>(() => Ack([new AckRange(0, 2), new AckRange(0, 0)]));

        static void Ack(AckRange[] ranges) => new DatagramWriter(new byte[100], 1, 1).TryAck(0, ranges);
    }

    [Fact]
    public void Invalid_arguments_throw()
    {
        Assert.Throws<ArgumentOutOfRangeException>(
            () => { _ = new DatagramWriter(new byte[Datagram.AckElicitingMinimumSize - 1], 1, 1); });
        Assert.Throws<ArgumentOutOfRangeException>(() => { _ = new DatagramWriter(new byte[100], 1, VarInt.MaxValue + 1); });
        Assert.Throws<ArgumentOutOfRangeException>(() => new DatagramWriter(new byte[100], 1, 1).TryStream(0, 0, 0, out _));
        Assert.Throws<ArgumentOutOfRangeException>(() => new DatagramWriter(new byte[100], 1, 1).TryDatagram(-1, out _));
        Assert.False(new DatagramWriter(new byte[100], 1, 1).TryPadding(-1));
    }
}
