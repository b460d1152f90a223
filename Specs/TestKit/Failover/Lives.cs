namespace ActorUdp.Specs.TestKit.Failover;

/// <summary>Notes where actors exist, and finds those that exist twice. Thread-safe.</summary>
internal sealed class Lives(SimulatedNetwork network)
{
    private readonly Lock _lock = new();
    private readonly List<(string Id, SimulatedNode Node)> _living = [];
    private readonly HashSet<SimulatedNode> _paused = [];
    private readonly List<Duplicate> _duplicates = [];
    private TimeSpan _overlap;
    private TimeSpan? _twiceSince;

    /// <summary>
    /// Each start of an actor that still existed in another process, however briefly, and also if that was paused.
    /// </summary>
    public Duplicate[] Duplicates => Change(_duplicates.ToArray);

    /// <summary>For how long any actor has existed in two processes that weren't paused.</summary>
    public TimeSpan Overlap => Change(() => _overlap);

    public string[] On(SimulatedNode node) =>
        Change(() => _living.Where(actor => actor.Node == node).Select(actor => actor.Id).ToArray());

    public bool IsPaused(SimulatedNode node) => Change(() => _paused.Contains(node));

    public void OnPaused(SimulatedNode node, bool isPaused) => Change(() => isPaused ? _paused.Add(node) : _paused.Remove(node));

    public void OnStarted(string id, SimulatedNode node) => Change(() =>
    {
        _duplicates.AddRange(_living.Where(actor => actor.Id == id && actor.Node.IsRunning && node.IsRunning)
            .Select(actor => new Duplicate(id, actor.Node, node, network.Elapsed, IsHeld(actor.Node))));
        _living.Add((id, node));
        return true;
    });

    public void OnStopped(string id, SimulatedNode node) => Change(() => _living.Remove((id, node)));

    private bool IsHeld(SimulatedNode node) => _paused.Contains(node) || LongJob.Of(node).IsRunning;

    private T Change<T>(Func<T> change)
    {
        lock (_lock)
        {
            var now = network.Elapsed;
            _overlap += now - (_twiceSince ?? now);
            var result = change();
            var isTwice = _living.Where(actor => actor.Node.IsRunning && !_paused.Contains(actor.Node))
                .CountBy(actor => actor.Id).Any(count => count.Value > 1);
            _twiceSince = isTwice ? now : null;
            return result;
        }
    }
}

/// <summary>An actor has started on a node while it still existed on an earlier one.</summary>
/// <remarks><c>WasHeld</c>: a pause or a long job kept the earlier one from stopping at that moment.</remarks>
internal sealed record Duplicate(string Id, SimulatedNode Earlier, SimulatedNode Later, TimeSpan At, bool WasHeld)
{
    public override string ToString() => $"{Id} on {Earlier.Name} and {Later.Name} at {At.TotalSeconds:0.0} s";
}
