using ActorUdp.Diagnostics;
using ActorUdp.Protocol;
using ActorUdp.Timing;

namespace ActorUdp.Remote.Statistics;

/// <summary>
/// Finds the hot entity among the messages that pass the region and the proxy of one type, wherever they come from and go to. It
/// keeps a sample of the last seconds. A message only allocates while that sample grows. Thread-safe.
/// </summary>
/// <param name="clock">The clock.</param>
/// <param name="type">The type of the entities.</param>
internal sealed class EntitySamples(TransportClock clock, string type)
{
    // A job that works through its entities one by one is hot in none of them. So one must lead in several periods in a row.
    private const int Periods = 4, PeriodSeconds = 4;
    private const long Period = PeriodSeconds * MonotonicNanos.PerSecond;

    // On a quiet node, a single user has most of the messages.
    private const int LeastPerSecond = 5;

    // Of two or three entities, one easily has half of the messages. So it also needs four times as many as the next one.
    private const double LeastLead = 0.8;

    // An application may have only one entity, or this node may use only one.
    private const long OthersKept = 60 * MonotonicNanos.PerSecond;

    private readonly Sampler _sampler = new(perSecond: 100);
    private readonly Queue<Sample> _samples = [];
    private string? _lastEntity;
    private long? _changedAt;

    public void OnMessage(string shard, string entity)
    {
        var weight = _sampler.Draw();
        if (weight > 0)
            Add(new(shard, entity, weight, clock.Now.Value));
    }

    /// <returns>Null if there is none.</returns>
    public HotEntity? FindHot()
    {
        var now = clock.Now.Value;
        Sample[] samples;
        lock (_samples)
        {
            _sampler.Adjust(now);
            ForgetOld(now);
            var hasOthers = now - _changedAt < OthersKept;
            samples = hasOthers ? [.. _samples] : [];
        }
        var busiest = samples.CountBy(sample => sample.Entity).OrderByDescending(entity => entity.Value).Take(2).ToArray();
        if (busiest is not [var (entity, hits), ..])
            return null;

        var lead = new Share(hits, busiest.Sum(one => one.Value));
        if (lead.AtLeast < LeastLead)
            return null;
        var periods = samples.ToLookup(sample => (now - sample.Time) / Period);
        if (!Enumerable.Range(0, Periods).All(age => Leads(ShareOf(entity, periods[age]))))
            return null;
        var shard = samples.Last(sample => sample.Entity == entity).Shard;
        return new(ShortText.Of(type), Labels.Join(type, shard, entity).Entity, ShareOf(entity, samples).Value);
    }

    private static bool Leads(Share messages) => messages.Value >= 0.5 && messages.Hits >= LeastPerSecond * PeriodSeconds;

    private static Share ShareOf(string entity, IEnumerable<Sample> samples) => new(
        samples.Where(sample => sample.Entity == entity).Sum(sample => (double)sample.Weight),
        samples.Sum(sample => (double)sample.Weight));

    private void Add(Sample sample)
    {
        lock (_samples)
        {
            _sampler.OnSample(sample.Weight, sample.Time);
            ForgetOld(sample.Time);
            _samples.Enqueue(sample);
            if (_lastEntity is not null && _lastEntity != sample.Entity)
                _changedAt = sample.Time;
            _lastEntity = sample.Entity;
        }
    }

    private void ForgetOld(long now)
    {
        while (_samples.TryPeek(out var oldest) && now - oldest.Time >= Periods * Period)
            _samples.Dequeue();
    }

    private readonly record struct Sample(string Shard, string Entity, int Weight, long Time);
}
