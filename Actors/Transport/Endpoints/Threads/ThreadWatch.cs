using ActorUdp.Configuration;
using ActorUdp.Protocol;
using ActorUdp.Timing;

namespace ActorUdp.Endpoints;

/// <summary>Logs when a thread of the transport has no time left, or has stalled while another one runs.</summary>
internal sealed class ThreadWatch : IDeadlineTarget
{
    /// <summary>The nanoseconds over which the load is averaged.</summary>
    public const long LoadInterval = 10 * MonotonicNanos.PerSecond;

    // A thread that has work for so many percent of its time delays messages.
    private const int FullLoad = 90;
    private const long RepeatInterval = 10 * 60 * MonotonicNanos.PerSecond;

    // Looks are counted instead of time, because a pause of the whole process also delays the watching thread.
    private const int StalledLooks = (int)(StallWatch.Shortest / StallWatch.Interval);

    private readonly NodeServices _services;
    private readonly EndpointThread _thread;
    private readonly DeadlineTimer.Deadline _deadline;
    private readonly long _interval;
    private (long At, long Busy) _load;
    private long _loggedAt = -RepeatInterval;
    private long? _round;
    private int _looks;

    private ThreadWatch(NodeServices services, EndpointThread thread, EndpointThread watcher)
    {
        _services = services;
        _thread = thread;
        _deadline = new(watcher.Timer, this);
        _interval = watcher == thread ? LoadInterval : StallWatch.Interval;
        _load = (services.Clock.Now.Value, thread.BusyTime);
        _deadline.Set(new(_load.At + _interval));
    }

    /// <summary>Lets the first thread watch the others, and the last one watch the first.</summary>
    public static void Start(NodeServices services, IReadOnlyList<EndpointThread> threads)
    {
        foreach (var thread in threads)
            _ = new ThreadWatch(services, thread, thread == threads[0] ? threads[^1] : threads[0]);
    }

    void IDeadlineTarget.OnDeadline()
    {
        if (_services.IsShuttingDown)
            return;
        var now = _services.Clock.Now.Value;
        CheckProgress();
        if (now - _load.At >= LoadInterval)
            CheckLoad(now);
        _deadline.Set(new(now + _interval));
    }

    private void CheckProgress()
    {
        var before = _round;
        _round = _thread.RoundAt;
        _looks = _round is not null && _round == before ? _looks + 1 : 0;
        if (_looks == StalledLooks)
        {
            _services.Log.Warning(
                "The transport's thread {Thread} has stalled for at least {Seconds} s, while another one runs. Its peers get no "
                    + "answers meanwhile. Look for a handler that blocks, or for too little processor time.",
                _thread.Name, StallWatch.Shortest / MonotonicNanos.PerSecond);
        }
    }

    private void CheckLoad(long now)
    {
        var before = _load;
        _load = (now, _thread.BusyTime);
        var percent = Math.Min(100, 100 * (_load.Busy - before.Busy) / (now - before.At));
        if (percent < FullLoad || now - _loggedAt < RepeatInterval)
            return;
        _loggedAt = now;
        _services.Log.Info(
            "The transport's thread {Thread} had work for {Percent} % of the last {Seconds} s. If no handler is slow, the "
                + "machine has idle cores, and the node has several busy peers, raise {Setting} (now {Threads}).",
            _thread.Name, percent, (now - before.At) / MonotonicNanos.PerSecond, $"{SettingKeys.Section}.threads",
            _services.Settings.Threads);
    }
}
