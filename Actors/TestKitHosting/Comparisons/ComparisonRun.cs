using ActorUdp.TestKit.Outcomes;
using ActorUdp.TestKit.Search;
using Akka.Configuration;

namespace ActorUdp.TestKit.Comparisons;

/// <summary>Performs one run of a comparison: a calm time, the fault, and the recovery.</summary>
internal sealed class ComparisonRun
{
    private const string Quiet = "akka { loggers = [], stdout-loglevel = OFF }";

    // Each run starts many nodes, and other tests may use the same cores.
    private static readonly TimeSpan _realTimeLimit = TimeSpan.FromMinutes(2);

    // Akka needs about 50 s to replace a node that has failed. Busy actors need as long again to catch up.
    private static readonly TimeSpan _longestRecovery = TimeSpan.FromSeconds(150);

    private readonly SimulatedNetwork _network;
    private readonly Discards _discards;
    private readonly Witness _witness;
    private readonly Load _load;
    private readonly Clockwork _time;
    private readonly Trouble _trouble;
    private readonly List<string> _notes = [];

    private ComparisonRun(SimulatedNetwork network, Plan plan)
    {
        _network = network;
        network.Requests = new(network);
        _discards = new(network);
        network.Discards = _discards;
        _witness = new(network);
        _load = new(network, network.Requests, plan);
        _time = new(network, _load, plan.Options);
        _trouble = new(network, _time, _load);
    }

    /// <exception cref="BrokenSetUpException">Something has failed before the fault.</exception>
    public static async Task<RunResult> PerformAsync(Plan plan, ComparedFault fault, ComparisonColumn column, int seed)
    {
        var network = new SimulatedNetwork(seed, SimulatedTime.Virtual, _realTimeLimit)
        {
            IsAkkaAlone = column.IsAkkaAlone,
            Overrides = ConfigurationFactory.ParseString(column.Settings).WithFallback(Quiet),
        };
        await using (network.ConfigureAwait(false))
            return await new ComparisonRun(network, plan).PerformAsync(plan, fault, column).ConfigureAwait(false);
    }

    private async Task<RunResult> PerformAsync(Plan plan, ComparedFault fault, ComparisonColumn column)
    {
        // 1. The application works without a fault.
        var (victims, countedFrom) = await StartAsync(plan, column).ConfigureAwait(false);
        var faultAt = _network.Elapsed;
        var everyday = new EverydayLetters(TallySince(countedFrom), _network.Nodes.Count);
        var ranTwiceBefore = _network.Lives.RanTwice;

        // 2. The fault happens, and the application recovers.
        await _trouble.CauseAsync(fault, victims).ConfigureAwait(false);
        await RecoverAsync().ConfigureAwait(false);

        // 3. The open requests end.
        _load.Stop();
        await _time.UntilAsync(() => !_load.HasOpen(sentBefore: TimeSpan.MaxValue), _time.Timeout).ConfigureAwait(false);

        var requests = Array.FindAll(_load.SentBetween(countedFrom, TimeSpan.MaxValue), request => request.EndedAt is not null);
        var discarded = everyday.DiscardedIn(TallySince(faultAt));
        var ranTwice = _network.Lives.RanTwice - ranTwiceBefore;
        return new(fault, column, _network.Seed)
        {
            Victims = victims,
            Figures = FiguresOf(Array.FindAll(requests, request => request.EndedAt >= faultAt), discarded, ranTwice, fault),
            Duration = Since(_network.Elapsed),
            Events = [.. _witness.Events.Where(one => one.At >= faultAt).Select(one => (Since(one.At), one.Text))],
            Requests = [.. requests.Select(one => new EndedRequest(one.Name, Since(one.SentAt), WaitOf(one), one.Failure))],
            Notes =
            [
                .. _notes,
                .. _trouble.Shutdowns.SelectMany(one => one.Killed).Select(node =>
                    $"{node.Name} didn't stop in time, and was killed."),
            ],
            Warnings =
                [.. _network.Warnings, .. _network.Requests!.Warnings, .. WarnOfSize(), .. WarnOfRefusals(requests, faultAt)],
        };

        double Since(TimeSpan at) => (at - faultAt).TotalSeconds;

        static double WaitOf(Request request) => (request.EndedAt!.Value - request.SentAt).TotalSeconds;
    }

