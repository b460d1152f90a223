using ActorUdp.Protocol;

namespace ActorUdp.Specs.Core;

public sealed class LivenessSpec
{
    private const long Second = MonotonicNanos.PerSecond;

    private static readonly Stall _blocked = new(StallCause.ThreadPool, 5 * Second, Age: 0);

    private readonly List<Stall> _stalls = [];
    private StoppedTimes _times;

    [Theory]
    [InlineData(0, 0, nameof(StallCause.Pause))]
    [InlineData(4, 0, nameof(StallCause.GarbageCollector))]
    [InlineData(1, 4, nameof(StallCause.Throttling))]
    public void A_late_look_is_a_pause_and_no_blocked_pool(int collecting, int throttled, string cause)
    {
        var watch = NewWatch();
        Assert.True(watch.Look(At(0.5)));

        _times = new(collecting * Second, throttled * Second, Running: collecting * Second, Limited: throttled * Second);
        watch.OnProbeRan(At(6));

        Assert.Equal([new Stall(Enum.Parse<StallCause>(cause), 5 * Second, Age: 0)], _stalls);
        Assert.False(watch.Pool(At(6)).IsRecent);
    }

    [Theory]
    [InlineData(0, 0, nameof(StallCause.ThreadPool))]
    [InlineData(3, 0, nameof(StallCause.GarbageCollector))]
    [InlineData(0, 3, nameof(StallCause.Throttling))]
    public void A_late_probe_is_a_blocked_pool_unless_short_pauses_explain_it(int collecting, int throttled, string cause)
    {
        var watch = NewWatch();
        Assert.True(watch.Look(At(0.5)));
        _times = new(collecting * Second, throttled * Second, Running: collecting * Second, Limited: throttled * Second);
        for (var look = 2; look <= 9; look++)
            Assert.False(watch.Look(At(look / 2.0)));
        Assert.True(watch.Pool(At(4.5)).Continues);

        watch.OnProbeRan(At(4.5));

        Assert.Equal([new Stall(Enum.Parse<StallCause>(cause), 4 * Second, Age: 0)], _stalls);
        Assert.Equal(
            (false, true, false), (watch.Pool(At(4.5)).Continues, watch.Pool(At(7)).IsRecent, watch.Pool(At(8)).IsRecent));
    }

    [Theory]
    [InlineData(4, 0, 0.5, 0, nameof(StallCause.Pause))] // The collector waits for a processor.
    [InlineData(4, 16, 4, 5, nameof(StallCause.Throttling))] // It waits for the container's limit.
    [InlineData(0, 6, 0.4, 0.1, nameof(StallCause.Pause))] // 64 processors are throttled once.
    [InlineData(0, 4, 76, 5, nameof(StallCause.Pause))] // 16 processors lose a twentieth of their time.
    [InlineData(0, 4.5, 0.5, 5, nameof(StallCause.Throttling))] // One processor loses nine tenths.
    public void A_cause_is_only_named_if_it_took_half_of_the_stall(
        double collecting, double throttled, double running, double limited, string cause)
    {
        var watch = NewWatch();

        _times = new(At(collecting).Value, At(throttled).Value, At(running).Value, At(limited).Value);
        watch.Look(At(5.5));

        Assert.Equal(Enum.Parse<StallCause>(cause), Assert.Single(_stalls).Cause);
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("own pool", true)]
    [InlineData("no pool", false)]
    [InlineData("secret", false)]
    [InlineData("old", false)]
    [InlineData("future", false)]
    [InlineData("refuses", false)]
    [InlineData("less patience", false)]
    public void Only_a_recent_answer_of_the_asked_process_deserves_patience(string change, bool isDeserved)
    {
        var peer = new PeerLiveness(secret: 7);
        Assert.True(peer.Update(new() { IsLate = true }, At(2)));
        var askedAt = At(change switch { "old" => 6.9, "future" => 11, _ => 9 });

        peer.OnAnswer(
            new(IsAnswer: true, change == "secret" ? 8UL : 7, askedAt.Value)
            {
                Accepts = change != "refuses",
                Patience = (change == "less patience" ? 5 : 60) * Second,
                Pool = change.EndsWith("pool", StringComparison.Ordinal) ? default : _blocked,
            },
            At(10));

        Assert.Equal(isDeserved,
            peer.DeservesPatience(9 * Second, 3 * Second, (60 * Second, change == "own pool" ? _blocked : default), At(10)));
    }

    [Fact]
    public void Only_a_later_sign_of_life_refutes_an_end()
    {
        var peer = new PeerLiveness(secret: 7);
        var late = new LifeFacts { IsLate = true, HeardAt = At(4).Value };
        peer.Update(late, At(1));
        peer.OnAnswer(new(IsAnswer: true, 7, At(4).Value), At(4));
        peer.Update(late with { HasEnded = true }, At(5));

        foreach (var now in (double[])[5.5, 20])
        {
            peer.Update(late, At(now));
            Assert.Equal(LifeSign.Ended, peer.Sign);
        }
        peer.Update(late with { HeardAt = At(21).Value }, At(21));
        Assert.Equal(LifeSign.Responsive, peer.Sign);
    }

    [Fact]
    public void A_message_has_the_format_of_the_manual()
    {
        var message = new LivenessMessage(IsAnswer: true, Secret: 0x11, AskedAt: 0x22)
        {
            Accepts = true,
            Patience = 60 * Second,
            Pool = _blocked,
            Pause = new(StallCause.GarbageCollector, Second, 2 * Second),
            Awaited = [0x33],
        };

        var bytes = message.ToBytes();

        Assert.Equal(
            "0201 1100000000000000 2200000000000000 60EA0000 01 88130000 00000000 02 E8030000 D0070000 33000000".Replace(
                " ", "", StringComparison.Ordinal),
            Convert.ToHexString(bytes));
        Assert.Equal(bytes, LivenessMessage.Read(bytes)!.ToBytes());
        Assert.Null(LivenessMessage.Read(bytes.AsSpan(0, LivenessMessage.Size - 1)));
        Assert.Equal(LivenessMessage.MaximumAwaited, LivenessMessage.Read([.. bytes, .. new byte[1_000]])!.Awaited.Count);
    }

    private static MonotonicNanos At(double seconds) => new((long)(seconds * Second));

    private StallWatch NewWatch() => new(At(0), () => _times, _stalls.Add);
}
