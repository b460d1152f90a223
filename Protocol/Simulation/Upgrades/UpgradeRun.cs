using ActorUdp.Protocol;
using ActorUdp.Simulation.Time;

namespace ActorUdp.Simulation.Upgrades;

/// <summary>
/// A rolling upgrade, and its way back. One node sends numbered messages to an address at which processes with and without this
/// transport follow each other. <see cref="UpgradedProcess"/> checks their order, and this class that none is missing.
/// </summary>
/// <param name="random">Determines the whole run.</param>
/// <param name="trace">Called with a line for each event; null: no trace.</param>
internal sealed class UpgradeRun(Random random, Action<string>? trace)
{
    public const int Lanes = 4;

    // Longer than a sender needs to notice that a process was replaced, and to find the path to the next one.
    private static readonly TimeSpan _settling = TimeSpan.FromSeconds(10);

    private readonly HashSet<int> _delivered = [];
    private int _sent;

    public VirtualClock Clock { get; } = new();

    public Random Random => random;

    public ProtocolSettings Settings { get; } = new() { OrdinaryLanes = Lanes };

    public UpgradeSender Sender => field ??= new(this);

    /// <summary>The process at the address; null if there is none.</summary>
    public UpgradedProcess? Process { get; private set; }

    /// <exception cref="SimulationException">A check has failed.</exception>
    public void Run()
    {
        var processes = 1 + random.Next(3);
        for (var i = 0; i < processes; i++)
        {
            if (i > 0)
            {
                Note("the process ends");
                Process!.End();
                Process = null;
                Send(Seconds(2));
            }
            Process = new UpgradedProcess(this);
            Send(Seconds(4));
        }
        Clock.Run(_settling);

        // Earlier messages may be lost with their process.
        var first = processes == 1 ? 0 : _sent;
        Send(Seconds(1));
        if (!Clock.RunUntil(() => !Missing().Any(), _settling))
            throw new SimulationException($"upgrade: message {Missing().First()} isn't delivered");
        if (Process!.HasTransport && Sender.State == RouteState.AkkaRemote)
            throw new SimulationException("upgrade: messages use Akka's remoting, although the process has this transport");

        IEnumerable<int> Missing() => Enumerable.Range(first, _sent - first).Where(number => !_delivered.Contains(number));
    }

    public ulong NewId() => (ulong)random.NextInt64(1, long.MaxValue);

    /// <summary>A random time up to a limit.</summary>
    public TimeSpan Seconds(double limit) => TimeSpan.FromSeconds(limit * random.NextDouble());

    public void Note(string text) => trace?.Invoke($"upgrade at {(double)Clock.NowNanos / MonotonicNanos.PerSecond:f6}: {text}");

    public void OnDelivered(int number)
    {
        if (!_delivered.Add(number))
            throw new SimulationException($"upgrade: message {number} is delivered twice");
    }

    /// <summary>
    /// Lets time pass. The application sends a few messages now and then, and at once when the path has changed.
    /// </summary>
    private void Send(TimeSpan duration)
    {
        for (var end = Clock.NowNanos + MonotonicNanos.ToNanos(duration); Clock.NowNanos < end;)
        {
            for (var left = random.Next(1, 6); left > 0; left--)
                Sender.Send(_sent++, lane: random.Next(Lanes));
            var state = Sender.State;
            Clock.RunUntil(() => Sender.State != state, Seconds(0.5));
        }
    }
}
