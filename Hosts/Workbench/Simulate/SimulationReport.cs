using System.Text.Json;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Console;
using ActorUdp.Simulation.Faults;
using ActorUdp.Simulation.Runs;

namespace ActorUdp.Workbench.Simulate;

/// <summary>The result of many seeds, as text or JSON.</summary>
internal sealed class SimulationReport(SimulationSummary summary, int first, TimeSpan time)
{
    private SimulationCounters Counters => summary.Counters;

    public void Print()
    {
        Line(
            "seeds",
            $"{Human.Count(Counters.Seeds)} from {first} in {Human.Duration(time)}, {PerSecond(Counters.Seeds):0} a second");
        Line(
            "virtual time",
            $"{Text(Counters.VirtualTime)}, {PerSecond(Counters.VirtualTime.TotalSeconds):0} times as fast as the clock");
        Line("nodes", $"{Human.Count(Counters.Incarnations)} incarnations, {Human.Count(Counters.Connections)} connections");
        var json = ToJson(status: "");
        foreach (var group in (string[])["datagrams", "messages", "streams", "faults"])
        {
            var counts = json[group]!.AsObject().Where(count => (long)count.Value! > 0);
            Line(group, string.Join(", ", counts.Select(count => $"{(long)count.Value!:#,0} {JsonResult.WordsOf(count.Key)}")));
        }
    }

    public JsonObject ToJson(string status) => JsonResult.Of(new
    {
        status,
        FirstSeed = first,
        Counters.Seeds,
        Seconds = time.TotalSeconds,
        VirtualSeconds = Counters.VirtualTime.TotalSeconds,
        Counters.Incarnations,
        Counters.Connections,
        Datagrams = new
        {
            Sent = Counters.DatagramsSent,
            Arrived = Counters.DatagramsArrived,
            Lost = Counters.DatagramsLost,
            Overflowed = Counters.DatagramsOverflowed,
            CutOff = Counters.DatagramsCutOff,
            TooLarge = Counters.DatagramsTooLarge,
            Duplicated = Counters.DatagramsDuplicated,
            Reordered = Counters.DatagramsReordered,
            Damaged = Counters.DatagramsDamaged,
            Replayed = Counters.DatagramsReplayed,
        },
        Messages = new
        {
            Accepted = Counters.MessagesAccepted,
            Delivered = Counters.MessagesDelivered,
            Counters.BytesDelivered,
            Undelivered = Counters.MessagesUndelivered,
        },
        Streams = new { Stored = Counters.StreamsStored, BytesStored = Counters.StreamBytesStored },
        Faults = Enum.GetValues<FaultKind>()
            .ToDictionary(kind => JsonNamingPolicy.CamelCase.ConvertName($"{kind}"), Counters.FaultsOf),
        Failure = summary.Failure is { } run ? new { run.Seed, Promise = run.Failure, Replay = Replay(run.Seed) } : null,
    });

    /// <summary>Returns the command that shows the events.</summary>
    public static string Replay(int seed) =>
        $"./actorudp simulate --seed {seed}{(Mutation.Active is { } name ? $" --mutation {name}" : "")} --trace";

    private static void Line(string title, string text) => Output.Line($"{title,-14}{text}");

    private static string Text(TimeSpan time) => time.TotalHours >= 1 ? $"{time.TotalHours:0.0} h" : $"{time.TotalSeconds:0.0} s";

    private double PerSecond(double amount) => Human.PerSecond(amount, time);
}
