namespace ActorUdp.Remote.Messages;

/// <summary>
/// When a process that this node has connected to has started, and so which answers aren't for it. Thread-safe.
/// </summary>
/// <param name="uid">The process.</param>
/// <param name="startedAfter">A time at which it didn't run at its address yet.</param>
/// <param name="answeredAt">When it has first answered there.</param>
internal sealed class Lifetime(ulong uid, long startedAfter, long answeredAt)
{
    private long _newestQuestion = long.MinValue;

    public long StartedAfter => startedAfter;

    public long AnsweredAt => answeredAt;

    /// <summary>
    /// When the TCP port was closed, and a new check of it. If it is still closed, the process has only UDP, and may be older.
    /// </summary>
    public (long ClosedAt, Lazy<Task<PortCheck>> Check)? Tcp { get; init; }

    /// <summary>Stands for the askers of all answers that were sent to this process, in case that it had already ended.</summary>
    public Asker LatestAsker => new(0, Volatile.Read(ref _newestQuestion));

    /// <summary>Whether the process may get an answer. Null: it must wait for the check of the port.</summary>
    /// <param name="asker">Who has asked.</param>
    /// <param name="toldAt">When the answer began to wait, if it did.</param>
    public bool? Admits(Asker asker, long toldAt = long.MaxValue)
    {
        if (asker.Uid == uid)
            return true;
        var askedBy = Math.Min(asker.StartedBy, toldAt);
        if (askedBy < (asker.Uid == 0 ? startedAfter : answeredAt))
            return false;
        if (Tcp is var (closedAt, check) && askedBy < closedAt)
        {
            if (!check.Value.IsCompleted)
                return null;
            if (!check.Value.IsCompletedSuccessfully || !check.Value.Result.IsClosed)
                return false;
        }
        Volatile.Write(ref _newestQuestion, Math.Max(_newestQuestion, asker.StartedBy));
        return true;
    }
}

/// <summary>The last process that has answered at an address.</summary>
/// <param name="Uid">The process.</param>
/// <param name="StartedAfter">A time at which it didn't run there yet.</param>
/// <param name="HeardAt">A time at which it still ran there, so that no later process did.</param>
internal sealed record LastProcess(ulong Uid, long StartedAfter, long HeardAt);

/// <summary>
/// The last times at which no process ran at a peer's address. Whoever has asked before has ended. Only the sender's turn sets
/// them.
/// </summary>
internal sealed class NoProcessTimes
{
    /// <summary>When no path led to a process.</summary>
    public long OnAllPaths { get; set => field = Math.Max(field, value); } = PeerSnapshot.Never;

    /// <summary>When the last dial began that all ports have refused.</summary>
    public long Refused { get; set => field = Math.Max(field, value); } = PeerSnapshot.Never;

    /// <summary>When Akka's remoting didn't try to connect, because its last connection had failed.</summary>
    public long Gated { get; set; } = PeerSnapshot.Never;

    /// <summary>When the TCP port was closed. That says nothing about a node that has only UDP.</summary>
    public long OnTcp { get; set => field = Math.Max(field, value); } = PeerSnapshot.Never;

    /// <summary>
    /// Whether a node without ActorUdp may get an answer. Its process is unknown, and may only have been cut off. So an earlier
    /// question only loses its answer in the time for which Akka would have gated the address.
    /// </summary>
    public bool AdmitsOverAkkaRemote(Asker asker, long toldAt, long gate) =>
        asker.Uid == 0 && toldAt > Math.Max(Gated, OnTcp) && asker.StartedBy >= OnAllPaths
        && (asker.StartedBy >= OnTcp || toldAt - OnTcp > gate);
}
