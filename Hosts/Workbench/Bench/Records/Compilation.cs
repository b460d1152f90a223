namespace ActorUdp.Workbench.Bench.Records;

/// <summary>
/// Lets .NET optimize the code of a transport before it is measured. It does so in the background, in several steps. On busy
/// cores this takes ten seconds or more, in which DotNetty has half of its speed.
/// </summary>
internal static class Compilation
{
    private const int Rounds = 4;
    private const int MaximumPauses = 20;

    private static readonly TimeSpan _work = TimeSpan.FromMilliseconds(300);
    private static readonly TimeSpan _pause = TimeSpan.FromMilliseconds(200);

    /// <summary>Lets each transport work briefly, and waits until all processes are nearly idle again, several times.</summary>
    /// <param name="pairs">The connected transports.</param>
    /// <param name="work">Lets one of them work for some time.</param>
    public static async Task CompleteAsync(IReadOnlyList<SubjectPair> pairs, Func<SubjectPair, TimeSpan, Task> work)
    {
        // Nobody expects exact figures after such a short warm-up.
        if (pairs[0].Options.WarmUp < _work)
            return;
        for (var round = 0; round < Rounds; round++)
        {
            foreach (var pair in pairs)
                await work(pair, _work).ConfigureAwait(false);
            for (var pauses = 0; pauses < MaximumPauses * pairs.Count; pauses++)
            {
                TimeSpan[] before = [.. pairs.Select(Used)];
                await Task.Delay(_pause).ConfigureAwait(false);
                if (pairs.Zip(before).All(pair => Used(pair.First) - pair.Second < _pause / 2))
                    break;
            }
        }

        static TimeSpan Used(SubjectPair pair) => pair.Sender.ProcessorTime + pair.Receiver.ProcessorTime;
    }
}
