using ActorUdp.Protocol;

namespace ActorUdp.Simulation.Scoring;

/// <summary>A thread that needs 10 to 70 µs to wake, and doesn't run while its host pauses.</summary>
internal sealed class HostThread(SharedPath path, Host host, Func<MonotonicNanos?> turn)
{
    private Action? _run;
    private Alarm? _alarm;
    private bool _isWaking;

    public Queue<Packet> Inbox { get; } = new();

    public void Wake()
    {
        if (!_isWaking)
            path.Clock.At(host.RunsAt(path.Now) + 10_000 + path.Random.Next(60_000), _run ??= Run);
        _isWaking = true;
    }

    private void Run()
    {
        _isWaking = false;
        var due = turn()?.Value ?? long.MaxValue / 2;
        if (path.Tick > 0)
            due += path.Tick - due % path.Tick;
        (_alarm ??= new(path, Wake)).Set(due);
    }
}
