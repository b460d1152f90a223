using ActorUdp.Simulation.Network;
using static ActorUdp.Simulation.Scoring.SharedPath;

namespace ActorUdp.Simulation.Scoring;

/// <summary>A connection that mostly carries a few requests, while its path changes.</summary>
internal sealed class QuietSender
{
    /// <summary>The time in which a connection must be fast again, whatever it has met.</summary>
    public const double RecoverySeconds = 10;

    private const double LongestRun = 60;

    private readonly Trial _trial;
    private readonly SharedPath _path;
    private readonly Sender _flow;

    private QuietSender(Trial trial, double leastRate, double mostRate)
    {
        (_trial, _path) = (trial, trial.Path);
        trial.Link(trial.Draw(64e3, 1e6), trial.Draw(0.3, 60), trial.Draw(leastRate, mostRate));
        _flow = trial.AddOwn();
        (_flow.Wanted, _flow.AskInterval) = (0, Ms(trial.Draw(5, 500)));
    }

    /// <summary>Light traffic, a change, and a burst. The limit for its time is twice that of TCP, plus 50 ms.</summary>
    public static void Wakes(Trial trial) =>
        trial.Figures.Add((Figure.OfLimit, TimeOfBurst(trial) / ((2 * TimeOfBurst(trial.WithTcp())) + 0.05)));

    /// <summary>
    /// Any history, and then a transfer on a clean path. The figure is the time until it has 80 % of the link's rate, which no
    /// new connection can exceed, for half a second.
    /// </summary>
    public static void Recovers(Trial trial)
    {
        var sender = new QuietSender(trial, 0.5e6, 3e6);
        var (path, flow) = (sender._path, sender._flow);
        Action? undo = null;
        for (var phases = (int)trial.Draw(1, 5); phases > 0; phases--)
        {
            // Delay, rate and queue may stay. A path with any values of them is clean.
            var (revert, isClean) = sender.Change();
            undo = isClean && trial.OneIn(2) ? undo : revert + undo;
            var isBusy = trial.OneIn(3);
            flow.Add(isBusy ? 10_000 : trial.OneIn(2) ? 0 : 2);
            path.Run(isBusy ? trial.Draw(0.1, 2) : trial.Draw(0.1, 25));
            flow.Rest();
        }
        undo?.Invoke();
        path.Run(trial.Draw(0.01, 25));
        flow.Add(10_000);
        var seconds = 0.0;
        for (var rate = 0.0; rate < 0.8 * path.Rate && seconds < LongestRun; seconds += 0.5)
        {
            var before = flow.Received;
            path.Run(0.5);
            rate = (flow.Received - before) / 0.5;
        }
        trial.Figures.Add((Figure.Recovery, seconds));
    }

    private static double TimeOfBurst(Trial trial)
    {
        var sender = new QuietSender(trial, 2.5e6, 25e6);
        var path = trial.Path;
        sender.Burst(trial.OneIn(2) ? 0 : (int)trial.Draw(2, 40));
        path.Run(trial.Draw(0.5, 5));
        var (revert, _) = sender.Change();
        path.Run(trial.Draw(0.5, path.Flows.Count > 1 ? 3 : 25));
        if (trial.OneIn(3))
        {
            revert();
            path.Run(trial.Draw(0.5, 25));
        }
        return sender.Burst((int)trial.Draw(1, 80));
    }

    private double Burst(int messages)
    {
        var start = _path.Now;
        _flow.Add(messages);
        _path.Clock.RunUntil(() => _flow.Arrived >= _flow.Wanted, TimeSpan.FromSeconds(LongestRun));
        return (_path.Now - start) / 1e9;
    }

    /// <returns>What reverses the change, and whether the path stays clean.</returns>
    private (Action Revert, bool IsClean) Change()
    {
        var (path, trial) = (_path, _trial);
        var (rtt, rate, queue) = (path.Rtt, path.Rate, path.Queue);
        switch ((int)(8 * Math.Log2(trial.Draw(1, 2))))
        {
            case 0 or 1:
                path.Rtt = Math.Min(Ms(100), trial.OneIn(2) ? rtt + Ms(trial.Draw(1, 30)) : (long)(rtt * trial.Draw(0.25, 4)));
                return (() => path.Rtt = rtt, true);
            case 2:
                path.Rate = Math.Max(0.25e6, rate * trial.Draw(0.1, 4));
                return (() => path.Rate = rate, true);
            case 3:
                path.Queue = trial.Draw(32e3, 2e6);
                return (() => path.Queue = queue, true);
            case 4:
                var neighbour = new KernelFlow(path);
                path.Flows.Add(neighbour);
                return (() => neighbour.IsStopped = true, false);
            case 5:
                path.LargestDatagram = (int)trial.Draw(1_252, 1_464);
                return (() => path.LargestDatagram = Packet.Largest, false);
            case 6:
                path.Loss = LossModel.Random(trial.Draw(0.001, 0.1));
                return (() => path.Loss = LossModel.None, false);
            default:
                var packets = trial.Draw(30, 10_000);
                path.Policer = new Policer(packets, Math.Max(10, packets * trial.Draw(0.01, 0.3)), CountsPackets: true);
                return (() => path.Policer = null, false);
        }
    }
}
