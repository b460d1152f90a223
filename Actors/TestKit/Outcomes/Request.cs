using ActorUdp.TestKit.Processes;

namespace ActorUdp.TestKit.Outcomes;

/// <summary>An HTTP request or an <c>Ask</c>. Only its first end counts.</summary>
internal sealed class Request(SimulatedNetwork network, string name, NodeProcess? caller)
{
    public string Name => name;

    /// <summary>False: a node has sent it by itself.</summary>
    public bool IsOfClient { get; init; }

    public TimeSpan SentAt { get; } = network.Elapsed;

    /// <summary>Null while it is open.</summary>
    public TimeSpan? EndedAt { get; private set; }

    /// <summary>Why it has failed. Null if it hasn't.</summary>
    public string? Failure { get; private set; }

    /// <summary>
    /// The answer, if it neither is a failure nor shows that the request has reached the application. An example is status 404.
    /// </summary>
    public string? Doubt { get; private set; }

    /// <summary>Whether somebody still waits for its answer.</summary>
    public bool IsAwaited => EndedAt is null && caller?.HasEnded != true;

    public void Answer(string? doubt = null)
    {
        if (!IsAwaited)
            return;
        Doubt = doubt;
        EndedAt = network.Elapsed;
    }

    public void Fail(string reason)
    {
        if (!IsAwaited)
            return;
        Failure = reason;
        EndedAt = network.Elapsed;
    }

    public void Fail(Exception cause) => Fail($"{cause.GetType().Name}: {cause.Message}");

    /// <summary>Its caller has got the answer, but couldn't use it.</summary>
    public void Reject(Exception cause)
    {
        EndedAt = null;
        Fail(cause);
    }
}
