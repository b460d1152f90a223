using ActorUdp.Sockets.Linux;
using ActorUdp.Timing;

namespace ActorUdp.Specs.Transport.Timing;

/// <summary>A node reacts at once while it has little traffic, and gathers work while it has much.</summary>
public sealed class TrafficLevelSpec
{
    private const long Second = 1_000_000_000;

    private long _traffic;
    private long _now;

    [Theory]
    [InlineData(15_000, 200, false)]
    [InlineData(100_000, 200, true)]
    [InlineData(2_000, 13_000, true)]
    [InlineData(20, 13_000, false)]
    public void Many_messages_or_large_ones_are_high_traffic(int perSecond, int bytes, bool isHigh)
    {
        var level = new TrafficLevel(() => _traffic);

        var changes = Receive(level, perSecond, bytes);

        Assert.Equal(isHigh, level.IsHigh);
        Assert.Equal(isHigh ? 1 : 0, changes);
    }

    [Fact]
    public void The_first_round_after_a_pause_ends_high_traffic()
    {
        var level = new TrafficLevel(() => _traffic);
        Receive(level, perSecond: 100_000, bytes: 200);

        Assert.True(level.OnRound(_now + Second));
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
            _traffic += bytes + TrafficLevel.BytesOfMessage;
            changes += level.OnRound(_now) ? 1 : 0;
        }
        return changes;
    }
}
