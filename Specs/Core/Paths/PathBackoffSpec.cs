using ActorUdp.Protocol;

namespace ActorUdp.Specs.Core.Paths;

public sealed class PathBackoffSpec
{
    [Fact]
    public void The_wait_doubles_up_to_four_minutes_and_begins_anew_after_ten_good_ones()
    {
        var wait = new PathBackoff();
        List<long> seconds = [];
        var now = 0L;
        foreach (var worksFor in (int[])[1, 1, 1, 1, 1, 1, 599, 600, 1])
        {
            wait.OnFailed(now);
            seconds.Add((wait.Until - now) / MonotonicNanos.PerSecond);
            wait.OnReturned(wait.Until);
            now = wait.Until + (worksFor * MonotonicNanos.PerSecond);
        }

        Assert.Equal([5, 10, 20, 40, 80, 160, 240, 240, 5], seconds);
    }
}
