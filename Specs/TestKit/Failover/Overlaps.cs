using ActorUdp.Specs.TestKit.Support;
using ActorUdp.TestKit.Search;

namespace ActorUdp.Specs.TestKit.Failover;

/// <summary>Measures how long the duplicates that the network finds last, and notes which ones couldn't stop.</summary>
internal sealed class Overlaps
{
    private readonly Lock _lock = new();
    private readonly SimulatedNetwork _network;
    private readonly Dictionary<Duplicate, bool> _held = [];
    private TimeSpan _total;
    private TimeSpan? _twiceSince;

    public Overlaps(SimulatedNetwork network)
    {
        _network = network;
        network.Lives.Changed += Update;
    }

    public Duplicate[] Duplicates => [.. _network.Lives.Duplicates.Where(twice => Residents.IsOfApplication(twice.Path))];

    /// <summary>For how long any actor has existed in two processes that weren't paused.</summary>
    public TimeSpan Total => _total + _network.Elapsed - (_twiceSince ?? _network.Elapsed);

    /// <summary>Whether a pause or a long job kept the earlier actor from stopping at that moment.</summary>
    public bool WasHeld(Duplicate twice) => _held[twice];

    private void Update()
    {
        lock (_lock)
        {
            foreach (var twice in Duplicates)
                _held.TryAdd(twice, twice.Earlier.IsPaused || LongJob.Of(twice.Earlier).IsRunning);
            var isTwice = _network.Lives.Living
                .Where(actor => actor.Node is { IsRunning: true, IsPaused: false } && Residents.IsOfApplication(actor.Path))
                .CountBy(actor => actor.Path).Any(count => count.Value > 1);
            (_total, _twiceSince) = (Total, isTwice ? _network.Elapsed : null);
        }
    }
}
