using System.Collections.Immutable;
using ActorUdp.Protocol;

namespace ActorUdp.Remote.HandOff;

/// <summary>The filters of one node, except those of shards, and their clock. Thread-safe.</summary>
internal sealed class Filters(LocalNode local)
{
    private ImmutableList<MailboxFilter> _all = [];

    public TimeProvider Time => local.Clock.Provider;

    public MonotonicNanos Now => local.Clock.Now;

    /// <summary>The filters of running actors, including those that have stepped aside.</summary>
    public IEnumerable<T> All<T>() => Volatile.Read(ref _all).OfType<T>();

    public void Add(MailboxFilter filter) => ImmutableInterlocked.Update(ref _all, all => all.Add(filter));

    public void OnEnded(MailboxFilter filter) => ImmutableInterlocked.Update(ref _all, all => all.Remove(filter));

    public void OnFault(MailboxFilter filter, Exception fault) => local.Checks.OnFault(HandOffInternals.Name, filter.Self.Path, fault);
}
