using ActorUdp.TestKit.Outcomes;
using ActorUdp.TestKit.Processes;

namespace ActorUdp.TestKit.Comparisons;

/// <summary>
/// Calls the user's client at a steady rate, as independent users would. It also finds out how its requests fare.
/// </summary>
internal sealed class Load(SimulatedNetwork network, RequestLog log, Plan plan)
{
    private volatile bool _isStopped;

    /// <summary>The slowest answer before the fault.</summary>
    public TimeSpan UsualWait { get; set; }

    /// <summary>Whether a node leaves, so that its actors move.</summary>
    public bool IsMoving { get; set; }

    public void Start()
    {
        if (plan.Client is not { } client)
            return;
        var http = network.CreateLoadBalancer();
        http.BaseAddress = new("https://localhost/");
        Rewritten.HttpClientCalls.SetTimeout(http, plan.Options.Timeout);
        network.RunClient(async () =>
        {
            for (var number = 0; !_isStopped; number++)
            {
                _ = CallAsync(client, new(network, http, number));
                var interval = IsMoving ? plan.Options.IntervalOfMoves : plan.Options.Interval;
                await Task.Delay(interval, network.Clock).ConfigureAwait(true);
            }
        });
    }

    public void Stop() => _isStopped = true;

    /// <summary>The requests that were sent in a period.</summary>
    public Request[] SentBetween(TimeSpan from, TimeSpan to) =>
        Array.FindAll(log.All, request => request.SentAt >= from && request.SentAt < to);

    /// <summary>
    /// Whether a request of the client that was sent before some time is still open. The others may be long polls.
    /// </summary>
    public bool HasOpen(TimeSpan sentBefore) =>
        log.All.Any(request => request.IsOfClient && request.IsAwaited && request.SentAt < sentBefore);

    /// <summary>Whether no request has failed since some time, and no caller waits for longer than usual.</summary>
    public bool IsNormalSince(TimeSpan time)
    {
        var requests = log.All;
        var hasFailure = requests.Any(request => request.Failure is not null && request.EndedAt >= time);
        var hasLongWait = requests.Any(
            request => request.IsAwaited && network.Elapsed - request.SentAt > Waits.Normal + UsualWait);
        return !hasFailure && !hasLongWait;
    }

    /// <summary>Whether any request has ended since some time.</summary>
    public bool HasEndedSince(TimeSpan time) => log.All.Any(request => request.EndedAt >= time);

    /// <summary>Fails the requests of the client that have no timeout of their own.</summary>
    public void Expire()
    {
        var timeout = plan.Options.Timeout;
        foreach (var request in log.All.Where(request => request.IsOfClient && network.Elapsed - request.SentAt > timeout))
            request.Fail($"no answer within {timeout.TotalSeconds:0} s");
    }

    private async Task CallAsync(Func<ComparisonClient, Task> client, ComparisonClient call)
    {
        var requests = RequestLog.Collect();
        try
        {
            await client(call).ConfigureAwait(true);
        }
        catch (Exception e)
        {
            // Usually, it only passes the failure of a request on.
            if (requests.Exists(request => request.Failure is not null))
                return;
            var last = requests.LastOrDefault() ?? log.Begin("The client's code", NodeProcess.Current);
            last?.Reject(e);
        }
    }
}