    private async Task<(string[] Victims, TimeSpan CountedFrom)> StartAsync(Plan plan, ComparisonColumn column)
    {
        try
        {
            plan.Programs(_network);
            var calm = new Calm(_network, _load, _time);
            var began = await calm.PassAsync().ConfigureAwait(false);
            await _trouble.AwaitMomentAsync().ConfigureAwait(false);
            calm.Confirm(since: began);
            return (Trouble.ChooseVictims(_network, plan.Victims), began);
        }
        catch (Exception e)
        {
            string[] lines =
            [
                $"The set-up is broken: the column '{column.Name}' fails without any fault, with seed {_network.Seed}. "
                    + $"{e.Message}",
                .. MissingRoles.Of(_network),
                $"{_network.Story}",
                .. _network.Warnings.Select(warning => $"Warning: {warning}"),
            ];
            throw new BrokenSetUpException(column.Name, string.Join('\n', lines), e);
        }
    }

    private async Task RecoverAsync()
    {
        var began = _network.Elapsed;
        await _time.UntilAsync(HasRecovered, _longestRecovery).ConfigureAwait(false);
        if (!_load.HasEndedSince(_network.Elapsed - _time.Window))
        {
            _notes.Add(
                "The requests have stopped, so the figures may lack failures. "
                    + "Let each call of the client make a request of its own.");
        }
        else if (!HasRecovered())
        {
            _notes.Add($"The application hasn't recovered within {_longestRecovery.TotalSeconds} s, so the run has ended there.");
        }
        if (_network.FindFailure() is { } failure)
            _notes.Add(failure.Message);

        bool HasRecovered()
        {
            var since = _network.Elapsed - _time.Window;
            var isServing = _load.HasEndedSince(since) && _load.IsNormalSince(since);
            return since >= began && _time.IsWhole && isServing;
        }
    }

    private Tally TallySince(TimeSpan from) => new(
        _network.Elapsed - from,
        _load.SentBetween(from, TimeSpan.MaxValue).Length,
        _discards.Hopeless,
        _discards.DeadLettersSince(from));

    private Dictionary<ComparedOutcome, double> FiguresOf(Request[] requests, int discarded, int ranTwice, ComparedFault fault)
    {
        var waits = new Waits(_load.UsualWait);
        foreach (var request in requests.Where(request => request.Failure is null))
            waits.Add(request.SentAt, request.EndedAt!.Value);
        var outcomes = Array.ConvertAll(
            requests, request => (request.SentAt, request.EndedAt!.Value, request.Failure is not null));
        foreach (var (from, to) in FailureSpans.Of(outcomes))
            waits.AddFailure(from, to);
        var outages = waits.Outages(pause: Waits.Normal).Select(outage => (outage.To - outage.From).TotalSeconds);
        var figures = new Dictionary<ComparedOutcome, double>
        {
            [ComparedOutcome.FailedRequests] = requests.Count(request => request.Failure is not null),
            [ComparedOutcome.LongestOutage] = outages.DefaultIfEmpty().Max(),
            [ComparedOutcome.SlowestAnswer] = waits.Longest.TotalSeconds,
            [ComparedOutcome.DiscardedMessages] = discarded,
            [ComparedOutcome.RanTwice] = ranTwice,
        };
        if (fault == ComparedFault.Deployment)
        {
            figures[ComparedOutcome.TimeToStop] =
                _trouble.Shutdowns.Select(shutdown => shutdown.Time.TotalSeconds).DefaultIfEmpty().Max();
        }
        return figures;
    }

    // An application may turn a timeout into a status such as 400.
    private static IEnumerable<string> WarnOfRefusals(Request[] requests, TimeSpan faultAt)
    {
        var usual = requests.Where(request => request.EndedAt < faultAt).Select(request => request.Doubt).Append(null);
        return requests.Where(request => request.Failure is null).Select(request => request.Doubt).Except(usual).Select(answer =>
            $"Only after a fault, requests have got {answer}. That doesn't count as a failure, "
            + "unless the client throws an exception.");
    }

    private string[] WarnOfSize() => _network.Nodes.Count(node => node.HasCluster) is 1 or 2
        ? ["The cluster has fewer than three nodes. So no majority survives a fault, and fast failover can't act."]
        : [];
}
