using ActorUdp.Protocol;

namespace ActorUdp.Specs.Core;

public sealed class SlowHostSpec
{
    private const int Ethernet = 1_472, Loopback = 65_507;

    [Theory]
    [InlineData(1)]
    [InlineData(5)]
    public void Datagrams_grow_if_each_costs_the_host_the_same_time(int milliseconds) =>
        Assert.InRange(Sizes(_ => milliseconds * MonotonicNanos.PerMillisecond).Last(), 16 * Ethernet, Loopback);

    [Theory]
    [InlineData(10)]
    [InlineData(100)]
    public void On_a_slow_link_they_only_double_for_a_moment(int megabits)
    {
        var sizes = Sizes(size => size * 8_000L / megabits);

        Assert.Equal(2 * Ethernet, sizes.Max());
        Assert.InRange(sizes.Count(size => size > Ethernet), 1, sizes.Count / 10);
    }

    private static List<int> Sizes(Func<int, long> nanosFor)
    {
        var (host, delivered) = (new SlowHost(), 0L);
        List<int> sizes = [];
        for (var now = 0L; now < 5 * MonotonicNanos.PerSecond;)
        {
            var size = Math.Clamp(host.Size, Ethernet, Loopback);
            sizes.Add(size);
            host.OnAck(delivered += size, lost: 0, size, now += nanosFor(size));
        }
        return sizes;
    }
}
