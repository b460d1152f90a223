using static ActorUdp.Simulation.Scoring.SharedPath;

namespace ActorUdp.Simulation.Scoring;

/// <summary>
/// The window of <see cref="KernelFlow"/>, in whole segments: slow start, HyStart and CUBIC. It shares no code with the product,
/// so that a fault there can't hide in both.
/// </summary>
internal struct KernelCubic()
{
    public const int InitialWindow = 10;

    private const double Beta = 0.7;
    private const double Scale = 0.4;

    private double _peak;
    private double _origin;
    private double _k;
    private double _reno;
    private double _growth;
    private long _epoch;

    // HyStart's round: when it began, the last acknowledgement of its train, and its first samples.
    private long _roundAt;
    private long _trainAt;
    private long _roundRtt;
    private int _samples;

    public int Window { get; set; } = InitialWindow;

    public int Threshold { get; private set; } = int.MaxValue;

    public readonly bool IsInSlowStart => Window < Threshold;

    /// <summary>Sets the threshold after a loss. The caller brings the window down.</summary>
    public void Reduce()
    {
        _peak = Window < _peak ? Window * (1 + Beta) / 2 : Window;
        _epoch = 0;
        Threshold = Math.Max(2, (int)(Beta * Window));
    }

    public void OnTimeout()
    {
        Window = 1;
        _peak = 0;
        _epoch = 0;
    }

    /// <summary>The window halves for each timeout that an idle time has lasted, down to the initial one.</summary>
    public void OnIdle(long idle, long timeout)
    {
        if (_epoch > 0)
            _epoch += idle;
        if (idle <= timeout || Window <= InitialWindow)
            return;
        Threshold = Math.Max(Threshold, 3 * Window / 4);
        Window = Math.Max(InitialWindow, Window >> (int)Math.Min(idle / timeout, 30));
    }

    /// <summary>Ends slow start if acknowledgements fill half a round trip without a gap, or if the RTT has risen.</summary>
    public void Watch(long sentAt, long lowestRtt, long now)
    {
        if (sentAt >= _roundAt)
        {
            _roundAt = now;
            _trainAt = now;
            _roundRtt = long.MaxValue;
            _samples = 0;
        }
        if (!IsInSlowStart || Window < 16)
            return;
        if (now - _trainAt <= Ms(2))
            _trainAt = now;
        _roundRtt = Math.Min(_roundRtt, now - sentAt);
        var isTrainLong = _trainAt - _roundAt > (lowestRtt + Ms(1)) / 2;
        var hasRisen = ++_samples > 8 && _roundRtt > lowestRtt + Math.Clamp(lowestRtt / 8, Ms(4), Ms(16));
        if (isTrainLong || hasRisen)
            Threshold = Window;
    }

    public void Grow(int segments, long lowestRtt, long now)
    {
        if (IsInSlowStart)
        {
            Window = Math.Min(Window + segments, Threshold);
            return;
        }
        if (_epoch == 0)
        {
            _epoch = now;
            _reno = Window;
            _origin = Math.Max(_peak, Window);
            _k = Math.Cbrt((_origin - Window) / Scale);
        }
        _reno += 3 * (1 - Beta) / (1 + Beta) * segments / Window;
        var seconds = (now - _epoch + lowestRtt) / 1e9 - _k;
        var target = Math.Max(_origin + Scale * seconds * seconds * seconds, _reno);

        // Without an earlier loss, the window grows by at least 5 % in a round trip.
        var least = _peak == 0 ? 0.05 : 0;
        _growth += segments * Math.Clamp((Math.Floor(target) - Window) / Window, least, 0.5);
        Window += (int)_growth;
        _growth %= 1;
    }
}
