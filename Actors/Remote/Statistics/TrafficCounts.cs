using System.Numerics;
using System.Runtime.CompilerServices;
using ActorUdp.Diagnostics;
using ActorUdp.Protocol;
using ActorUdp.Timing;

namespace ActorUdp.Remote.Statistics;

/// <summary>
/// Counts the messages to other nodes and their bytes, and for entities also those from other nodes. Small messages are sampled.
/// Thread-safe.
/// </summary>
/// <param name="clock">The clock.</param>
/// <param name="labels">The names of the rows.</param>
/// <param name="usesAkkaRemote">Whether Akka's own remoting carries the messages to a node.</param>
internal sealed class TrafficCounts(TransportClock clock, Labels labels, Func<Address, bool> usesAkkaRemote)
{
    public const int MaximumRows = 50;

    /// <summary>How many names ever get a row in one table of the metrics.</summary>
    public const int MaximumLabels = 500;

    private const int Messages = 0, Bytes = 1, Slow = 2, Unsized = 3, Columns = 4;

    // In the contest for a row, a message counts like so many bytes.
    private const int MessageScore = 256;
    private const long LargestLife = 300 * MonotonicNanos.PerSecond;

    private readonly Lock _lock = new();
    private readonly Sampler _sent = new(perSecond: 200), _received = new(perSecond: 200);
    private readonly Tables _ofPage = new(NewTable(), NewTable(), NewTable());
    private readonly Tables _ofMetrics = new(NewSeries(), NewSeries(), NewSeries());
    private readonly TopTable<string> _entities = NewTable(), _receivedEntities = NewTable();

    // Received samples, until their region has found their entity.
    private readonly ConditionalWeakTable<object, Sample> _forRegions = [];
    private LargestMessage? _largest;
    private long _largestAt;

    public void OnSent(in Outgoing message, int size)
    {
        var weight = size > _largest?.Bytes ? 1 : WeightOf(size, _sent);
        if (weight > 0 && message.Message is not null)
            Count(message, size, weight);
    }

    public void OnReceived(object message, IActorRef sender, IActorRef recipient, int size)
    {
        var weight = WeightOf(size, _received);
        if (weight == 0 || message is null)
            return;
        lock (_lock)
            _received.OnSample(weight, clock.Now.Value);
        if (recipient is ActorRefWithCell region && labels.IsRegion(region)
            && ActorInternals.IsOfApplication(Labels.TypeOf(message)))
        {
            _forRegions.AddOrUpdate(message, new(size, weight));
        }
        else if (labels.OfReceived(sender, recipient) is { } names)
        {
            CountReceived(names.Entity, size, weight);
        }
    }

    public void OnShardChosen(object message, string type, string shard, string entity)
    {
        // Unlike Remove, this takes no lock.
        if (!_forRegions.TryGetValue(message, out var sample))
            return;
        _forRegions.Remove(message);
        CountReceived(Labels.Join(type, shard, entity).Entity, sample.Size, sample.Weight);
    }

    public MessageReport Read(Audience audience)
    {
        using var locked = _lock.EnterScope();
        var now = clock.Now.Value;
        _sent.Adjust(now);
        _received.Adjust(now);
        var tables = audience == Audience.Page ? _ofPage : _ofMetrics;
        return new()
        {
            Types = Rows(tables.Types),
            Recipients = Rows(tables.Recipients),
            Shards = Rows(tables.Shards),
            Entities = Rows(_entities),
            ReceivedEntities = Rows(_receivedEntities),
            Largest = now - _largestAt > LargestLife ? null : _largest,
            SampledOneIn = Math.Max(_sent.OneIn, _received.OneIn),
        };

        TrafficFigures[] Rows(TopTable<string> table) => [.. table.Read(now).Select(row => FiguresOf(row.Key, row.Value, now))];
    }

    private static TopTable<string> NewTable() => new(MaximumRows, Columns, MessageReport.Others);

    private static TopTable<string> NewSeries() =>
        new(MaximumRows, Columns, MessageReport.Others, new LabelValues(MaximumLabels).Admits);

    private static TrafficFigures FiguresOf(string name, CountedRow row, long now)
    {
        var (totals, current, recent, seconds) = (row.Totals, row.Current, row.Recent, row.CurrentSeconds(now));
        return new(name, totals[Messages], totals[Bytes], current[Messages] / seconds, current[Bytes] / seconds)
        {
            // Newtonsoft also writes the first messages of every type, until their code is compiled.
            IsSlow = totals[Slow] > 2 * JsonFormats.DefaultUsesBeforeCompiling
                && 2 * recent[Slow] > recent[Messages] && 2 * current[Slow] >= current[Messages],
            LacksSizes = current[Unsized] > 0,
        };
    }

    private static long[] AddTo(TopTable<string> table, string name, int size, int weight, long now)
    {
        var totals = table.Add(name, weight * ((long)size + MessageScore), now);
        totals[Messages] += weight;
        totals[Bytes] += weight * (long)size;
        return totals;
    }

    // A sample could miss the few messages that have most of the bytes. So from 4 KiB on, the chance grows with the size.
    private static int WeightOf(int size, Sampler sampler) =>
        size >= SideLanes.LargeMessage ? 1 : sampler.Draw(doublings: BitOperations.Log2((uint)size / (2 << 10)));

    private void CountReceived(string entity, int size, int weight)
    {
        lock (_lock)
            AddTo(_receivedEntities, entity, size, weight, clock.Now.Value);
    }

    private void Count(in Outgoing message, int size, int weight)
    {
        var (content, now) = (Labels.TypeOf(message.Message), clock.Now.Value);
        var isSlow = AkkaJsonSerializer.LastFallback is { } slow && (slow == content || slow == message.Message.GetType());
        AkkaJsonSerializer.LastFallback = null;
        var (type, recipient) = (Labels.Of(content), labels.OfRecipient(Labels.TargetOf(message.Message, message.Recipient)));
        var sharded = labels.OfEntity(message, recipient);
        var unsized = size == 0 && usesAkkaRemote(message.Recipient.Path.Address) ? weight : 0;

        using var locked = _lock.EnterScope();
        _sent.OnSample(weight, now);
        foreach (var tables in (ReadOnlySpan<Tables>)[_ofPage, _ofMetrics])
        {
            var ofType = AddTo(tables.Types, type, size, weight, now);
            ofType[Slow] += isSlow ? weight : 0;
            ofType[Unsized] += unsized;
            AddTo(tables.Recipients, recipient, size, weight, now)[Unsized] += unsized;
            if (sharded is { Shard: var shard })
                AddTo(tables.Shards, shard, size, weight, now)[Unsized] += unsized;
        }
        if (sharded is { Entity: var entity })
            AddTo(_entities, entity, size, weight, now);
        if (_largest is null || size >= _largest.Bytes || now - _largestAt > LargestLife)
            (_largest, _largestAt) = (new(type, recipient, size), now);
    }

    private sealed record Tables(TopTable<string> Types, TopTable<string> Recipients, TopTable<string> Shards);

    private sealed record Sample(int Size, int Weight);
}
