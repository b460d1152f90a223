namespace ActorUdp.Messaging;

/// <summary>The lane of a message that is being delivered.</summary>
internal interface IPausable
{
    /// <summary>No further message of the lane is delivered until a task has completed.</summary>
    void PauseUntil(Task task);
}
