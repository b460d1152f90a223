using System.Collections.Concurrent;
using ActorUdp.Diagnostics;
using ActorUdp.Protocol;
using ActorUdp.Timing;

namespace ActorUdp.Remote.Statistics;

/// <summary>
/// Counts how requests end. Frequent answers and refusals are sampled; the other ends are exact. Akka's table of temporary actors
/// contains the open requests. So an ordinary request needs no further lock or object. Thread-safe.
/// </summary>
internal sealed class RequestCounts(TransportClock clock, Labels labels, ConcurrentDictionary<string, IInternalActorRef> callers)
{
    public const int MaximumRows = 100;

    // The columns of a row. Latest has the buckets of the last samples, one in each byte.
    private const int Answered = 0, Failed = 1, TimedOut = 2, Cancelled = 3, Samples = 4, Latest = 5, FirstBucket = 6;

    // The buckets of times follow: four for each doubling, from 10 µs to about three minutes.
    private const int Buckets = 96, PerDoubling = 4;
    private const double Shortest = 10 * MonotonicNanos.PerMicrosecond;

    // In the contest for a row, a request without an answer counts like so many answers.
    private const int ProblemScore = 1_000;

    // Mixes all bits of a number into the highest ones.
    private const ulong GoldenRatio = 0x9E3779B97F4A7C15;

    private readonly Lock _lock = new();
    private readonly Sampler _sampler = new(perSecond: 400, groups: byte.MaxValue + 1);

    // Refusals are exact, unless counting them would take about a hundredth of a core.
    private readonly Sampler _refusals = new(perSecond: 5_000, groups: byte.MaxValue + 1);
    private readonly TopTable<RequestKey> _table = new(MaximumRows, FirstBucket + Buckets, RequestKey.Others);
    private readonly RequestSeries _series = new(FirstBucket + Buckets);
    private readonly FailureTrends _trends = new();

    /// <summary>Null: no request is known to wait for a failed member.</summary>
    public IMembers? Members { private get; init; }

    public void Begin(IRequest request, object message, ICanTell destination)
    {
        ref var state = ref request.State;
        var type = Labels.TypeOf(message);
        var region = destination is ActorRefWithCell actor && labels.IsRegion(actor) ? actor : null;

        // Each type and region has its own samples, unless their hashes are equal. Other recipients can be too many for that.
        state.Group = (byte)(((ulong)(type.TypeHandle.Value + (region?.Path.Uid ?? 0)) * GoldenRatio) >> 56);
        state.Weight = _sampler.Draw(state.Group);
        state.StartedAt = state.Weight > 0 ? clock.Now.Value : clock.RoughMilliseconds;
        state.Recipient = destination;
        state.IsLocal = region is null && destination is not UdpActorRef;
        if (Members?.Awaited is { } failed && HandOffInternals.LacksSingleton(destination))
            OnWaiting(request, failed);
        Volatile.Write(ref state.Type, type);
    }

    /// <summary>A request waits here because of another node. If it times out, that node should have answered.</summary>
    public static void OnWaiting(IRequest request, Address node)
    {
        if (request.State is { Node: not null, IsHeld: false })
            return;
        request.State.Node = node;
        request.State.IsHeld = true;
    }

    /// <summary>
    /// A request leaves this node. It counts for its first region, or else for its first recipient at another node.
    /// </summary>
    public void OnLeaving(IRequest request, object message, IActorRef recipient)
    {
        ref var state = ref request.State;
        if (state.Node is null || state.IsHeld)
            state.Node = (recipient as UdpActorRef)?.Path.Address;
        state.IsHeld = false;
        if (state.Type is null)
            Begin(request, message, recipient);
        else if (!state.IsLocal)
            return;
        state.IsLocal = false;
        state.Recipient = Labels.TargetOf(message, recipient);
        var type = Labels.TypeOf(message);
        if (type != state.Type && ActorInternals.IsOfApplication(type))
            Volatile.Write(ref state.Type, type);

        // It may have ended already, for example in the buffer of a proxy. With this fence, either this call or TryRemove sees
        // that.
        Interlocked.MemoryBarrier();
        Settle(request);
    }

