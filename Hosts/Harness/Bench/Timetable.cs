using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Console;
using ActorUdp.Workbench.Bench.Figures;
using ActorUdp.Workbench.Bench.Subjects;
using HdrHistogram;

namespace ActorUdp.Workbench.Bench.Rates;

/// <summary>
/// When the messages of a run at a fixed rate are due. Sender and receiver each have a copy. A message's time counts from when it
/// was due, so a sender that is late can't hide a pause.
/// </summary>
public sealed class Timetable
{
    private const int BurstsPerSecond = 1_000;

    private static volatile Timetable? _expected;

    private readonly TaskCompletionSource _complete = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly LongHistogram _times = Latencies.NewHistogram();
    private readonly long _start;
    private readonly long _rate;
    private readonly long _count;
    private long _arrived;

    // All processes of a machine have the same clock.
    private Timetable(JsonObject command) =>
        (_start, _rate, _count) = ((long)command["start"]!, (long)command["rate"]!, (long)command["count"]!);

    /// <summary>Sends each message when it is due, or as soon as possible after that.</summary>
    public static Task SendAsync(JsonObject command, Action send)
    {
        var table = new Timetable(command);
        return table.CallAsync(table.DueAt, send);
    }

    /// <summary>
    /// Makes requests in small bursts, as a web server does: those of each millisecond start together, on the thread pool.
    /// </summary>
    /// <param name="command">The timetable.</param>
    /// <param name="ask">Sends the request with this number.</param>
    /// <returns>The <see cref="LatencyFigures"/> of the answers.</returns>
    public static async Task<JsonObject> AskAsync(JsonObject command, Func<int, Task> ask)
    {
        var table = new Timetable(command);
        var requests = new List<Task<TimeSpan>>((int)table._count);
        await table.CallAsync(table.BurstAt, () => requests.Add(Start(requests.Count))).ConfigureAwait(false);
        foreach (var request in requests)
            table._times.Record((long)(await request.ConfigureAwait(false)).TotalNanoseconds);
        return (JsonObject)JsonSerializer.SerializeToNode(LatencyFigures.Of(table._times, table._count))!;

        Task<TimeSpan> Start(int number) => Task.Run(async () =>
        {
            await ask(number).ConfigureAwait(false);
            return Stopwatch.GetElapsedTime(table.BurstAt(number));
        });
    }

    /// <summary>Makes this process expect a run. Its messages are counted by <see cref="Arrive"/>.</summary>
    /// <returns>The <see cref="LatencyFigures"/>, when all have arrived.</returns>
    public static async Task<JsonObject> ExpectAsync(JsonObject command)
    {
        var table = _expected = new Timetable(command);
        await table._complete.Task.ConfigureAwait(false);
        return (JsonObject)JsonSerializer.SerializeToNode(LatencyFigures.Of(table._times, table._count))!;
    }

    /// <summary>Counts the next message. Only one thread may call it at a time.</summary>
    public static void Arrive()
    {
        // On a busy machine, the first message may be faster than the command that announces it.
        while (_expected is null)
            Thread.Sleep(1);
        var table = _expected;
        table._times.Record((long)Stopwatch.GetElapsedTime(table.DueAt(table._arrived)).TotalNanoseconds);
        if (++table._arrived < table._count)
            return;
        _expected = null;
        table._complete.SetResult();
    }

    private Task CallAsync(Func<long, long> timeOf, Action send) => Task.Factory.StartNew(
        () =>
        {
            for (var message = 0L; message < _count; message++)
            {
                PreciseSleep.Until(timeOf(message));
                send();
            }
        },
        CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private long DueAt(long message) => _start + (message * Stopwatch.Frequency / _rate);

    private long BurstAt(long message) => _start + (message * BurstsPerSecond / _rate * Stopwatch.Frequency / BurstsPerSecond);
}
