using System.Collections.Concurrent;
using System.Diagnostics;
using ActorUdp.Workbench.Replicas;

namespace ActorUdp.Workbench.Bench.Subjects;

/// <summary>
/// The numbered messages that a receiver had got at a time of <see cref="Stopwatch"/>. The wrong ones are included.
/// </summary>
internal sealed record Arrived(long At, long Messages, long OfThirdHost, long Doubled, long Disordered, long Damaged);

/// <summary>A receiving end that can also check the messages of a <see cref="RaftLoad"/>.</summary>
internal abstract class CheckingEnd(BenchOptions options) : IReceivingEnd
{
    private readonly ConcurrentQueue<RaftInbox> _inboxes = [];

    public abstract string Address { get; }

    public virtual long? WireBytes => null;

    public ArrivalTally Arrivals { get; } = new();

    protected BenchOptions Options => options;

    public Arrived Arrived() => new(
        Stopwatch.GetTimestamp(), Arrivals.Messages, _inboxes.Sum(inbox => inbox.OfThirdHost),
        _inboxes.Sum(inbox => inbox.Doubled), _inboxes.Sum(inbox => inbox.Disordered), _inboxes.Sum(inbox => inbox.Damaged));

    public string? CheckPath() => Arrived() is not { Doubled: 0, Disordered: 0, Damaged: 0 } and var wrong
        ? $"{wrong.Doubled} messages were doubled, {wrong.Disordered} out of order, and {wrong.Damaged} damaged"
        : null;

    public abstract ValueTask DisposeAsync();

    /// <summary>Creates the inbox of a connection.</summary>
    protected RaftInbox NewInbox()
    {
        var inbox = new RaftInbox(options, Arrivals);
        _inboxes.Enqueue(inbox);
        return inbox;
    }
}
