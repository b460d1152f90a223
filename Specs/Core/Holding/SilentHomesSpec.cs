using ActorUdp.Protocol;

namespace ActorUdp.Specs.Core.Holding;

/// <summary>Shard 1 is at home a, which is silent. Shard 2 is at home b.</summary>
public sealed class SilentHomesSpec
{
    private const long Second = MonotonicNanos.PerSecond;

    private readonly Region _region = new();
    private readonly SilentHomes<int, string> _homes;

    public SilentHomesSpec() => _homes = new(_region, longest: 60 * Second, most: 5);

    [Fact]
    public void Only_messages_for_the_silent_home_wait()
    {
        Assert.True(_homes.TryHold("1", "a", 1, 0));
        Assert.False(_homes.TryHold("2", "b", 2, 0));
        Assert.Equal(["a"], _region.Asked);
    }

    [Fact]
    public void Held_messages_look_for_the_end_of_an_outage_but_not_each_of_them()
    {
        foreach (var milliseconds in (int[])[0, 10, 100, 110])
            _homes.TryHold("1", "a", 1, milliseconds * MonotonicNanos.PerMillisecond);

        Assert.Equal(["a", "a"], _region.Asked);
    }

    [Fact]
    public void They_wait_for_the_home_itself_although_its_address_responds()
    {
        Hold(1, 2);
        _region.Silent.Clear();
        _homes.Poll(Second);
        Assert.Empty(_region.Released);
        Assert.Equal(["a", "a"], _region.Asked);

        _homes.OnAnswer("a");
        _homes.Poll(Second);

        Assert.Equal([1, 2], _region.Released);
        Assert.False(_homes.IsActive);
    }

    [Theory]
    [InlineData(false, null, true)]
    [InlineData(true, null, false)]
    [InlineData(false, "b", true)]
    [InlineData(true, "b", true)]
    public void They_go_on_when_the_home_changes(bool waitsForNextHome, string? next, bool goOn)
    {
        Hold(1);
        (_region.WaitsForNextHome, _region.Homes["1"]) = (waitsForNextHome, next);

        _homes.Poll(0);

        Assert.Equal(goOn, _region.Released is [1]);
    }

    [Theory]
    [InlineData(5, 0)]
    [InlineData(2, 60)]
    public void At_a_limit_they_go_on_and_the_same_silence_holds_no_more(int count, int seconds)
    {
        Hold([.. Enumerable.Range(0, count)]);

        _homes.Poll(seconds * Second);
        _homes.Poll(seconds * Second);

        Assert.Equal(Enumerable.Range(0, count), _region.Released);
        Assert.Equal([count], _region.Limits);
        Assert.False(_homes.TryHold("1", "a", 9, seconds * Second));
    }

    private void Hold(params int[] messages) => Assert.All(messages, message => Assert.True(_homes.TryHold("1", "a", message, 0)));

    private sealed class Region : IHoldingActor<int, string>
    {
        public Dictionary<string, string?> Homes { get; } = new() { ["1"] = "a", ["2"] = "b" };

        public HashSet<string> Silent { get; } = ["a"];

        public List<string> Asked { get; } = [];

        public List<int> Released { get; } = [];

        public List<int> Limits { get; } = [];

        public bool WaitsForNextHome { get; set; }

        public string? HomeOf(string shard) => Homes[shard];

        public bool IsSilent(string home) => Silent.Contains(home);

        public void Ask(string home) => Asked.Add(home);

        public void Release(List<int> messages, string home) => Released.AddRange(messages);

        public void OnLimit(string home, int count) => Limits.Add(count);
    }
}
