using System.Diagnostics;

namespace ActorUdp.Workbench.Bench.Records;

/// <summary>Clients that ask, and ask again when they have the answer.</summary>
public static class Questions
{
    /// <param name="clients">The number of clients.</param>
    /// <param name="underWay">How many questions of each client wait for an answer.</param>
    /// <param name="time">How long they ask.</param>
    /// <param name="ask">Asks the recipient with this number once.</param>
    /// <param name="recipients">The number of recipients, which each client asks in turn. 0: each client has its own.</param>
    /// <returns>How many questions were answered, and in which time.</returns>
    public static async Task<(long Answered, TimeSpan Time)> AskAsync(
        int clients, int underWay, TimeSpan time, Func<int, Task> ask, int recipients = 0)
    {
        var started = Stopwatch.GetTimestamp();
        var until = started + (long)(time.TotalSeconds * Stopwatch.Frequency);
        var answered = await Task.WhenAll(Enumerable.Range(0, clients * underWay)
            .Select(question => Task.Run(() => RepeatAsync(question % clients)))).ConfigureAwait(false);
        return (answered.Sum(), Stopwatch.GetElapsedTime(started));

        async Task<long> RepeatAsync(int client)
        {
            long count = 0;
            do
            {
                await ask(recipients == 0 ? client : (int)(((client * recipients / clients) + count) % recipients)).ConfigureAwait(false);
                count++;
            }
            while (Stopwatch.GetTimestamp() < until);
            return count;
        }
    }
}
