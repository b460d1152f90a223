using ActorUdp.Protocol;

namespace ActorUdp.Specs.Core;

public sealed class OwnerSpec
{
    [Fact]
    public void Only_the_innermost_turn_may_use_its_state()
    {
        Owner outer = new(), inner = new();
        using (outer.Enter())
        {
            using (inner.Enter())
            {
                inner.Check();
                Assert.Throws<InvalidOperationException>(() => outer.Check());
            }
            outer.Check();
        }
        Assert.Throws<InvalidOperationException>(() => outer.Check());
    }

    [Fact]
    public void Another_thread_can_neither_use_the_state_nor_begin_a_turn_meanwhile()
    {
        var owner = new Owner();
        Exception?[] failures = [];
        var other = new Thread(() =>
            failures = [Record.Exception(() => owner.Check()), Record.Exception(() => owner.Enter().Dispose())]);

        using (owner.Enter())
        {
            other.Start();
            other.Join();
        }

        Assert.Equal(2, failures.OfType<InvalidOperationException>().Count());
    }
}
