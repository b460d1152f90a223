using ActorUdp.Sockets.Linux;
using ActorUdp.Timing;

namespace ActorUdp.Specs.Transport.Timing;

/// <summary>A node reacts at once while it has little traffic, and gathers work while it has much.</summary>
public sealed class TrafficLevelSpec
{
    private const long Second = 1_000_000_000;

    private (long Bytes, long Messages) _traffic;
    private long _sent;
    private long _now;

    [Theory]
    [InlineData(15_000, 200, false)]
    [InlineData(100_000, 200, true)]
    [InlineData(2_000, 13_000, true)]
    [InlineData(20, 13_000, false)]
    [InlineData(20, 50_000, true)]
    public void Many_messages_or_large_ones_are_high_traffic(int perSecond, int bytes, bool isHigh)
    {
        var level = new TrafficLevel(() => _traffic, () => _sent);

        var changes = Receive(level, perSecond, bytes);

        Assert.Equal(isHigh, level.IsHigh);
        Assert.Equal(isHigh ? 1 : 0, changes);
    }

    [Fact]
    public void The_first_round_after_a_pause_ends_high_traffic()
    {
        var level = new TrafficLevel(() => _traffic, () => _sent);
        Receive(level, perSecond: 100_000, bytes: 200);

        Assert.True(level.OnRound(_now + Second));
        Assert.False(level.IsHigh);
    }

    [Fact]
    public void Large_messages_stay_high_traffic_in_the_pauses_between_them()
    {
        var level = new TrafficLevel(() => _traffic, () => _sent);
        Receive(level, perSecond: 20, bytes: 50_000);

        for (var i = 0; i < 100; i++)
        {
            _traffic = (_traffic.Bytes + 50_000, _traffic.Messages + 1);
            Assert.False(level.OnRound(_now += Second / 40));
            Assert.False(level.OnRound(_now += Second / 40));
        }

        Assert.True(level.HasLargeMessages);
    }

    [Theory]
    [InlineData(200, false)]
    [InlineData(50_000, true)]
    public void A_node_that_only_sends_is_judged_by_the_size_of_its_messages(int bytes, bool areLarge)
    {
        var level = new TrafficLevel(() => _traffic, () => _sent);

        for (var i = 0; i < 300; i++)
        {
            (_traffic.Bytes, _sent) = (_traffic.Bytes + bytes, _sent + 1);
            level.OnRound(_now += Second / 100);
        }

        Assert.Equal((areLarge, areLarge), (level.HasLargeMessages, level.IsHigh));
    }

    [Fact]
    public void A_few_large_messages_among_many_small_ones_are_low_traffic()
    {
        var level = new TrafficLevel(() => _traffic, () => _sent);
        Receive(level, perSecond: 20, bytes: 50_000);

        _traffic = (_traffic.Bytes + (20 * 50_000), _traffic.Messages + 20);
        Receive(level, perSecond: 1_000, bytes: 200);

        Assert.False(level.HasLargeMessages);
        Assert.False(level.IsHigh);
    }

    [Fact]
    public async Task A_thread_changes_its_policy_in_both_directions()
    {
        const string Other = "0", Batch = "3";
        var (isSupported, policies) = await Task.Factory.StartNew(
            () =>
            {
                var hasShortSlices = TimeSlice.Shorten();
                return (hasShortSlices, Array.ConvertAll(hasShortSlices ? [false, true] : (bool[])[], PolicyAfter));
            },
            CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

        Assert.Equal(isSupported ? [Batch, Other] : [], policies);

        static string PolicyAfter(bool interrupts)
        {
            TimeSlice.SetInterrupts(interrupts);

            // The policy is field 41. The name of the thread, which is field 2, may contain spaces.
            return File.ReadAllText("/proc/thread-self/stat").Split(") ")[^1].Split(' ')[38];
        }
    }

    /// <summary>Receives messages for a second, and returns how often the level has changed.</summary>
    private int Receive(TrafficLevel level, int perSecond, int bytes)
    {
        var changes = 0;
        for (var i = 0; i < perSecond; i++)
        {
            _now += Second / perSecond;
            _traffic = (_traffic.Bytes + bytes, _traffic.Messages + 1);
            changes += level.OnRound(_now) ? 1 : 0;
        }
        return changes;
    }
}
