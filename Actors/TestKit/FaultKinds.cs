namespace ActorUdp.TestKit;

/// <summary>The faults from which <see cref="SimulatedNetwork.CauseRandomFaults"/> chooses.</summary>
[Flags]
public enum FaultKinds
{
    /// <summary>A process is killed, or its machine fails. It starts again later.</summary>
    Crash = 1,

    /// <summary>A process is killed, and starts again at once.</summary>
    Restart = 2,

    /// <summary>One node after the other shuts down in order, and starts again.</summary>
    Deployment = 4,

    /// <summary>A process stands still, or its thread pool is blocked.</summary>
    Pause = 8,

    /// <summary>A minority of the nodes can't reach the others.</summary>
    Partition = 16,

    /// <summary>The <see cref="SimulatedDatabase"/> fails or is slow. Only chosen if the network has one.</summary>
    Database = 32,

    /// <summary>All of these.</summary>
    All = Crash | Restart | Deployment | Pause | Partition | Database,
}
