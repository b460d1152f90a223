using System.Diagnostics;
using ActorUdp.Cli.Console;
using ActorUdp.Workbench.Bench.Subjects;
using ActorUdp.Workbench.Tcp;

namespace ActorUdp.Workbench.Lab;

/// <summary>
/// Sends pings at fixed times until the process ends, also while the path is cut. Each round trip begins when its ping was due,
/// even if an earlier one has blocked the thread (no coordinated omission).
/// </summary>
internal sealed class PingSeries
{
    private const int PayloadLength = 16;

    private readonly PingLog _log = new([], []);

    /// <param name="open">Gets the handler of answers, and returns a function that sends a ping and may block.</param>
    /// <param name="ended">Ends the pings.</param>
    /// <param name="perSecond">The number of pings per second.</param>
    public PingSeries(Func<MessageHandler, Action<byte[]>> open, CancellationToken ended, int perSecond = 100)
    {
        var interval = Stopwatch.Frequency / perSecond;
        var send = open(Answered);
        Background.Serve(() =>
        {
            for (var due = Stopwatch.GetTimestamp() + interval; !ended.IsCancellationRequested; due += interval)
            {
                // If this thread sleeps until the time, a late wake-up is not the transport's fault.
                var isInTime = Stopwatch.GetTimestamp() < due;
                PreciseSleep.Until(due);
                lock (_log)
                {
                    _log.Sent.Add(isInTime ? Stopwatch.GetTimestamp() : due);
                    _log.Answered.Add(0);
                }
                send([.. BitConverter.GetBytes(_log.Sent.Count - 1), .. new byte[PayloadLength - sizeof(int)]]);
            }
        });
    }

    public PingLog Log()
    {
        lock (_log)
            return new PingLog([.. _log.Sent], [.. _log.Answered]);
    }

    private void Answered(ReadOnlySpan<byte> answer)
    {
        lock (_log)
            _log.Answered[BitConverter.ToInt32(answer)] = Stopwatch.GetTimestamp();
    }
}

/// <summary>When each ping was sent and answered, on the clock of <see cref="Stopwatch"/>. 0: it wasn't answered.</summary>
internal sealed record PingLog(List<long> Sent, List<long> Answered)
{
    /// <summary>Returns the figures of pings that were sent between two times.</summary>
    public PingFigures Between(long from, long to)
    {
        var pings = Sent.Zip(Answered).Where(ping => ping.First >= from && ping.First < to).ToLookup(ping => ping.Second != 0);
        var times = Latencies.NewHistogram();
        foreach ((var sent, var answered) in pings[true])
            times.Record((long)Stopwatch.GetElapsedTime(sent, answered).TotalNanoseconds);
        return new PingFigures(
            times.TotalCount, pings[false].Count(), times.NanosAt(50) / 1e6, times.NanosAt(99) / 1e6, times.NanosAt(100) / 1e6);
    }

    /// <summary>Returns the time of the first answer after another time. Null: there is none.</summary>
    public long? FirstAnswerAfter(long time) => Answered.Where(answered => answered >= time).Min(answered => (long?)answered);
}
