namespace ActorUdp.TestKit.Comparisons;

/// <summary>Advances the time of a run.</summary>
internal sealed class Clockwork(SimulatedNetwork network, Load load, ComparisonOptions options)
{
    private const int LeastCalls = 20;

    private static readonly TimeSpan _step = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan _shortestWindow = TimeSpan.FromSeconds(5);

    // A multiple of the intervals of Akka's timers.
    private static readonly TimeSpan _period = TimeSpan.FromSeconds(10);

    /// <summary>If all requests are answered for this time, the application works.</summary>
    public TimeSpan Window { get; } = TimeSpan.FromTicks(Math.Max(_shortestWindow.Ticks, LeastCalls * options.Interval.Ticks));

    /// <summary>By then, each request of the client has ended.</summary>
    public TimeSpan Timeout { get; } = options.Timeout + (2 * _step);

    /// <summary>Whether all nodes that run have started, and are reachable members.</summary>
    public bool IsWhole => network.Nodes.All(node => !node.IsAlive || Membership.IsReady(network, node));

    public Task PassAsync(TimeSpan time) => UntilAsync(() => false, time);

    /// <summary>Advances to the next multiple of a period, or to some time before that.</summary>
    public Task AlignAsync(TimeSpan earlier) =>
        PassAsync(_period - TimeSpan.FromTicks((network.Elapsed + earlier).Ticks % _period.Ticks));

    /// <summary>Reaching the limit is no error.</summary>
    public async Task UntilAsync(Func<bool> condition, TimeSpan atMost)
    {
        var end = network.Elapsed + atMost;
        while (network.Elapsed < end && !condition())
        {
            await network.Advance(TimeSpan.FromTicks(Math.Min(_step.Ticks, (end - network.Elapsed).Ticks))).ConfigureAwait(false);
            load.Expire();
        }
    }
}
