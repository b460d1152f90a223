using ActorUdp.Protocol;

namespace ActorUdp.Specs.Core.HandOff;

public sealed class ProxyHoldSpec
{
    private readonly ProxyHold _hold = new();

    [Fact]
    public void It_holds_from_the_leave_until_the_next_singleton_is_found() => Assert.Equal(
        [false, true, true, false],
        [
            Holds(SingletonHome.Unknown),
            Holds(SingletonHome.Leaves),
            Holds(SingletonHome.Unknown, 20),
            Holds(SingletonHome.Stays),
        ]);

    [Fact]
    public void A_leave_that_is_stuck_holds_only_when_it_continues() => Assert.Equal(
        [true, false, false, true],
        [
            Holds(SingletonHome.Leaves), Holds(SingletonHome.Leaves, 6), Holds(SingletonHome.IsStuck, 20),
            Holds(SingletonHome.Leaves, 21),
        ]);

    [Fact]
    public void It_begins_after_the_entities_have_finished_and_ends_when_it_is_full() => Assert.Equal(
        [false, true, false],
        [
            Holds(SingletonHome.Leaves, isNeeded: true), Holds(SingletonHome.Leaves),
            Holds(SingletonHome.Leaves, held: HandOffLimits.Held),
        ]);

    private bool Holds(SingletonHome host, int second = 0, int held = 0, bool isNeeded = false)
    {
        _hold.Update(host, held, isNeeded, new(second * MonotonicNanos.PerSecond));
        return _hold.IsHolding;
    }
}
