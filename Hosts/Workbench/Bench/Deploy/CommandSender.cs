using System.Diagnostics;

namespace ActorUdp.Workbench.Bench.Deploy;

/// <summary>Sends numbered commands to a region at a fixed rate, on its own thread. It never waits for a reply.</summary>
internal sealed class CommandSender
{
    // Consecutive commands go to the same entity. So one can overtake another, and some wait for an open write.
    private const int CommandsInRow = 3;

    private readonly TaskCompletionSource<int> _sent = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool _stops;
    private volatile int _rate;

    /// <summary>Begins to send.</summary>
    /// <param name="region">A region or a proxy.</param>
    /// <param name="replies">Receives the replies.</param>
    /// <param name="sender">The number of this node.</param>
    /// <param name="rate">Commands per second.</param>
    public CommandSender(IActorRef region, IActorRef replies, int sender, int rate)
    {
        _rate = rate;
        new Thread(() => Send(region, replies, sender)) { IsBackground = true }.Start();
    }

    /// <summary>Commands per second.</summary>
    public int Rate
    {
        get => _rate;
        set => _rate = value;
    }

    /// <summary>Stops sending, and returns the number of the last command.</summary>
    public Task<int> StopAsync()
    {
        _stops = true;
        return _sent.Task;
    }

    private void Send(IActorRef region, IActorRef replies, int sender)
    {
        var random = new Random(sender);
        var (number, entity) = (0, "");
        for (var due = Stopwatch.GetTimestamp(); !_stops; due += Stopwatch.Frequency / _rate)
        {
            while (Stopwatch.GetTimestamp() < due)
                Thread.Sleep(1);
            if (number % CommandsInRow == 0)
                entity = DeployNode.EntityIds[random.Next(DeployNode.EntityIds.Count)];
            region.Tell(new EntityCommand(entity, sender, ++number, Stopwatch.GetTimestamp()), replies);
        }
        _sent.SetResult(number);
    }
}
