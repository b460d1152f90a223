using System.Buffers.Binary;
using System.Diagnostics;
using ActorUdp.Cli.Console;
using ActorUdp.Workbench.Bench.Figures;
using HdrHistogram;

namespace ActorUdp.Workbench.Bench.Subjects;

/// <summary>The result of a series of pings.</summary>
/// <param name="Corrected">Without coordinated omission.</param>
/// <param name="Uncorrected">As measured.</param>
/// <param name="Sent">The number of pings, including those of the warm-up.</param>
/// <param name="Curve">The corrected distribution for a plot, in microseconds: at 0, ¼, ½ … nines.</param>
internal sealed record PingResult(LatencyFigures Corrected, LatencyFigures Uncorrected, long Sent, IReadOnlyList<double> Curve);

/// <summary>
/// Measures round trips over any transport, without coordinated omission. With an interval, the time of a ping counts from when
/// it was due. Without one, each ping follows the previous answer, and HdrHistogram adds the pings that were not sent during a
/// slow round trip.
/// </summary>
/// <param name="options">The size of pings, and the times.</param>
/// <param name="send">Sends a ping. It may keep the array.</param>
internal sealed class PingDriver(BenchOptions options, Action<byte[]> send)
{
    /// <summary>A ping contains its number.</summary>
    public const int MinimumSize = sizeof(long);

    /// <summary>The number of points of <see cref="PingResult.Curve"/> for each nine.</summary>
    public const int PointsPerNine = 4;

    private const int Nines = 5;

    // Answers don't take longer, even on a busy machine.
    private static readonly TimeSpan _timeLimit = TimeSpan.FromSeconds(15);

    private readonly LongHistogram _warmUp = Latencies.NewHistogram();
    private readonly LongHistogram _measured = Latencies.NewHistogram();
    private readonly TaskCompletionSource _done = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _started;
    private long _begin;
    private long _end;
    private long _sentAt;
    private long _sent;
    private long _answered;

    private bool IsPaced => options.Interval > TimeSpan.Zero;

    public async Task<PingResult> RunAsync(CancellationToken cancellationToken)
    {
        _started = Stopwatch.GetTimestamp();
        _begin = _started + Ticks(options.WarmUp);
        _end = _begin + Ticks(options.Time);
        if (IsPaced)
            await Background.RunAsync(() => SendPaced(cancellationToken));
        else
            SendNext(_started);
        var limit = Task.Delay(IsPaced ? _timeLimit : options.WarmUp + options.Time + _timeLimit, cancellationToken);
        if (await Task.WhenAny(_done.Task, limit) == limit)
            throw new CommandException($"a ping was not answered within {Human.Duration(_timeLimit)}");
        var corrected = IsPaced ? _measured : Correct(_measured, _warmUp.NanosAt(50));
        double[] curve = [.. Enumerable.Range(0, (Nines * PointsPerNine) + 1)
            .Select(i => corrected.NanosAt(100 * (1 - Math.Pow(10, -(double)i / PointsPerNine))) / 1_000.0)];
        var count = _measured.TotalCount;
        return new PingResult(LatencyFigures.Of(corrected, count), LatencyFigures.Of(_measured, count), _sent, curve);
    }

    /// <summary>Records an answer. One thread at a time.</summary>
    public void Answered(ReadOnlySpan<byte> answer)
    {
        var now = Stopwatch.GetTimestamp();
        var number = BinaryPrimitives.ReadInt64LittleEndian(answer);
        var from = IsPaced ? DueAt(number) : _sentAt;
        (from < _begin ? _warmUp : _measured).Record((long)((now - from) * (1e9 / Stopwatch.Frequency)));

        // With an interval, all are answered when the one after so many pings would be due after the end.
        if ((IsPaced ? DueAt(Interlocked.Increment(ref _answered)) : now) >= _end)
            _done.TrySetResult();
        else if (!IsPaced)
            SendNext(now);
    }

    /// <summary>Corrects coordinated omission. This happens after measuring because it takes time.</summary>
    /// <param name="measured">Round trips in nanoseconds.</param>
    /// <param name="interval">The usual round trip in nanoseconds; 0 for no correction.</param>
    internal static LongHistogram Correct(LongHistogram measured, long interval)
    {
        var corrected = Latencies.NewHistogram();
        foreach (var recorded in measured.RecordedValues())
        {
            for (long i = 0; i < recorded.CountAtValueIteratedTo; i++)
                corrected.RecordValueWithExpectedInterval(recorded.ValueIteratedTo, interval);
        }
        return corrected;
    }

    private static long Ticks(TimeSpan time) => (long)(time.TotalSeconds * Stopwatch.Frequency);

    private long DueAt(long number) => _started + (number * Ticks(options.Interval));

    private void SendNext(long now)
    {
        _sentAt = now;
        var ping = new byte[Math.Max(options.PingSize, MinimumSize)];
        BinaryPrimitives.WriteInt64LittleEndian(ping, _sent++);
        send(ping);
    }

    private long SendPaced(CancellationToken cancellationToken)
    {
        for (; DueAt(_sent) < _end && !cancellationToken.IsCancellationRequested; SendNext(DueAt(_sent)))
            PreciseSleep.Until(DueAt(_sent));
        return _sent;
    }
}
