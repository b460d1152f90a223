using ActorUdp.Cli.Console;
using ActorUdp.Workbench.Bench.Report;

namespace ActorUdp.Workbench.Bench;

/// <summary>
/// Compares connected with unconnected sockets: for single datagrams, for batches of them, and for ActorUdp (<c>send-socket =
/// connected</c> and <c>shared</c>). All are measured in turn.
/// </summary>
internal static class ConnectedBench
{
    private static readonly string[] _ways = ["datagram", "train", "actorudp"];

    /// <exception cref="CommandException">A process failed.</exception>
    public static async Task<IBenchReport> RunAsync(BenchRun bench, BenchOptions options, int count)
    {
        var raw = await bench.ConnectAsync(options with { Main = Subject.Raw });
        var own = await bench.ConnectAsync(With("connected"));
        await own.WarmUpAsync();
        var shared = await bench.ConnectAsync(With("shared"), processesOf: Subject.Plain);
        await shared.WarmUpAsync();
        await MeasureAsync("train", isConnected: true);
        List<(string Name, double Rate)> results = [];
        for (var run = 1; run <= options.Runs; run++)
        {
            foreach (var way in _ways)
            {
                results.Add(($"{way}-connected", await MeasureAsync(way, isConnected: true)));
                results.Add(($"{way}-unconnected", await MeasureAsync(way, isConnected: false)));
            }
            bench.EndRun();
        }
        var subjects = results.GroupBy(result => result.Name, result => result.Rate)
            .ToDictionary(runs => runs.Key, runs => new { Runs = runs.ToArray(), Median = Median.Of(runs) });
        var columns = _ways.ToDictionary(
            way => way, way => new Sockets(subjects[$"{way}-connected"].Median, subjects[$"{way}-unconnected"].Median));
        var ratios = columns.ToDictionary(way => $"{way.Key}-connected/{way.Key}-unconnected", way => way.Value.Ratio);
        return new ColumnsReport(
            $"datagrams or messages of {options.Size} B per second; a train is one system call for many datagrams",
            new { Bench = "connected", options.Size, count, subjects, ratios }, [.. columns.Select(way => (way.Key, way.Value))]);

        BenchOptions With(string socket) => options with { Settings = $"{options.Settings}\nactor-udp.send-socket = {socket}\n" };

        async Task<double> MeasureAsync(string way, bool isConnected) => way == "actorudp"
            ? (await (isConnected ? own : shared).RunAsync()).Traffic!.MessagesPerSecond
            : await raw.AskAsync<double>(
                raw.Sender, "datagrams", ("count", count), ("connected", isConnected), ("trains", way == "train"));
    }

    private sealed record Sockets(double Connected, double Unconnected)
    {
        public double Ratio => Connected / Unconnected;
    }
}
