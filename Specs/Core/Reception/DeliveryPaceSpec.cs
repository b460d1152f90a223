using ActorUdp.Protocol;

namespace ActorUdp.Specs.Core.Reception;

public sealed class DeliveryPaceSpec
{
    private const long Soon = DeliveryPace.Interval / 5;

    private DeliveryPace _pace = new();

    [Fact]
    public void Large_messages_of_a_transfer_wait_for_the_end_of_the_interval()
    {
        Assert.True(Arrives(isLarge: true, isTransferring: true, 0));
        Assert.False(Arrives(isLarge: true, isTransferring: true, Soon));
        Assert.False(Arrives(isLarge: true, isTransferring: true, 2 * Soon));

        Assert.Equal(DeliveryPace.Interval, _pace.NextTimeout);
        Assert.True(_pace.TryPass(isTransferring: true, _pace.NextTimeout));
        Assert.Equal(Deadline.Never, _pace.NextTimeout);
    }

    [Theory]
    [InlineData(false, true, Soon)]
    [InlineData(true, false, Soon)]
    [InlineData(true, true, DeliveryPace.Interval)]
    public void A_small_message_the_last_one_and_one_on_a_slow_path_do_not_wait(bool isLarge, bool isTransferring, long at)
    {
        Arrives(isLarge: true, isTransferring: true, 0);

        Assert.True(Arrives(isLarge, isTransferring, at));
    }

    [Fact]
    public void Small_messages_do_not_delay_a_large_one()
    {
        Arrives(isLarge: false, isTransferring: true, 0);

        Assert.True(Arrives(isLarge: true, isTransferring: true, Soon));
    }

    private bool Arrives(bool isLarge, bool isTransferring, long at)
    {
        _pace.OnMessage(isLarge);
        return _pace.TryPass(isTransferring, at);
    }
}
