using ActorUdp.Diagnostics;
using ActorUdp.Remote.Statistics;
using Microsoft.Extensions.Time.Testing;

namespace ActorUdp.Specs.Remote.Statistics;

/// <summary>The rule for a hot entity, with drawn messages.</summary>
public sealed class EntitySamplesSpec
{
    private static readonly string[] _ids = [.. Enumerable.Range(0, 1_000).Select(number => $"e{number}")];

    private readonly Random _random = new((int)SpecSeed.Value);
    private readonly FakeTimeProvider _time = new();
    private readonly EntitySamples _samples;

    public EntitySamplesSpec() => _samples = new(new(_time), "orders");

    [Theory]
    [InlineData(10, 0.99)]
    [InlineData(80, 0.7)]
    [InlineData(20_000, 0.95)]
    public void An_entity_with_most_messages_is_hot(int perSecond, double share)
    {
        Run(seconds: 20, perSecond, _ => _random.Next(1_000));
        Run(seconds: 16, perSecond, Skewed);

        var found = Run(seconds: 30, perSecond, Skewed);

        Assert.Equal(30, found.Count);
        Assert.All(found, hot => Assert.Equal("orders/7/e0", hot.Name));
        Assert.InRange(found[^1].Share, share - 0.1, share + 0.1);

        int Skewed(int second) => _random.NextDouble() < share ? 0 : _random.Next(1_000);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(1_000)]
    public void Ordinary_differences_make_no_entity_hot_at_any_rate(int entities)
    {
        // Of two entities, the first has 71 % of the messages.
        for (var phase = 0; phase < 100; phase++)
        {
            var perSecond = (int)Math.Pow(10, 3 * _random.NextDouble());
            Assert.Empty(Run(_random.Next(1, 30), perSecond, _ => (int)(entities * Math.Pow(_random.NextDouble(), 2))));
        }
    }

    [Fact]
    public void A_single_user_of_a_quiet_node_and_a_job_that_visits_each_entity_are_not_hot()
    {
        Assert.Empty(Run(seconds: 300, perSecond: 3, second => second % 50 == 0 ? 1 : 0));
        Assert.Empty(Run(seconds: 300, perSecond: 200, second => 10 + (second / 8)));
    }

    [Fact]
    public void A_message_allocates_nothing()
    {
        Run(seconds: 30, perSecond: 2_000, _ => _random.Next(1_000));
        var before = GC.GetAllocatedBytesForCurrentThread();

        for (var count = 0; count < 1_000; count++)
            _samples.OnMessage("7", _ids[count]);

        Assert.Equal(before, GC.GetAllocatedBytesForCurrentThread());
    }

    /// <summary>Returns what is found after each second. The function gets the second, and chooses an entity.</summary>
    private List<HotEntity> Run(int seconds, int perSecond, Func<int, int> entity)
    {
        List<HotEntity?> found = [];
        for (var second = 0; second < seconds; second++)
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            for (var count = 0; count < perSecond; count++)
                _samples.OnMessage("7", _ids[entity(second)]);
            found.Add(_samples.FindHot());
        }
        return [.. found.OfType<HotEntity>()];
    }
}
