using ActorUdp.Specs.VirtualClock.Paths;

namespace ActorUdp.Specs.VirtualClock.Deployments;

internal enum Change { Leave, Join, Crash }

/// <summary>A change of the cluster, some seconds after the one before it.</summary>
internal sealed record OverlapEvent(double After, Change Change, string Node)
{
    public override string ToString() => FormattableString.Invariant($"+{After:0.0} s {Change} {Node}");
}

/// <summary>Jobs of two steps that wait when the first node begins to leave. Times are milliseconds.</summary>
/// <param name="Orders">For each entity.</param>
/// <param name="Await">The first step of a plain entity; 0: the entity is persistent, and stores the order.</param>
/// <param name="Child">The second step, which a child takes.</param>
/// <param name="Lead">The time from the orders to the leave.</param>
internal sealed record Backlog(int Orders, int Await, int Child, int Lead)
{
    /// <summary>Whether a persistent entity starts a child for each order, instead of giving all to one.</summary>
    public bool HasManyChildren { get; init; }

    /// <summary>Whether the orders wait in a field of a persistent entity, instead of its stash.</summary>
    public bool WaitsInField { get; init; }
}

/// <summary>An application, and changes of its cluster that may overlap. Times are seconds.</summary>
/// <param name="Workers">The oldest first. The lowest name is the leader.</param>
/// <param name="Events">The changes.</param>
internal sealed record Overlap(string[] Workers, OverlapEvent[] Events)
{
    /// <summary>How long the singleton needs after its stop message.</summary>
    public double SingletonStop { get; init; }

    /// <summary>The duration of the application's own task at the beginning of a shutdown.</summary>
    public double OwnTask { get; init; }

    /// <summary>The milliseconds of a write.</summary>
    public int Write { get; init; } = 10;

    public Backlog? Backlog { get; init; }

    public bool RemembersEntities { get; init; }

    /// <summary>The members with Akka alone.</summary>
    public string[] WithDotNetty { get; init; } = [];

    public static Overlap Draw(int seed)
    {
        var random = Draws.For(seed, nameof(Overlap));
        string[] workers = [.. "abcde".Take(random.Next(4, 6)).Select(letter => $"{letter}")];
        random.Shuffle(workers);
        var overlap = new Overlap(workers, [.. DrawEvents(random, workers)])
        {
            SingletonStop = random.Next(2) * 5 * random.NextDouble(),
            OwnTask = random.Next(4) == 0 ? 8 * random.NextDouble() : 0,
            Write = random.Next(2, 41),
            Backlog = random.Next(2) == 0 ? DrawBacklog(random) : null,
            RemembersEntities = random.Next(4) == 0,
            WithDotNetty = random.Next(5) == 0 ? random.GetItems(workers, 2) : [],
        };
        if (overlap.Backlog is not { } backlog)
            return overlap;
        backlog = backlog with { HasManyChildren = random.Next(3) == 0, WaitsInField = random.Next(4) == 0 };
        return overlap with { Backlog = backlog };
    }

    public override string ToString()
    {
        var application = FormattableString.Invariant($"stop {SingletonStop:0.0} s, task {OwnTask:0.0} s, write {Write} ms");
        return $"{string.Concat(Workers)}: {string.Join(", ", Events.AsEnumerable())}; {application}, {Backlog}, "
            + $"remembers {RemembersEntities}, DotNetty [{string.Concat(WithDotNetty)}]";
    }

    private static Backlog DrawBacklog(Random random) =>
        new(random.Next(2, 21), Await: random.Next(3) == 0 ? random.Next(5, 80) : 0, random.Next(5, 300), random.Next(20, 400));

    private static IEnumerable<OverlapEvent> DrawEvents(Random random, string[] workers)
    {
        Change[] changes =
        [
            .. Enumerable.Repeat(Change.Leave, random.Next(1, 4)),
            .. Enumerable.Repeat(Change.Join, random.Next(3)),
            .. Enumerable.Repeat(Change.Crash, random.Next(4) == 0 ? 1 : 0),
        ];
        random.Shuffle(changes);
        List<string> left = [.. workers];
        foreach (var (index, change) in changes.Index())
        {
            var after = random.NextDouble() * (random.Next(4) == 0 ? 30 : 2);

            // A new node may become the leader.
            if (change == Change.Join)
            {
                yield return new(after, change, $"{random.GetItems(['a', 'n'], 1)[0]}{index}");
            }
            else if (left.Count > 1)
            {
                var node = random.GetItems([left[0], left[1], left.Min()!, left[random.Next(left.Count)]], 1)[0];
                left.Remove(node);
                yield return new(after, change, node);
            }
        }
    }
}
