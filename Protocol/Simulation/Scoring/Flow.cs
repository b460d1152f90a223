namespace ActorUdp.Simulation.Scoring;

/// <summary>A connection on a <see cref="SharedPath"/>.</summary>
internal abstract class Flow
{
    /// <summary>The packets that it has sent.</summary>
    public long Offered { get; set; }

    /// <summary>The packets that a policer, a queue or the receiver's socket has dropped.</summary>
    public long Dropped { get; set; }

    /// <summary>The bytes that have arrived, scaled so that a full link gives its rate.</summary>
    public double Delivered { get; set; }

    /// <summary>Whether its data takes the way back.</summary>
    public bool IsReversed { get; init; }

    public void ResetCounters()
    {
        Offered = 0;
        Dropped = 0;
        Delivered = 0;
    }

    public abstract void OnPacket(Packet packet);
}
