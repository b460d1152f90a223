using ActorUdp.Protocol;

namespace ActorUdp.Specs.Core.Holding;

/// <summary>Shard 1 is at home a, which is silent. Shard 2 is at home b. A message is its own size.</summary>
public sealed class SilentHomesSpec
{
    private const long Second = MonotonicNanos.PerSecond;

    private readonly Region _region = new();
    private readonly HeldMemory _memory = new(limit: 100);
    private readonly SilentHomes<int, string> _homes;

    public SilentHomesSpec() => _homes = new(_region, longest: 60 * Second, most: 5, _memory);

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

    [Fact]
    public void At_the_limit_of_time_they_go_on_and_the_same_silence_holds_no_more()
    {
        Hold(1, 2);

        _homes.Poll(60 * Second);
        _homes.Poll(60 * Second);

        Assert.Equal([1, 2], _region.Released);
        Assert.Equal([HoldingLimit.Time], _region.Limits);
        Assert.False(_homes.TryHold("1", "a", 9, 60 * Second));
    }

    [Theory]
    [InlineData(1, 5, "Buffer")]
    [InlineData(40, 2, "Memory")]
    public void Without_room_the_oldest_of_any_shard_is_passed_on(int first, int room, string limit)
    {
        _region.Homes["2"] = "a";
        int[] messages = [.. Enumerable.Range(first, 8)];

        foreach (var message in messages)
        {
            Assert.True(_homes.TryHold($"{1 + (message % 2)}", "a", message, 0));
            _homes.Trim();
        }
        _homes.ReleaseAll();

        Assert.Equal(messages[..^room], _region.PassedOn);
        Assert.Equal(messages[^room..], _region.Released);
        Assert.Equal(limit, $"{Assert.Single(_region.Limits)}");
        _memory.Add(_memory.Limit);
        Assert.False(_memory.IsExceeded);
    }

    [Fact]
    public void What_the_actor_would_have_buffered_does_not_give_way_for_lack_of_memory()
    {
        Hold(1);
        Assert.True(_homes.TryAppend("1", 500, 0));
        _memory.Add(_memory.Limit + 1);

        _homes.Trim();

        Assert.Equal([1], _region.PassedOn);
    }

    [Fact]
    public void An_actor_without_a_buffer_holds_nothing() =>
        Assert.False(new SilentHomes<int, string>(_region, Second, most: 0, _memory).TryHold("1", "a", 1, 0));

    private void Hold(params int[] messages) =>
        Assert.All(messages, message => Assert.True(_homes.TryHold("1", "a", message, 0)));

    private sealed class Region : IHoldingActor<int, string>
    {
        public Dictionary<string, string?> Homes { get; } = new() { ["1"] = "a", ["2"] = "b" };

        public HashSet<string> Silent { get; } = ["a"];

        public List<string> Asked { get; } = [];

        public List<int> Released { get; } = [];

        public List<int> PassedOn { get; } = [];

        public List<HoldingLimit> Limits { get; } = [];

        public bool WaitsForNextHome { get; set; }

        public string? HomeOf(string shard) => Homes[shard];

        public bool IsSilent(string home) => Silent.Contains(home);

        public void Ask(string home) => Asked.Add(home);

        public long SizeOf(int message) => message;

        public void Release(List<HeldMessage<int, string>> messages) => Released.AddRange(messages.Select(held => held.Message));

        public void PassOn(HeldMessage<int, string> oldest) => PassedOn.Add(oldest.Message);

        public void OnLimit(string home, HoldingLimit limit) => Limits.Add(limit);
    }
}
