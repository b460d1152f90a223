namespace ActorUdp.Remote.Statistics;

/// <summary>One call of <c>Ask</c>.</summary>
internal interface IRequest : IActorRef
{
    Task Answer { get; }

    ref RequestState State { get; }
}

/// <summary>What <see cref="RequestCounts"/> knows of a request. It is a part of the caller, which saves an object.</summary>
internal struct RequestState
{
    /// <summary>The type of the message; null while the request doesn't count.</summary>
    public Type? Type;

    /// <summary>An actor or a selection.</summary>
    public object Recipient;

    /// <summary>Null until it leaves this node, or waits for another one.</summary>
    public Address? Node;

    /// <summary>Whether it only waits for <see cref="Node"/>, and may still go to another one.</summary>
    public bool IsHeld;

    /// <summary>Null until a region forwards it to another node.</summary>
    public string? Shard, Entity;

    /// <summary>For a sample, the exact time in nanoseconds. Otherwise, the rough one in milliseconds.</summary>
    public long StartedAt;

    /// <summary>For how many answers its answer counts; 0: it is no sample.</summary>
    public int Weight;
    public byte Group;
    public bool IsCounted;

    /// <summary>Whether it has neither gone to a region nor left this node.</summary>
    public bool IsLocal;

    /// <summary>Null until it is overdue.</summary>
    public bool? HasTimeout;
}

/// <summary>Akka's actor for the answer to an <c>Ask</c>, which also reports the beginning and the answer. Thread-safe.</summary>
internal sealed class ObservedCaller<T>(
    RequestCounts counts, TaskCompletionSource<T> answer, ActorPath path, IActorRefProvider provider)
    : FutureActorRef<T>(answer, path, provider), IRequest
{
    private RequestState _state;

    public Task Answer { get; } = answer.Task;

    public ref RequestState State => ref _state;

    public override void DeliverAsk(object message, ICanTell destination)
    {
        if (message is not null)
            counts.Begin(this, message, destination);
        base.DeliverAsk(message, destination);

        // Its end may have come first. Queuing the message was the fence that OnLeaving has.
        counts.Settle(this);

        // If it has ended before Akka registered it, Akka would keep it for ever.
        if (Answer.Status is TaskStatus.Canceled or TaskStatus.Faulted)
            counts.TryRemove(Path);
    }

    protected override void TellInternal(object message, IActorRef sender)
    {
        var isOpen = _state.Type is not null && !Answer.IsCompleted;

        // Afterwards, the task would look like one that has timed out.
        if (isOpen && message is Status.Failure or not (T or null))
            counts.OnFailed(this);
        base.TellInternal(message, sender);
        if (isOpen && _state.Weight > 0 && Answer.IsCompletedSuccessfully)
            counts.OnAnswered(this);
    }
}
