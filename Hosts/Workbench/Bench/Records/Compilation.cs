namespace ActorUdp.Workbench.Bench.Records;

/// <summary>
/// Lets .NET optimize the code of a transport before it is measured. It does so in the background, in several steps. On busy cores
/// this takes ten seconds or more, in which DotNetty has half of its speed.
/// </summary>
internal static class Compilation
{
    private const int Rounds = 4;
    private const int MaximumPauses = 20;

    private static readonly TimeSpan _work = TimeSpan.FromMilliseconds(300);
    private static readonly TimeSpan _pause = TimeSpan.FromMilliseconds(200);

    /// <summary>Lets the transport work briefly, and waits until its processes are nearly idle again, several times.</summary>
    /// <param name="run">Has the processes.</param>
    /// <param name="options">The transport, and what it is to do.</param>
    /// <param name="rate">A fixed number of messages per second; null: as many as possible.</param>
    public static async Task CompleteAsync(BenchRun run, BenchOptions options, int? rate = null)
    {
        // Nobody expects exact figures after such a short warm-up.
        if (options.WarmUp < _work)
            return;
        var pair = await run.ConnectAsync(options with { WarmUp = _work }).ConfigureAwait(false);
        for (var round = 0; round < Rounds; round++)
        {
            await (rate is null ? pair.WarmUpAsync() : pair.PaceAsync(rate.Value, _work)).ConfigureAwait(false);
            for (var pauses = 0; pauses < MaximumPauses; pauses++)
            {
                var before = pair.Sender.ProcessorTime + pair.Receiver.ProcessorTime;
                await Task.Delay(_pause).ConfigureAwait(false);
                if (pair.Sender.ProcessorTime + pair.Receiver.ProcessorTime - before < _pause / 2)
                    break;
            }
        }
    }
}
