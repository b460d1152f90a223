using ActorUdp.Protocol;
using static ActorUdp.Simulation.Scoring.SharedPath;

namespace ActorUdp.Simulation.Scoring;

/// <summary>When a process runs. The function gives the next time of running, and the pause after it, in ms.</summary>
internal sealed class Host(Func<(double Run, double Pause)>? next = null)
{
    private long _from;
    private long _to;

    /// <summary>The size of the socket's receive buffer in bytes.</summary>
    public long Buffer { get; set; } = 4 << 20;

    /// <summary>Shares that buffer. Its size must not change after the first use.</summary>
    public SocketBudget Budget => field ??= new(Buffer);

    public long Buffered { get; set; }

    /// <summary>The sum of the pauses that have ended, in nanoseconds.</summary>
    public long Paused { get; set; }

    public long RunsAt(long now)
    {
        while (next is not null && now >= _to)
        {
            var (run, pause) = next();
            Paused += _to - _from;
            _from = _to + Ms(run);
            _to = _from + Ms(pause);
        }
        return now >= _from && now < _to ? _to : now;
    }
}
