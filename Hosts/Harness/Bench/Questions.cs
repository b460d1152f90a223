using System.Diagnostics;
using System.Text.Json.Nodes;

namespace ActorUdp.Workbench.Bench.Records;

/// <summary>Clients that ask, and ask again when they have the answer.</summary>
/// <param name="command">The command <c>ping-pong</c>.</param>
public sealed class Questions(JsonObject command)
{
    public int Clients { get; } = (int)command["clients"]!;

    /// <summary>How many questions of each client wait for an answer.</summary>
    public int UnderWay { get; } = (int)command["underWay"]!;

    public TimeSpan Time { get; } = TimeSpan.FromSeconds((double)command["seconds"]!);

    /// <param name="ask">Asks the recipient with this number once.</param>
    /// <param name="recipients">The number of recipients, which each client asks in turn. 0: each client has its own.</param>
    /// <returns>How many questions were answered, and in which time.</returns>
    public async Task<JsonObject> AskAsync(Func<int, Task> ask, int recipients = 0)
    {
        var started = Stopwatch.GetTimestamp();
        var until = started + (long)(Time.TotalSeconds * Stopwatch.Frequency);
        var answered = await Task.WhenAll(Enumerable.Range(0, Clients * UnderWay)
            .Select(question => Task.Run(() => RepeatAsync(question % Clients)))).ConfigureAwait(false);
        return new JsonObject { ["answered"] = answered.Sum(), ["seconds"] = Stopwatch.GetElapsedTime(started).TotalSeconds };

        async Task<long> RepeatAsync(int client)
        {
            long count = 0;
            do
            {
                await ask(recipients == 0 ? client : (int)(((client * recipients / Clients) + count) % recipients))
                    .ConfigureAwait(false);
                count++;
            }
            while (Stopwatch.GetTimestamp() < until);
            return count;
        }
    }
}
