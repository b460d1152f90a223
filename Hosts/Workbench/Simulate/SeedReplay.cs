using ActorUdp.Cli.Console;
using ActorUdp.Simulation.Runs;

namespace ActorUdp.Workbench.Simulate;

/// <summary>Runs a seed again, to show the events.</summary>
internal static class SeedReplay
{
    private const int TailLines = 40;

    /// <summary>Prints the whole trace.</summary>
    public static RunResult Print(int seed)
    {
        using var buffered = new StreamWriter(System.Console.OpenStandardOutput(), bufferSize: 1 << 16);
        return SimulationRun.Execute(seed, buffered.WriteLine);
    }

    /// <summary>Prints a failure: the seed, the failed check, the last events, and the command that prints all of them.</summary>
    public static void Explain(RunResult failure)
    {
        var tail = new Queue<string>();
        SimulationRun.Execute(failure.Seed, line =>
        {
            if (tail.Count == TailLines)
                tail.Dequeue();
            tail.Enqueue(line);
        });
        Output.Note($"\nthe last {tail.Count} lines of the trace of seed {failure.Seed}:\n{string.Join('\n', tail)}\n");
        Output.Error($"seed {failure.Seed} failed: {failure.Failure}");
        // An exception that isn't a failed check of the simulator needs its stack trace.
        if (failure.Exception is not Simulation.SimulationException)
            Output.Note(failure.Exception?.StackTrace ?? "");
        Output.Note($"replay it: {SimulationReport.Replay(failure.Seed)}");
    }
}