    /// <summary>Removes a caller as Akka would, and counts it if it has no answer. That saves a second lookup.</summary>
    /// <returns>False if there is no such caller.</returns>
    public bool TryRemove(ActorPath caller)
    {
        if (!callers.TryRemove(caller.Name, out var actor))
            return false;
        if (actor is IRequest request)
            Settle(request);
        return true;
    }

    /// <summary>Counts a request that has ended without an answer, unless it is counted already.</summary>
    public void Settle(IRequest request)
    {
        // Reading the task's exception would hide it from TaskScheduler.UnobservedTaskException.
        if (request.Answer.Status is TaskStatus.Canceled or TaskStatus.Faulted)
            Count(request, request.Answer.IsCanceled ? Cancelled : TimedOut, weight: 1);
    }

    public void OnFailed(IRequest request)
    {
        var weight = _refusals.Draw(request.State.Group);
        if (weight > 0)
            Count(request, Failed, weight);
        request.State.IsCounted = true;
    }

    public void OnAnswered(IRequest request) => Count(request, Answered, request.State.Weight);

    public MessageReport AddTo(MessageReport report, Audience audience = Audience.Page)
    {
        var now = clock.Now.Value;
        var late = Overdue(now).ToLookup(KeyOf, request => SecondsWithoutTimeout(request, now));

        using var locked = _lock.EnterScope();
        _sampler.Adjust(now);
        _refusals.Adjust(now);
        foreach (var group in late)
            _table.Add(group.Key, group.LongCount() * ProblemScore, now);
        var overdue = late.ToLookup(group => RowOf(group.Key));
        var rows = audience == Audience.Page ? _table.Read(now) : _series.Read(now);
        return report with
        {
            SampledOneIn = Math.Max(report.SampledOneIn, Math.Max(_sampler.OneIn, _refusals.OneIn)),
            Requests = [.. rows.Select(row => FiguresOf(row.Key, row.Value))],
            Failing = audience == Audience.Page ? _trends.Read(now) : [],
        };

        CountedRow RowOf(RequestKey key) =>
            audience == Audience.Page ? _table.Find(key) : _series.RowOf(key, isUnanswered: true, now);

        RequestFigures FiguresOf(RequestKey key, CountedRow row)
        {
            var (current, recent) = (row.Current, row.Recent);
            return new(key.Type, key.Recipient, key.Node)
            {
                Total = OutcomesOf(row.Totals),
                Recent = OutcomesOf(recent),
                Now = OutcomesOf(current),
                Overdue = overdue[row].Sum(group => group.Count()),
                Stuck = overdue[row].Sum(group => CountStuck(group, now)),
                Rate = OutcomesOf(current).All / row.CurrentSeconds(now),
                TimesNow = TimesOf(current[Samples] is > 0 and < AnswerTimes.Enough ? LatestOf(row) : current),
                RecentTimes = TimesOf(recent),
            };
        }
    }

    // At a low rate, "now" reaches back until it has enough answers.
    private static long[] LatestOf(CountedRow row)
    {
        var counts = new long[FirstBucket + Buckets];
        counts[Answered] = counts[Samples] = Math.Min(row.Recent[Samples], AnswerTimes.Enough);
        for (var age = 0; age < counts[Samples]; age++)
            counts[FirstBucket + (byte)(row.Totals[Latest] >> (8 * age))]++;
        return counts;
    }

    private static Outcomes OutcomesOf(long[] counts) =>
        new(counts[Answered], counts[Failed], counts[TimedOut], counts[Cancelled]);

    private static AnswerTimes TimesOf(long[] counts)
    {
        return counts[Answered] == 0 ? default : new(counts[Samples], Percentile(0.1), Percentile(0.5), Percentile(0.99));

        double Percentile(double share)
        {
            var bucket = 0;
            for (var left = share * counts[Answered]; (left -= counts[FirstBucket + bucket]) > 0;)
                bucket++;
            return SecondsOf(bucket);
        }
    }

    private static double SecondsOf(int bucket) =>
        Shortest * Math.Pow(2, (bucket + 0.5) / PerDoubling) / MonotonicNanos.PerSecond;

