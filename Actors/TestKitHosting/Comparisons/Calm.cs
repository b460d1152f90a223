using ActorUdp.TestKit.Http;
using ActorUdp.TestKit.Outcomes;

namespace ActorUdp.TestKit.Comparisons;

/// <summary>The time before the fault. It shows that the application works without one.</summary>
internal sealed class Calm(SimulatedNetwork network, Load load, Clockwork time)
{
    private static readonly TimeSpan _longestStart = TimeSpan.FromMinutes(2);

    // Until all regions have registered, so that each gets shards.
    private static readonly TimeSpan _registration = TimeSpan.FromSeconds(3);

    /// <summary>Forms the cluster, and starts the load. Returns when the requests of a whole window have been answered.</summary>
    /// <returns>When that window began. All later requests count.</returns>
    /// <exception cref="InvalidOperationException">The application doesn't work.</exception>
    public async Task<TimeSpan> PassAsync()
    {
        await FormClusterAsync().ConfigureAwait(false);
        await time.PassAsync(_registration).ConfigureAwait(false);

        // The two windows then end just before a multiple of the period.
        await time.AlignAsync(earlier: TimeSpan.FromSeconds(1)).ConfigureAwait(false);
        load.Start();

        // The first requests may fail while shards and singletons start.
        var end = network.Elapsed + _longestStart;
        while (await FindProblemAsync().ConfigureAwait(false) is { } problem)
        {
            if (network.Elapsed >= end)
                throw new InvalidOperationException(problem + AdviceWithoutServer(problem));
        }

        var began = network.Elapsed;
        await time.PassAsync(time.Window).ConfigureAwait(false);
        await time.UntilAsync(() => !load.HasOpen(sentBefore: began + time.Window), time.Timeout).ConfigureAwait(false);

        // One side may be ready sooner. The fault must meet Akka's timers in the same phase on all.
        await time.AlignAsync(earlier: TimeSpan.Zero).ConfigureAwait(false);
        return began;
    }

    /// <summary>Call it just before the fault.</summary>
    /// <exception cref="InvalidOperationException">A request has failed since some time.</exception>
    public void Confirm(TimeSpan since)
    {
        network.ThrowIfFailed();
        var requests = load.SentBetween(since, network.Elapsed);
        if (ProblemOf(requests) is { } problem)
            throw new InvalidOperationException(problem);
        load.UsualWait = requests.Max(request => request.EndedAt - request.SentAt) ?? TimeSpan.Zero;
    }

    private static string? ProblemOf(Request[] requests)
    {
        if (Array.FindAll(requests, request => request.Failure is not null) is [var first, ..] failed)
        {
            return $"{failed.Length} of {requests.Length} requests have failed. The first one is {first.Name}, "
                + $"with {first.Failure}";
        }
        var answered = Array.FindAll(requests, request => request.EndedAt is not null);
        if (answered is [])
            return "No HTTP request and no Ask was answered. Let the client make one, and await it.";
        if (Array.TrueForAll(answered, request => request.Doubt is not null))
            return $"All requests are refused. The first one is {answered[0].Name}, with {answered[0].Doubt}.";
        return null;
    }

    private string AdviceWithoutServer(string problem)
    {
        var hasServer = network.Nodes.Any(node => SimulatedHandler.ServerOf(node) is not null);
        return !hasServer && problem.Contains(SimulatedHandler.NoneIsReady, StringComparison.Ordinal)
            ? ". No node is a web application. Let the client ask an actor from client.Actor or client.System instead."
            : "";
    }

    private async Task FormClusterAsync()
    {
        if (network.Nodes is [])
            throw new InvalidOperationException("No node was started. Call CreateProgram, CreateHost or CreateNode.");
        await time.UntilAsync(() => time.IsWhole || network.FindFailure() is not null, _longestStart).ConfigureAwait(false);
        network.ThrowIfFailed();
        if (network.Nodes.FirstOrDefault(node => !node.IsAlive) is { } ended)
            throw new InvalidOperationException($"{ended.Name} has ended.");
        if (network.Nodes.FirstOrDefault(node => !Membership.IsReady(network, node)) is { } late)
            throw new InvalidOperationException($"The cluster doesn't form: {Membership.WhyNotReady(late)}.");
    }

    private async Task<string?> FindProblemAsync()
    {
        var from = network.Elapsed;
        var to = from + time.Window;
        await time.PassAsync(time.Window).ConfigureAwait(false);
        await time.UntilAsync(() => !load.HasOpen(sentBefore: to), time.Timeout).ConfigureAwait(false);
        network.ThrowIfFailed();
        return ProblemOf(load.SentBetween(from, to));
    }
}
