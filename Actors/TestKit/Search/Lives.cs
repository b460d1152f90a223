using ActorUdp.Remote.Internals;

namespace ActorUdp.TestKit.Search;

/// <summary>Notes where sharded entities and singletons exist, and finds those that exist twice. Thread-safe.</summary>
internal sealed class Lives(SimulatedNetwork network)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<ActorPath, List<(ActorCell Actor, SimulatedNode Node)>> _living = [];
    private readonly List<Duplicate> _duplicates = [];

    /// <summary>An actor has started or stopped, or a node's pause has begun or ended.</summary>
    public event Action? Changed;

    /// <summary>Each start of an actor that still existed in another process, however briefly.</summary>
    public Duplicate[] Duplicates
    {
        get
        {
            lock (_lock)
                return [.. _duplicates];
        }
    }

    /// <summary>How many of the <see cref="Duplicates"/> could have been prevented. Those of a paused node couldn't.</summary>
    public int RanTwice => Duplicates.Count(twice => !twice.IsDueToPause);

    /// <summary>The actors that haven't stopped, also those of crashed hosts.</summary>
    public (ActorPath Path, SimulatedNode Node)[] Living
    {
        get
        {
            lock (_lock)
                return [.. _living.SelectMany(actors => actors.Value, (actors, life) => (actors.Key, life.Node))];
        }
    }

    /// <summary>Call while no actor of the node runs.</summary>
    public void Watch(SimulatedNode node) =>
        ((ExtendedActorSystem)node.System).ActorPipelineResolver.Register(new Observer(this, node));

    public void OnPauseChanged() => Changed?.Invoke();

    private void OnLife(ActorCell actor, SimulatedNode node, bool starts)
    {
        if (!TestKitInternals.IsEntityOrSingleton(actor))
            return;
        var path = actor.Self.Path;
        lock (_lock)
        {
            if (!_living.TryGetValue(path, out var lives))
                _living[path] = lives = [];

            // Akka doesn't report the end of an actor whose PreStart or PostStop has failed.
            lives.RemoveAll(life => life.Node == node || life.Actor.IsTerminated);
            if (starts)
            {
                foreach (var (_, earlier) in lives.Where(life => life.Node.IsAlive && node.IsAlive))
                {
                    var isDueToPause = earlier.IsPaused || earlier.HasOverslept || node.HasOverslept;
                    Report(new(path, earlier, node, network.Elapsed, isDueToPause));
                }
                lives.Add((actor, node));
            }
            if (lives is [])
                _living.Remove(path);
        }
        Changed?.Invoke();
    }

    private void Report(Duplicate twice)
    {
        _duplicates.Add(twice);
        network.Story.Add(
            $"{twice.Path.ToStringWithoutAddress()} starts on {twice.Later.Name}, but still exists on {twice.Earlier.Name}"
            + (twice.IsDueToPause ? " because of a pause" : ""),
            twice.IsDueToPause ? "duplicates because of a pause" : "duplicates");
    }

    private sealed class Observer(Lives lives, SimulatedNode node) : ActorProducerPluginBase
    {
        public override void AfterIncarnated(ActorBase actor, IActorContext context) =>
            lives.OnLife((ActorCell)context, node, starts: true);

        public override void BeforeIncarnated(ActorBase actor, IActorContext context) =>
            lives.OnLife((ActorCell)context, node, starts: false);
    }
}

/// <summary>An actor has started on a node while it still existed on an earlier one.</summary>
/// <remarks><c>IsDueToPause</c>: one of the nodes was paused when the cluster gave it up.</remarks>
internal sealed record Duplicate(ActorPath Path, SimulatedNode Earlier, SimulatedNode Later, TimeSpan At, bool IsDueToPause)
{
    public override string ToString() => FormattableString.Invariant(
        $"{Path.ToStringWithoutAddress()} ran twice, on {Earlier.Name} and {Later.Name}, at {At.TotalSeconds:0.000} s");
}