    /// <summary>The bucket of the slowest answer among the recent ones and the last ones.</summary>
    private static int SlowestOf(CountedRow row) =>
        Math.Max(
            row.Recent.AsSpan(FirstBucket, Buckets).LastIndexOfAnyExcept(0), BitConverter.GetBytes(row.Totals[Latest]).Max());

    // Answers from any node show how long such a request may take.
    private int CountStuck(IGrouping<RequestKey, double> ages, long now)
    {
        var alike = _table.Read(now).Where(row => row.Key with { Node = ages.Key.Node } == ages.Key).Select(row => row.Value);
        var limit = 2 * SecondsOf(alike.Append(_table.Find(ages.Key)).Max(SlowestOf));
        return ages.Count(age => age > limit);
    }

    /// <returns>0 if the request has a timeout. Then the application has said how long it may take.</returns>
    private double SecondsWithoutTimeout(IRequest request, long now)
    {
        request.State.HasTimeout ??= AskInternals.HasTimeout(request.Answer);
        return request.State.HasTimeout == false ? AgeOf(request.State, now) : 0;
    }

    private double AgeOf(in RequestState state, long now) => state.Weight > 0
        ? (double)(now - state.StartedAt) / MonotonicNanos.PerSecond
        : (clock.RoughMilliseconds - state.StartedAt) / 1_000.0;

    private IEnumerable<IRequest> Overdue(long now)
    {
        foreach (var request in callers.Select(caller => caller.Value).OfType<IRequest>())
        {
            if (request.Answer.IsCompleted)
            {
                Settle(request);
            }
            else if (Volatile.Read(ref request.State.Type) is { } type
                && AgeOf(request.State, now) > MessageReport.OverdueSeconds && ActorInternals.IsOfApplication(type))
            {
                yield return request;
            }
        }
    }

    private void Count(IRequest request, int outcome, int weight)
    {
        if (request.State.IsCounted || Volatile.Read(ref request.State.Type) is not { } type
            || !ActorInternals.IsOfApplication(type))
        {
            return;
        }
        var isUnanswered = outcome is TimedOut or Cancelled;

        // It has never left, so an actor of this node has answered.
        if (request.State.IsHeld && !isUnanswered)
            request.State.Node = null;
        var key = KeyOf(request);
        var now = clock.Now.Value;
        using var locked = _lock.EnterScope();
        if (request.State.IsCounted)
            return;
        request.State.IsCounted = true;
        var time = now - request.State.StartedAt;

        // Local actors can be many. While they answer, they take no row from other recipients.
        var isMinor = request.State.IsLocal && !isUnanswered;
        var score = outcome == Answered ? weight : ProblemScore;
        Add(_table.Add(key, isMinor ? 0 : score, now), outcome, weight, time);
        if ((isMinor ? _series.Find(key, now) : _series.RowOf(key, isUnanswered, now)) is { } series)
            Add(series.Totals, outcome, weight, time);
        if (!isUnanswered)
            _trends.Of(key, request.State.IsLocal, now)?.Add(outcome == Failed, TrialsOf(weight, request.State.Group), now);
        if (outcome == Answered)
            _sampler.OnSample(weight, now, request.State.Group);
        else if (outcome == Failed)
            _refusals.OnSample(weight, now, request.State.Group);
    }

    // Answers and refusals have their own samples. Their ratio is only known as well as the rarer sample shows it.
    private double TrialsOf(int weight, int group) =>
        Math.Min(1, (double)weight / Math.Max(_sampler.OneInOf(group), _refusals.OneInOf(group)));

    private static void Add(long[] totals, int outcome, int weight, long time)
    {
        totals[outcome] += weight;
        if (outcome != Answered)
            return;
        var doublings = Math.Log2(Math.Max(1, time / Shortest));
        var bucket = Math.Min((int)(PerDoubling * doublings), Buckets - 1);
        totals[FirstBucket + bucket] += weight;
        totals[Samples]++;
        totals[Latest] = (totals[Latest] << 8) + bucket;
    }

    private RequestKey KeyOf(IRequest request) =>
        new(Labels.Of(request.State.Type!), labels.OfRecipient(request.State.Recipient), Labels.Of(request.State.Node));
}
