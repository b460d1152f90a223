using ActorUdp.Workbench.Lab;

namespace ActorUdp.Specs.Workbench.Lab;

public class LabTextsSpec
{
    [Theory]
    [InlineData("100mbit", 100_000_000)]
    [InlineData("1.5Mbit", 1_500_000)]
    [InlineData("9600bit", 9600)]
    [InlineData("none", 0)]
    public void A_rate_is_decimal_bits_in_a_second(string text, long expected) => Assert.Equal(expected, LabText.Rate(text));

    // 10,000,000 bytes a second and 20 ms: the product is 200,000 bytes.
    [Theory]
    [InlineData("65536", 65_536)]
    [InlineData("64KiB", 65_536)]
    [InlineData("64kB", 64_000)]
    [InlineData("100B", 24_224)]
    [InlineData("bdp", 200_000)]
    [InlineData("0.5bdp", 100_000)]
    [InlineData("50ms", 500_000)]
    public void A_queue_is_bytes_time_or_bandwidth_delay_products_and_at_least_16_packets(string text, long expected) =>
        Assert.Equal(expected, new LabPath(RttMs: 20, BitsPerSecond: 80_000_000) { Queue = LabText.Queue(text)! }.QueueBytes);

    [Fact]
    public void A_matrix_is_every_loss_with_every_round_trip() =>
        Assert.Equal([(0, 1), (0, 20), (0.5, 1), (0.5, 20)], LabText.Matrix("0,0.5x1,20")!);

    [Theory]
    [InlineData("--rate", "100", "fast", "0mbit", "-1mbit", "100mb", "1e30gbit")]
    [InlineData("--queue", "much", "0bdp", "xbdp", "0", "-5KiB")]
    [InlineData("--matrix", "1,2", "x", "1x2x3", "1,x20", "99x20", "1x99999")]
    [InlineData("--loss", "51")]
    [InlineData("--hosts", "4")]
    [InlineData("--vs", "quic")]
    public void A_wrong_value_is_refused_by_name(string option, params string[] values) => Assert.All(values, value =>
        Assert.Contains($"'{value}' for {option}", Assert.Single(LabCommand.Create().Parse([option, value]).Errors).Message));
}
