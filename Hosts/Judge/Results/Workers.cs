using System.Text.Json;
using System.Text.Json.Nodes;
using System.Threading.Channels;
using ActorUdp.Cli.Processes;
using ActorUdp.Harness;
using ActorUdp.Judge.Runs;

namespace ActorUdp.Judge.Results;

/// <summary>
/// Processes that each perform one run at a time. In one process, runs would disturb each other's order. Thread-safe.
/// </summary>
internal sealed class Workers : IDisposable
{
    public const string Argument = "--worker";

    private static readonly TimeSpan _limit = TimeSpan.FromMinutes(5);
    private static readonly string _keptPath = Path.Combine(Repository.Folder, "artifacts", "judge-akka.txt");

    // Null: the process hasn't started yet, or has failed.
    private readonly Channel<NodeProcess?> _idle = Channel.CreateUnbounded<NodeProcess?>();
    private readonly Dictionary<string, Figures> _kept = [];

    /// <param name="count">The number of processes.</param>
    /// <param name="reusesAkka">Whether Akka alone only runs if no earlier call has kept its figures.</param>
    public Workers(int count, bool reusesAkka)
    {
        for (var i = 0; i < count; i++)
            _idle.Writer.TryWrite(null);
        foreach (var parts in reusesAkka && File.Exists(_keptPath)
            ? File.ReadLines(_keptPath).Select(line => line.Split(' '))
            : [])
        {
            _kept[parts[0]] = new(JsonSerializer.Deserialize<double[]>(parts[1])!);
        }
    }

    /// <summary>The program of such a process.</summary>
    public static Task ServeAsync() => new ProcessCommands()
        .On("run", async Task<JsonObject> (command) =>
        {
            var run = new Run(Cell.Parse((string)command["cell"]!), (int)command["seed"]!, (bool)command["akka"]!);
            var (figures, _) = await run.PerformAsync();
            return new() { ["figures"] = JsonSerializer.SerializeToNode(figures.Values) };
        })
        .RunAsync();

    /// <exception cref="NodeProcessException">The run has failed.</exception>
    public async Task<Figures> PerformAsync(Run run)
    {
        var key = $"{run.Cell}#{run.Seed}";
        if (run.IsAkkaAlone && _kept.TryGetValue(key, out var kept) && kept.Values.Length == Outcomes.All.Length)
            return kept;
        var worker = await _idle.Reader.ReadAsync() ?? NodeProcess.Start("the judge", NodeProcess.ProgramOf<Workers>(Argument));
        try
        {
            var answer = await worker.AskAsync(
                "run", _limit, default, ("cell", run.Cell.Name), ("seed", run.Seed), ("akka", run.IsAkkaAlone));
            if (run.IsAkkaAlone)
                Keep($"{key} {answer["figures"]!.ToJsonString()}");
            return new(answer["figures"].Deserialize<double[]>()!);
        }
        catch (NodeProcessException e)
        {
            worker.Dispose();
            worker = null;
            throw new NodeProcessException(
                $"{run.Cell}, seed {run.Seed}, {(run.IsAkkaAlone ? "Akka alone" : "ActorUdp")}: {e.Message}");
        }
        finally
        {
            _idle.Writer.TryWrite(worker);
        }
    }

    public void Dispose()
    {
        while (_idle.Reader.TryRead(out var worker))
            worker?.Dispose();
    }

    private void Keep(string line)
    {
        lock (_kept)
            File.AppendAllLines(_keptPath, [line]);
    }
}
