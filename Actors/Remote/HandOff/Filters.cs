using ActorUdp.Protocol;

namespace ActorUdp.Remote.HandOff;

/// <summary>The filters of one node, except those of shards, and their clock. Thread-safe.</summary>
internal sealed class Filters(LocalNode local)
{
    private readonly Lock _lock = new();
    private readonly HashSet<MailboxFilter> _all = [];

    // A copy of that set; null after a change.
    private MailboxFilter[]? _copy;

    public TimeProvider Time => local.Clock.Provider;

    public MonotonicNanos Now => local.Clock.Now;

    /// <summary>The filters of running actors, including those that are bypassed.</summary>
    public IEnumerable<T> All<T>()
    {
        lock (_lock)
            return (_copy ??= [.. _all]).OfType<T>();
    }

    public void Add(MailboxFilter filter)
    {
        lock (_lock)
        {
            _all.Add(filter);
            _copy = null;
        }
    }

    public void OnEnded(MailboxFilter filter)
    {
        lock (_lock)
        {
            if (_all.Remove(filter))
                _copy = null;
        }
    }

    public void OnFault(MailboxFilter filter, Exception fault) =>
        local.Checks.OnFault(HandOffInternals.Name, filter.Self.Path, fault);
}
