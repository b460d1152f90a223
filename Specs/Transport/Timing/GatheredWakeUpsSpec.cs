using ActorUdp.Timing;

namespace ActorUdp.Specs.Transport.Timing;

public sealed class GatheredWakeUpsSpec
{
    private const long Start = 7_000_000;

    private readonly GatheredWakeUps _wakeUps = new();
    private int _woken;

    [Fact]
    public void Nothing_waits_for_a_thread_without_work()
    {
        Add(Start);
        Add(Start);

        _wakeUps.OnRound(hasWorked: true, Start + 1);
        Assert.Equal(0, _woken);

        _wakeUps.OnRound(hasWorked: false, Start + 2);
        _wakeUps.OnRound(hasWorked: false, Start + 3);
        Assert.Equal(2, _woken);
    }

    [Fact]
    public void Later_wake_ups_do_not_prolong_the_wait_of_the_first()
    {
        Add(Start);
        Add(Start + GatheredWakeUps.MaximumWait - 1);

        _wakeUps.OnRound(hasWorked: true, Start + GatheredWakeUps.MaximumWait - 1);
        Assert.Equal(0, _woken);

        _wakeUps.OnRound(hasWorked: true, Start + GatheredWakeUps.MaximumWait);
        Assert.Equal(2, _woken);
    }

    [Fact]
    public void A_full_list_leaves_the_wake_up_to_its_caller()
    {
        for (var i = 0; i < GatheredWakeUps.Capacity; i++)
            Add(Start);

        Assert.False(_wakeUps.TryAdd(() => _woken++, Start));
    }

    private void Add(long now) => Assert.True(_wakeUps.TryAdd(() => _woken++, now));
}
