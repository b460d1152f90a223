using System.Runtime.CompilerServices;
using System.Timers;
using EventTimer = System.Timers.Timer;

namespace ActorUdp.TestKit.Rewritten;

/// <summary>A timer that is started inside the simulation stays disabled, and a virtual one raises its event.</summary>
[Replaces(typeof(EventTimer))]
internal static class EventTimerCalls
{
    private static readonly ConditionalWeakTable<EventTimer, Twin> _twins = [];

    public static void AddElapsed(EventTimer timer, ElapsedEventHandler handler)
    {
        timer.Elapsed += handler;
        TwinOf(timer).Elapsed += handler;
    }

    public static void RemoveElapsed(EventTimer timer, ElapsedEventHandler handler)
    {
        timer.Elapsed -= handler;
        TwinOf(timer).Elapsed -= handler;
    }

    public static bool GetEnabled(EventTimer timer) => timer.Enabled || TwinOf(timer).IsRunning;

    public static void SetEnabled(EventTimer timer, bool isEnabled)
    {
        if (isEnabled)
            Start(timer);
        else
            Stop(timer);
    }

    public static void Start(EventTimer timer)
    {
        if (GetEnabled(timer))
            return;
        if (AmbientClock.Simulated is { } clock)
            TwinOf(timer).Start(clock);
        else
            timer.Start();
    }

    public static void Stop(EventTimer timer)
    {
        timer.Stop();
        TwinOf(timer).Stop();
    }

    public static void Close(EventTimer timer)
    {
        timer.Close();
        TwinOf(timer).Stop();
    }

    public static void SetInterval(EventTimer timer, double milliseconds)
    {
        timer.Interval = milliseconds;
        TwinOf(timer).Restart();
    }

    private static Twin TwinOf(EventTimer timer) => _twins.GetValue(timer, real => new(real));

    private sealed class Twin
    {
        private readonly EventTimer _real;
        private ITimer? _timer;

        public Twin(EventTimer real)
        {
            _real = real;
            real.Disposed += (_, _) => Stop();
        }

        public event ElapsedEventHandler? Elapsed;

        public bool IsRunning => _timer is not null;

        public void Start(TimeProvider clock)
        {
            _timer = clock.CreateTimer(Fire, null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            Restart();
        }

        public void Restart()
        {
            var interval = TimeSpan.FromMilliseconds(Math.Ceiling(_real.Interval));
            _timer?.Change(interval, interval);
        }

        public void Stop() => Interlocked.Exchange(ref _timer, null)?.Dispose();

        private void Fire(object? none)
        {
            if (!_real.AutoReset)
                Stop();
            try
            {
                Elapsed?.Invoke(_real, new(DateTimeCalls.GetNow()));
            }
            catch (Exception)
            {
                // The real timer ignores the exceptions of its handlers, too.
            }
        }
    }
}
