using ActorUdp.Diagnostics;
using ActorUdp.Protocol;
using ActorUdp.Timing;

namespace ActorUdp.Remote.Statistics;

/// <summary>Counts the messages to other nodes, and their bytes. Small messages are sampled. Thread-safe.</summary>
internal sealed class TrafficCounts(TransportClock clock, Labels labels)
{
    public const int MaximumRows = 50;

    private const int Messages = 0, Bytes = 1, Slow = 2, Columns = 3;

    // In the contest for a row, a message counts like so many bytes.
    private const int MessageScore = 256;
    private const long LargestLife = 300 * MonotonicNanos.PerSecond;

    private readonly Lock _lock = new();
    private readonly Sampler _sampler = new();
    private readonly TopTable<string> _types = NewTable(), _recipients = NewTable(), _shards = NewTable(), _entities = NewTable();
    private LargestMessage? _largest;
    private long _largestAt;

    public void Add(in Outgoing message, int size)
    {
        // A sample could miss the few messages that have most of the bytes.
        var weight = size >= SideLanes.LargeMessage || size > _largest?.Bytes ? 1 : _sampler.Draw();
        if (weight > 0 && message.Message is not null)
            Count(message, size, weight);
    }

    public MessageReport Read()
    {
        using var locked = _lock.EnterScope();
        var now = clock.Now.Value;
        _sampler.Adjust(now);
        return new()
        {
            Types = Rows(_types),
            Recipients = Rows(_recipients),
            Shards = Rows(_shards),
            Entities = Rows(_entities),
            Largest = now - _largestAt > LargestLife ? null : _largest,
            SampledOneIn = _sampler.OneIn,
        };

        TrafficFigures[] Rows(TopTable<string> table) => [.. table.Read(now).Select(row => FiguresOf(row.Key, row.Value, now))];
    }

    private static TopTable<string> NewTable() => new(MaximumRows, Columns, MessageReport.Others);

    private static TrafficFigures FiguresOf(string name, CountedRow row, long now)
    {
        var (totals, current, recent, seconds) = (row.Totals, row.Current, row.Recent, row.CurrentSeconds(now));
        return new(name, totals[Messages], totals[Bytes], current[Messages] / seconds, current[Bytes] / seconds)
        {
            // Newtonsoft also writes the first messages of every type, until their code is compiled.
            IsSlow = totals[Slow] > 2 * JsonFormats.DefaultPatience
                && 2 * recent[Slow] > recent[Messages] && 2 * current[Slow] >= current[Messages],
        };
    }

    private void Count(in Outgoing message, int size, int weight)
    {
        var (content, now) = (Labels.TypeOf(message.Message), clock.Now.Value);
        var isSlow = AkkaJsonSerializer.LastFallback is { } slow && (slow == content || slow == message.Message.GetType());
        AkkaJsonSerializer.LastFallback = null;
        var (type, recipient) = (Labels.Of(content), labels.OfRecipient(Labels.TargetOf(message.Message, message.Recipient)));
        var sharded = labels.OfEntity(message, recipient);

        using var locked = _lock.EnterScope();
        _sampler.OnSample(now);
        AddTo(_types, type)[Slow] += isSlow ? weight : 0;
        AddTo(_recipients, recipient);
        if (sharded is var (shard, entity))
        {
            AddTo(_entities, entity);
            AddTo(_shards, shard);
        }
        if (_largest is null || size >= _largest.Bytes || now - _largestAt > LargestLife)
            (_largest, _largestAt) = (new(type, recipient, size), now);

        long[] AddTo(TopTable<string> table, string name)
        {
            var totals = table.Add(name, weight * ((long)size + MessageScore), now);
            totals[Messages] += weight;
            totals[Bytes] += weight * (long)size;
            return totals;
        }
    }
}
