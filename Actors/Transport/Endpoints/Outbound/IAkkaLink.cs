using ActorUdp.Protocol;

namespace ActorUdp.Endpoints;

/// <summary>Akka's part of a link: the messages that wait outside its send queues. The sender actor calls it.</summary>
internal interface IAkkaLink
{
    /// <summary>Whether messages wait, or their dead letters.</summary>
    bool IsExpected { get; }

    /// <inheritdoc cref="IPeerUse.IsAssociated"/>
    bool IsAssociated { get; }

    /// <summary>Whether Akka's messages use the link. Any thread.</summary>
    bool IsUsed { get; }

    /// <summary>
    /// Whether the peer is heard on a flow that it has opened. Its closed port then doesn't show that it has ended. Any thread.
    /// </summary>
    bool IsHeardOnFlow { get; }

    /// <summary>Whether a process that claims the address is connected, and may never have had its port.</summary>
    bool MayBeClient { get; }

    /// <summary>Whether the node may lack ActorUdp, or may be a member that can't be dialed. Any thread.</summary>
    bool MayRunWithoutUdpPort { get; }

    /// <summary>When it needs a turn although nothing has happened, or <see cref="Deadline.Never"/>.</summary>
    long NextTimeout { get; }

    /// <inheritdoc cref="ISender.Collect"/>
    void Collect(MonotonicNanos now);

    /// <summary>The route has decided, and datagrams are sent next. Waiting messages can be queued now.</summary>
    /// <returns>Whether more of them can be queued at once.</returns>
    bool OnTurn(RouteWork work, MonotonicNanos now);

    void OnEvent(in ConnectionEvent happened);

    /// <summary>
    /// A process that this node has blocked has answered a dial. Called for each answer, also without an event.
    /// </summary>
    void OnBlockedProcessAnswered();

    /// <summary>
    /// Gives a new process the messages that have never left, and takes them out of the list. See
    /// <see cref="OutboundConnection.TakesBack"/>.
    /// </summary>
    void SendAgain(List<(int Lane, byte[] Message)> unsent);

    /// <summary>The link is removed.</summary>
    /// <param name="refusal">Why the peer isn't dialed, now or with another link; null if it may be.</param>
    /// <param name="now">The current time.</param>
    void OnRemoved(string? refusal, MonotonicNanos now);
}
