namespace ActorUdp.TestKit.Outcomes;

/// <summary>How nodes have ended after SIGTERM.</summary>
/// <param name="Time">Until the last one had ended, but at most the grace period.</param>
/// <param name="Killed">Those that still ran at the end of the grace period.</param>
internal sealed record Shutdown(TimeSpan Time, SimulatedNode[] Killed)
{
    /// <summary>
    /// Stops nodes as an orchestrator does: it sends SIGTERM, and kills those that still run after the grace period.
    /// </summary>
    /// <param name="network">The network.</param>
    /// <param name="nodes">Running nodes.</param>
    /// <param name="until">Advances the time until a condition holds, but at most by the given time.</param>
    public static async Task<Shutdown> OfAsync(
        SimulatedNetwork network, SimulatedNode[] nodes, Func<Func<bool>, TimeSpan, Task> until)
    {
        var began = network.Elapsed;
        network.Alone(() => Array.ForEach(nodes, node => network.BeginShutdown(node)));
        await until(() => !Array.Exists(nodes, node => node.IsAlive), network.Platform.GracePeriod).ConfigureAwait(false);
        var shutdown = new Shutdown(network.Elapsed - began, Array.FindAll(nodes, node => node.IsAlive));
        foreach (var node in shutdown.Killed)
            await network.Crash(node.Name).ConfigureAwait(false);
        return shutdown;
    }
}
