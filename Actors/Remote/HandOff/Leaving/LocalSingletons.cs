using System.Collections.Immutable;

namespace ActorUdp.Remote.HandOff;

/// <summary>The singleton managers of this node, including those of shard coordinators. Thread-safe.</summary>
internal sealed class LocalSingletons
{
    private ImmutableList<Manager> _managers = [];

    public IEnumerable<Manager> Managers => Volatile.Read(ref _managers).Where(manager => manager.Actor is ActorRefWithCell);

    public IEnumerable<Manager> Running => Managers.Where(manager => manager.Singleton is not null);

    /// <summary>The running singletons of the application.</summary>
    public IEnumerable<Manager> Own => Running.Where(manager => MailboxFilter.Of(manager.Parent) is null);

    /// <summary>The manager of a singleton, or of one of its descendants; otherwise null.</summary>
    public IActorRef? ManagerOf(IActorRef? actor) =>
        ActorInternals.AncestorsOf(actor).FirstOrDefault(ancestor => Managers.Any(manager => manager.Actor.Equals(ancestor)));

    /// <summary>A manager is being created.</summary>
    public void Add(IInternalActorRef parent, string name, string? role) => ImmutableInterlocked.Update(
        ref _managers, all => all.RemoveAll(old => old.HasStopped || (old.Name == name && old.Parent.Equals(parent)))
            .Add(new(parent, name, role)));

    public sealed record Manager(IInternalActorRef Parent, string Name, string? Role)
    {
        public IActorRef Actor => Parent.GetChild([Name]);

        /// <summary>Null if it doesn't run here.</summary>
        public IActorRef? Singleton => ActorInternals.ChildrenOf(Actor).FirstOrDefault(HandOffInternals.IsSingleton);

        // Its name is reserved while it is being created.
        public bool HasStopped =>
            Parent is ActorRefWithCell { Underlying: var cell } && !cell.TryGetChildStatsByName(Name, out _);
    }
}
