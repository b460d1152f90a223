namespace ActorUdp.Remote.HandOff;

/// <summary>The singleton managers of this node, including those of shard coordinators. Thread-safe.</summary>
internal sealed class LocalSingletons
{
    private readonly Lock _lock = new();
    private readonly Dictionary<(IActorRef Parent, string Name), Manager> _managers = [];

    // The number of managers at which those that have stopped are removed.
    private int _sweepAt;

    public IEnumerable<Manager> Managers
    {
        get
        {
            lock (_lock)
                return _managers.Values.ToArray().Where(manager => manager.Actor is ActorRefWithCell);
        }
    }

    public IEnumerable<Manager> Running => Managers.Where(manager => manager.Singleton is not null);

    /// <summary>The running singletons of the application.</summary>
    public IEnumerable<Manager> Own => Running.Where(manager => MailboxFilter.Of(manager.Parent) is null);

    /// <summary>The manager of a singleton, or of one of its descendants; otherwise null.</summary>
    public IActorRef? ManagerOf(IActorRef? actor) => ActorInternals.AncestorsOf(actor).FirstOrDefault(IsManager);

    /// <summary>A manager is being created.</summary>
    public void Add(IInternalActorRef parent, string name, string? role)
    {
        lock (_lock)
        {
            if (_managers.Count >= _sweepAt)
            {
                foreach (var (key, _) in _managers.Where(entry => entry.Value.HasStopped))
                    _managers.Remove(key);
                _sweepAt = 2 * _managers.Count;
            }
            _managers[(parent, name)] = new(parent, name, role);
        }
    }

    private bool IsManager(IActorRef actor)
    {
        if (actor is not ActorRefWithCell { Parent: { } parent })
            return false;
        lock (_lock)
            return _managers.TryGetValue((parent, actor.Path.Name), out var manager) && manager.Actor.Equals(actor);
    }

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
