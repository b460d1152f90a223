namespace ActorUdp.Specs.Consensus;

/// <summary>The format of a batch (docs/internals/wire.md).</summary>
public class BatchFormatSpec
{
    [Theory]
    [InlineData(1, 2, 3, 1)]
    [InlineData(127, 128, 16_383, 127)]
    [InlineData(16_384, ulong.MaxValue, 0, 128)]
    [InlineData(ulong.MaxValue, ulong.MaxValue, ulong.MaxValue, 20_000)]
    public void A_record_is_read_as_it_was_written(ulong shard, ulong from, ulong to, int length)
    {
        var record = Write(shard, from, to, length);
        ReadOnlySpan<byte> rest = [.. record, .. record];
        for (var i = 0; i < 2; i++)
        {
            Assert.True(BatchFormat.TryRead(ref rest, out var message));
            Assert.Equal((shard, from, to, length), (message.Shard, message.From, message.To, message.Payload.Length));
        }
        Assert.True(rest.IsEmpty);
        Assert.False(BatchFormat.TryRead(ref rest, out _));
    }

    [Fact]
    public void A_record_has_the_documented_bytes() =>
        Assert.Equal("07" + "AC02" + "03" + "02" + "0000", Convert.ToHexString(Write(7, 300, 3, 2)));

    [Fact]
    public void A_record_with_a_wrong_size_is_not_read()
    {
        var record = Write(300, 2, 3, 200);
        for (var length = 0; length < record.Length; length++)
        {
            ReadOnlySpan<byte> cut = record.AsSpan(0, length);
            Assert.False(BatchFormat.TryRead(ref cut, out _));
        }
    }

    [Fact]
    public void A_number_above_64_bits_is_not_read()
    {
        ReadOnlySpan<byte> tooHigh = [0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 2, 1, 1, 0];
        ReadOnlySpan<byte> tooLong = [0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0, 1, 1, 0];
        Assert.False(BatchFormat.TryRead(ref tooHigh, out _));
        Assert.False(BatchFormat.TryRead(ref tooLong, out _));
    }

    private static byte[] Write(ulong shard, ulong from, ulong to, int payload)
    {
        var target = new byte[BatchFormat.MaximumHeader + payload];
        var length = BatchFormat.WriteHeader(target, new MessageHeader(shard, from, to, TrafficClass.Replication), payload);
        return target[..(length + payload)];
    }
}
