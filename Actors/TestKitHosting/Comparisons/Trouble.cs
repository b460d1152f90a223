using ActorUdp.TestKit.Network;
using ActorUdp.TestKit.Outcomes;
using ActorUdp.TestKit.Search;

namespace ActorUdp.TestKit.Comparisons;

/// <summary>Causes the fault of a run. The seed draws its moments, so they are the same in all columns.</summary>
internal sealed class Trouble(SimulatedNetwork network, Clockwork time, Load load)
{
    private static readonly TimeSpan _longestJoin = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan _longestPartition = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan _restartTime = TimeSpan.FromSeconds(2);

    private readonly Random _random = Chance.Of(network.Seed, "comparison");

    /// <summary>Those of a deployment.</summary>
    public List<Shutdown> Shutdowns { get; } = [];

    /// <summary>Returns the nodes that the faults hit.</summary>
    /// <param name="network">The network, while its application works.</param>
    /// <param name="named">The user's choice; may be empty.</param>
    /// <exception cref="InvalidOperationException">One of them couldn't start its actors again.</exception>
    public static string[] ChooseVictims(SimulatedNetwork network, string[] named)
    {
        string[] hosts = [.. network.Nodes.Where(node => node.Host is not null).Select(node => node.Name)];
        string[] busy = [.. hosts.Intersect(network.Lives.Living.Select(life => life.Node.Name))];
        var victims = ((string[][])[named, busy]).FirstOrDefault(choice => choice is not []) ?? hosts;
        if (Victims.ProblemOf(victims, hosts) is { } problem)
            throw new InvalidOperationException(problem);
        return victims;
    }

    /// <summary>The timers of real nodes aren't in step with a fault either.</summary>
    public Task AwaitMomentAsync() => time.PassAsync(Draw(0, 2));

    public async Task CauseAsync(ComparedFault fault, string[] victims)
    {
        switch (fault)
        {
            case ComparedFault.Deployment:
                foreach (var victim in victims)
                    await ReplaceAsync(victim).ConfigureAwait(false);
                break;
            case ComparedFault.Crash:
                await network.Crash(victims[0]).ConfigureAwait(false);
                break;
            case ComparedFault.SilentMachine:
                network.Isolate(victims[0]);
                await network.Crash(victims[0]).ConfigureAwait(false);
                break;
            case ComparedFault.CrashAndRestart:
                await network.Crash(victims[0]).ConfigureAwait(false);
                await RestartAsync([victims[0]]).ConfigureAwait(false);
                break;
            case ComparedFault.LongPartition:
                await SplitAsync(network[victims[0]]).ConfigureAwait(false);
                break;
            default:
                await SeparateAsync(network[victims[0]]).ConfigureAwait(false);
                break;
        }
    }

    private async Task ReplaceAsync(string victim)
    {
        load.IsMoving = true;
        if (network[victim].IsAlive)
            Shutdowns.Add(await Shutdown.OfAsync(network, [network[victim]], time.UntilAsync).ConfigureAwait(false));
        load.IsMoving = false;
        await time.PassAsync(Draw(1, 3)).ConfigureAwait(false);
        await network.Restart(victim).ConfigureAwait(false);
        await time.UntilAsync(() => time.IsWhole, _longestJoin).ConfigureAwait(false);
        await time.PassAsync(Draw(1, 3)).ConfigureAwait(false);
    }

    // With a fixed length, the result would only tell when TCP happens to repeat its data.
    private async Task SeparateAsync(SimulatedNode victim)
    {
        CutOff(victim);
        await time.PassAsync(Draw(5, 15)).ConfigureAwait(false);
        network.HealAll();
    }

    // The resolver may down either side, or both.
    private async Task SplitAsync(SimulatedNode victim)
    {
        SimulatedNode[] running = [.. network.Nodes.Where(node => node.IsAlive && node.Host is not null)];
        CutOff(victim);
        network.Discards!.CutOff = victim.Name;
        await time.UntilAsync(() => Array.Exists(running, node => !node.IsAlive) && time.IsWhole, _longestPartition)
            .ConfigureAwait(false);
        network.Discards.CutOff = null;
        network.HealAll();
        await RestartAsync([.. running.Where(node => !node.IsAlive).Select(node => node.Name)]).ConfigureAwait(false);
    }

    private void CutOff(SimulatedNode victim) =>
        network.Partition([victim.Name], [.. network.Nodes.Where(node => node != victim).Select(node => node.Name)]);

    private async Task RestartAsync(string[] ended)
    {
        await time.PassAsync(_restartTime).ConfigureAwait(false);
        foreach (var name in ended)
            await network.Restart(name).ConfigureAwait(false);
    }

    private TimeSpan Draw(int fromSeconds, int toSeconds) =>
        TimeSpan.FromMilliseconds(_random.Next(fromSeconds * 1000, toSeconds * 1000));
}
