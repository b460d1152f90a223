namespace ActorUdp.Remote.HandOff;

/// <summary>
/// Lets a persistent actor wait as if its journal were slow. It suspends the mailbox as an <c>await</c> in a handler does, so all
/// messages keep their order. Only the journal's answers wait, because any other message may continue a job. Owned by one wait.
/// </summary>
internal sealed class WritePause(IActorRef actor)
{
    // Null: no pause was asked for.
    private TaskCompletionSource? _end;
    private volatile Task? _awaited;

    /// <summary>Whether the actor's mailbox is suspended.</summary>
    public bool IsOn => _awaited is { IsCompleted: false };

    /// <summary>Begins or continues the pause, if the actor allows one. Call it regularly.</summary>
    public void Continue()
    {
        if (actor is not ActorRefWithCell { Underlying: ActorCell cell } || !OnlyAwaitsJournal(cell))
        {
            End();
            return;
        }
        if (IsOn)
            return;

        // The last request may have found the actor in a handler.
        End();
        _end = new();
        var end = _end.Task;
        WaitingRequests.RunIn(actor, _ => Suspend(cell, end));
    }

    public void End()
    {
        _end?.SetResult();
        _end = null;
    }

    private static bool OnlyAwaitsJournal(ActorCell cell) => ActorInternals.IsPersistent(cell.Props.Type)
        && ActorInternals.MailOf(cell).All(envelope => envelope.Message.GetType().Namespace == AkkaEntry.Persistence);

    private void Suspend(ActorCell cell, Task end)
    {
        // A handler that awaits would lose its current message.
        if (end.IsCompleted || cell.TaskScheduler.CurrentMessage is not null)
            return;
        _awaited = end;
        ActorTaskScheduler.RunTask(() => end);
    }
}
