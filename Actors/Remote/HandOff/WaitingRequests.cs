namespace ActorUdp.Remote.HandOff;

/// <summary>
/// The requests that wait at an actor when a wait for it begins. Later messages may be replies that continue a job. So may those
/// from Akka, the actor or its descendants. Thread-safe, because the work is done on the actor's thread, between two messages.
/// </summary>
internal sealed class WaitingRequests
{
    private readonly IActorRef _actor;

    // Equals is code of the application.
    private readonly HashSet<object> _messages = new(ReferenceEqualityComparer.Instance);

    public WaitingRequests(IActorRef actor)
    {
        _actor = actor;
        RunIn(actor, cell => _messages.UnionWith(WaitingAt(cell).Where(IsRequest).Select(envelope => envelope.Message)));
    }

    /// <summary>Does work on an actor's thread, between two of its messages.</summary>
    public static void RunIn(IActorRef actor, Action<ActorCell> work)
    {
        if (actor is ActorRefWithCell { Underlying: ActorCell { IsTerminated: false } cell })
            _ = Task.Factory.StartNew(() => work(cell), CancellationToken.None, TaskCreationOptions.None, cell.TaskScheduler);
    }

    /// <summary>Makes dead letters of those that are in a stash now.</summary>
    /// <param name="hasStepsElsewhere">Whether jobs are known to have further steps outside the actor's own messages.</param>
    /// <param name="onDropped">Gets their number, unless there were none.</param>
    public void Drop(bool hasStepsElsewhere, Action<int> onDropped) => RunIn(_actor, cell =>
    {
        // No job depends on these answers, so giving up requests would save none.
        if (!hasStepsElsewhere && HasOnlyGotAnswersOfStorage(cell))
            return;
        List<Envelope> dropped = [.. ActorInternals.StashedBy(cell).SelectMany(TakeFrom)];
        var letters = cell.System.DeadLetters;
        foreach (var envelope in dropped)
            letters.Tell(new DeadLetter(envelope.Message, SenderOf(envelope) ?? letters, _actor), ActorRefs.NoSender);
        if (dropped.Count > 0)
            onDropped(dropped.Count);
    });

    private static IActorRef? SenderOf(Envelope envelope) => TracedSender.Remove(envelope.Sender);

    private static IEnumerable<Envelope> WaitingAt(ActorCell cell) =>
        ActorInternals.StashedBy(cell).SelectMany(stash => stash).Concat(ActorInternals.MailOf(cell));

    /// <summary>Whether other messages than the requests wait, and all are answers such as <c>SaveSnapshotSuccess</c>.</summary>
    private bool HasOnlyGotAnswersOfStorage(ActorCell cell)
    {
        List<Envelope> others = [.. WaitingAt(cell).Where(envelope => !IsOriginalRequest(envelope))];
        return others.Count > 0 && others.TrueForAll(other => other.Message.GetType().Namespace == AkkaEntry.Persistence);
    }

    private bool IsOriginalRequest(Envelope envelope) => _messages.Contains(envelope.Message) && IsRequest(envelope);

    private List<Envelope> TakeFrom(LinkedList<Envelope> stash)
    {
        List<Envelope> taken = [];
        for (var node = stash.First; node is not null;)
        {
            var next = node.Next;
            if (IsOriginalRequest(node.Value))
            {
                taken.Add(node.Value);
                stash.Remove(node);
            }
            node = next;
        }
        return taken;
    }

    private bool IsRequest(Envelope envelope)
    {
        var sender = SenderOf(envelope);
        var isOfFamily = _actor.Equals(sender) || ActorInternals.AncestorsOf(sender).Contains(_actor);
        return !isOfFamily && !Makers.IsOfAkka(envelope.Message.GetType());
    }
}
