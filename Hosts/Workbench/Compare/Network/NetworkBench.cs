using ActorUdp.Cli.Console;
using ActorUdp.Workbench.Bench;
using ActorUdp.Workbench.Bench.Records;

namespace ActorUdp.Workbench.Compare.Network;

/// <param name="Runs">The number of runs of each part and transport.</param>
/// <param name="Time">The length of a run.</param>
/// <param name="WarmUps">The number of shorter runs before, which don't count. .NET optimizes the code meanwhile.</param>
internal sealed record NetworkPlan(int Runs, TimeSpan Time, int WarmUps)
{
    public static NetworkPlan Default { get; } = new(3, TimeSpan.FromSeconds(3), WarmUps: 4);
}

/// <summary>A measured run.</summary>
/// <param name="Transport">Its transport.</param>
/// <param name="Part">What was measured.</param>
/// <param name="Figures">The result.</param>
/// <param name="HasUsedTcp">Whether either machine has sent something over TCP.</param>
internal sealed record NetworkRun(Subject Transport, NetworkPart Part, PartFigures Figures, bool HasUsedTcp);

/// <summary>Measures both transports in turn, so that other traffic in the network affects both.</summary>
internal sealed class NetworkBench(NodeProcesses nodes, ControlConnection listener, NetworkPlan plan)
{
    private readonly Dictionary<Subject, long> _sent = [];

    /// <exception cref="CommandException">A transport or the listener has failed.</exception>
    public async Task<IReadOnlyList<NetworkRun>> RunAsync(CancellationToken cancelled)
    {
        for (var round = 1; round <= plan.WarmUps; round++)
        {
            Output.Note($"warm-up {round} of {plan.WarmUps}; leave both machines idle …");
            await RunEachAsync(plan.Time / 3, cancelled);
        }
        var runs = new List<NetworkRun>();
        for (var round = 1; round <= plan.Runs; round++)
        {
            Output.Note($"run {round} of {plan.Runs} …");
            runs.AddRange(await RunEachAsync(plan.Time, cancelled));
        }
        return runs;
    }

    private async Task<List<NetworkRun>> RunEachAsync(TimeSpan time, CancellationToken cancelled)
    {
        var runs = new List<NetworkRun>();
        foreach (var part in Enum.GetValues<NetworkPart>())
        {
            foreach (var transport in NodeProcesses.Transports)
            {
                _ = await CheckAsync(transport, cancelled);
                var figures = await nodes.MeasureAsync(transport, part, time);
                _sent[transport] = _sent.GetValueOrDefault(transport) + figures.Sent;
                runs.Add(new NetworkRun(transport, part, figures, await CheckAsync(transport, cancelled)));
            }
        }
        return runs;
    }

    /// <summary>Checks that the listener has received all messages.</summary>
    /// <returns>Whether either machine has used TCP since the last check.</returns>
    private async Task<bool> CheckAsync(Subject transport, CancellationToken cancelled)
    {
        var there = NodeStatus.Parse(await listener.AskAsync(SubjectNames.NameOf(transport), cancelled));
        var here = await nodes.StatusAsync(transport);
        var sent = _sent.GetValueOrDefault(transport);
        return there.Received == sent
            ? there.HasUsedTcp || here.HasUsedTcp
            : throw new CommandException(
                $"{RecordReport.NameOf(transport)} was given {sent} messages, and {there.Received} arrived");
    }
}
