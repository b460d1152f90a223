using ActorUdp.Diagnostics;
using ActorUdp.Protocol;
using ActorUdp.Timing;

namespace ActorUdp.Remote.Statistics;

/// <summary>
/// Knows the open requests, and counts how they end. Whoever removes a request counts it. Answers are sampled; all other ends are
/// exact. The number of a caller selects its slot, so an ordinary request needs no lock and no further object. Thread-safe.
/// </summary>
internal sealed class RequestCounts(TransportClock clock, Labels labels)
{
    public const int MaximumRows = 100;

    private const int Slots = 4_096;

    // The columns of a row. The buckets of times follow: four for each doubling, from 10 µs to about three minutes.
    private const int Answered = 0, Failed = 1, TimedOut = 2, Cancelled = 3, FirstBucket = 4;
    private const int Buckets = 96, PerDoubling = 4;
    private const double Shortest = 10 * MonotonicNanos.PerMicrosecond;

    // In the contest for a row, a request without an answer counts like so many answers.
    private const int ProblemScore = 1_000;

    private readonly IRequest?[] _slots = new IRequest?[Slots];

    // Open requests whose slot a later one has taken.
    private readonly HashSet<IRequest> _displaced = new(ReferenceEqualityComparer.Instance);
    private readonly Lock _lock = new();
    private readonly Sampler _sampler = new();
    private readonly TopTable<(string Type, string Recipient, string Node)> _table =
        new(MaximumRows, FirstBucket + Buckets, (MessageReport.Others, MessageReport.Others, MessageReport.Others));

    /// <summary>A request goes to a local region, or to another node. The first recipient and the first node count.</summary>
    public void Begin(IRequest request, object message, IActorRef recipient)
    {
        ref var state = ref request.State;
        state.Node ??= (recipient as UdpActorRef)?.Path.Address;
        if (state.Type is not null || Interlocked.CompareExchange(ref state.Type, Labels.TypeOf(message), null) is not null)
            return;
        state.Recipient = Labels.TargetOf(message, recipient);
        (state.StartedAt, state.Slot) = (clock.Now.Value, SlotOf(request.Path));
        ref var slot = ref _slots[state.Slot];
        if (Interlocked.CompareExchange(ref slot, request, null) is not null)
        {
            using var locked = _lock.EnterScope();
            if (Interlocked.Exchange(ref slot, request) is { } earlier)
                Displace(earlier);
        }

        // It may have timed out in the buffer of a proxy.
        Settle(request);
    }

    /// <summary>Akka removes a caller, with or without an answer.</summary>
    public void OnEnded(ActorPath caller)
    {
        if (Volatile.Read(ref _slots[SlotOf(caller)]) is { } request)
            Settle(request);
    }

    public bool TryRemove(IRequest request)
    {
        if (Interlocked.CompareExchange(ref _slots[request.State.Slot], null, request) == request)
            return true;
        lock (_lock)
            return _displaced.Remove(request);
    }

    /// <summary>A removed request has got its answer. Its timeout may still have come first.</summary>
    public void OnAnswered(IRequest request, bool isFailure)
    {
        if (isFailure)
            Count(request, Failed, weight: 1);
        else if (!request.Answer.IsCompletedSuccessfully)
            CountUnanswered(request);
        else if (_sampler.Draw() is > 0 and var weight)
            Count(request, Answered, weight);
    }

    public MessageReport AddTo(MessageReport report)
    {
        IRequest[] open;
        lock (_lock)
            open = [.. _slots.OfType<IRequest>(), .. _displaced];
        Array.ForEach(open, Settle);
        var now = clock.Now.Value;
        var late = open.Where(request => !request.Answer.IsCompleted
                && now - request.State.StartedAt > MessageReport.OverdueSeconds * MonotonicNanos.PerSecond
                && Labels.IsOfApplication(request.State.Type!))
            .CountBy(KeyOf).ToArray();

        using var locked = _lock.EnterScope();
        _sampler.Adjust(now);
        foreach (var (key, count) in late)
            _table.Add(key, (long)count * ProblemScore, now);
        var overdue = late.ToLookup(group => _table.Find(group.Key), group => group.Value);
        return report with
        {
            SampledOneIn = Math.Max(report.SampledOneIn, _sampler.OneIn),
            Requests = [.. _table.Read(now).Select(row => FiguresOf(row.Key, row.Value))],
        };

        RequestFigures FiguresOf((string Type, string Recipient, string Node) key, CountedRow row)
        {
            var (current, recent) = (row.Current, row.Recent);
            return new(key.Type, key.Recipient, key.Node)
            {
                Total = OutcomesOf(row.Totals),
                Recent = OutcomesOf(recent),
                Overdue = overdue[row].Sum(),
                Rate = OutcomesOf(current).All / row.CurrentSeconds(now),
                TimesNow = TimesOf(current),
                RecentTimes = TimesOf(recent),
            };
        }
    }

    private static int SlotOf(ActorPath caller) => Callers.LowBitsOf(caller.Name) & (Slots - 1);

    private static Outcomes OutcomesOf(long[] counts) =>
        new(counts[Answered], counts[Failed], counts[TimedOut], counts[Cancelled]);

    private static AnswerTimes TimesOf(long[] counts)
    {
        return counts[Answered] == 0 ? default : new(counts[Answered], Percentile(0.1), Percentile(0.5), Percentile(0.99));

        double Percentile(double share)
        {
            var bucket = 0;
            for (var left = share * counts[Answered]; (left -= counts[FirstBucket + bucket]) > 0;)
                bucket++;
            return Shortest * Math.Pow(2, (bucket + 0.5) / PerDoubling) / MonotonicNanos.PerSecond;
        }
    }

    // OnEnded no longer finds it.
    private void Displace(IRequest request)
    {
        _displaced.Add(request);
        request.Answer.ConfigureAwait(false).GetAwaiter().UnsafeOnCompleted(() => Settle(request));
    }

    private void Settle(IRequest request)
    {
        if (!request.Answer.IsCompleted)
            return;

        // A reader finds it either open or counted.
        using var locked = _lock.EnterScope();
        if (TryRemove(request) && !request.Answer.IsCompletedSuccessfully)
            CountUnanswered(request);
    }

    // Reading the task's exception would hide it from TaskScheduler.UnobservedTaskException.
    private void CountUnanswered(IRequest request) => Count(request, request.Answer.IsCanceled ? Cancelled : TimedOut, weight: 1);

    private void Count(IRequest request, int outcome, int weight)
    {
        if (!Labels.IsOfApplication(request.State.Type!))
            return;
        var (key, now) = (KeyOf(request), clock.Now.Value);
        using var locked = _lock.EnterScope();
        var totals = _table.Add(key, outcome == Answered ? weight : ProblemScore, now);
        totals[outcome] += weight;
        if (outcome != Answered)
            return;
        var doublings = Math.Log2(Math.Max(1, (now - request.State.StartedAt) / Shortest));
        totals[FirstBucket + Math.Min((int)(PerDoubling * doublings), Buckets - 1)] += weight;
        _sampler.OnSample(now);
    }

    private (string, string, string) KeyOf(IRequest request) =>
        (Labels.Of(request.State.Type!), labels.OfRecipient(request.State.Recipient), Labels.Of(request.State.Node));
}
