using ActorUdp.TestKit.Network;
using ActorUdp.TestKit.Persistence;

namespace ActorUdp.TestKit;

/// <summary>
/// The journal and snapshot store that all nodes of a network share. It keeps its data when nodes crash, and partitions don't
/// affect it. It refuses a second event with the same sequence number, and the writes of a node that has ended. Thread-safe.
/// </summary>
/// <seealso cref="SimulatedNetwork.CreateDatabase"/>
/// <example>
/// <code>
/// var database = network.CreateDatabase();
/// network.CreateNode("a", hocon, Start);
/// database.IsAvailable = false;
/// await network.Advance(TimeSpan.FromSeconds(30));
/// database.IsAvailable = true;
/// </code>
/// </example>
public sealed class SimulatedDatabase
{
    private readonly SimulatedNetwork _network;
    private readonly Random _random;
    private volatile bool _isAvailable = true;
    private long _delayTicks = 10 * TimeSpan.TicksPerMillisecond;

    internal SimulatedDatabase(SimulatedNetwork network)
    {
        _network = network;
        _random = Chance.Of(network.Seed, "database");
    }

    /// <summary>
    /// How long each call takes on the network's clock. The default is 10 ms. A write is stored after half of that time.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is negative.</exception>
    public TimeSpan Delay
    {
        get => new(Volatile.Read(ref _delayTicks));
        set
        {
            ArgumentOutOfRangeException.ThrowIfLessThan(value, TimeSpan.Zero);
            Volatile.Write(ref _delayTicks, value.Ticks);
        }
    }

    /// <summary>While this is false, all calls of the nodes fail with an <see cref="IOException"/>.</summary>
    public bool IsAvailable
    {
        get => _isAvailable;
        set
        {
            if (Interlocked.Exchange(ref _isAvailable, value) != value)
                _network.Story.Add(value ? "the database works again" : "the database fails");
        }
    }

    /// <summary>The share of writes that fail with an <see cref="IOException"/>, and aren't stored. The default is 0.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The value isn't between 0 and 1.</exception>
    public double FailuresBeforeCommit { get; set => field = Share(value); }

    /// <summary>The share of writes that are stored, and then fail with an <see cref="IOException"/>. The default is 0.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The value isn't between 0 and 1.</exception>
    public double FailuresAfterCommit { get; set => field = Share(value); }

    /// <summary>The data of each plugin and persistence ID. Lock it for any access.</summary>
    internal Dictionary<(string Plugin, string Id), Table> Tables { get; } = [];

    /// <summary>The offset of the newest event. The lock of <see cref="Tables"/> guards it.</summary>
    internal long LastOffset { get; set; }

    /// <summary>Returns the stored events of a persistent actor, the oldest first, without deleted ones.</summary>
    /// <param name="persistenceId">The actor's <c>PersistenceId</c>.</param>
    /// <returns>
    /// What the journal has got from the actor or its event adapter, without tags. The objects are deserialized, so they lack
    /// what their serializer loses.
    /// </returns>
    public IReadOnlyList<object> Events(string persistenceId)
    {
        ArgumentNullException.ThrowIfNull(persistenceId);
        lock (Tables)
        {
            return
            [
                .. Tables.Where(table => table.Key.Id == persistenceId)
                    .SelectMany(table => table.Value.Events.Select(stored => stored.Payload.Read(stored.Payload.Writer))),
            ];
        }
    }

    /// <summary>Decides whether a write fails now. Hold the lock of <see cref="Tables"/>.</summary>
    internal bool DrawFailure(string persistenceId, bool afterCommit)
    {
        var share = afterCommit ? FailuresAfterCommit : FailuresBeforeCommit;
        if (share == 0 || _random.NextDouble() >= share)
            return false;
        var text = $"a write of '{persistenceId}' fails {(afterCommit ? "after" : "before")} its commit";
        _network.Story.Add(text, "failed writes", subject: text);
        return true;
    }

    private static double Share(double value) => value is >= 0 and <= 1
        ? value
        : throw new ArgumentOutOfRangeException(nameof(value), value, "The share must be between 0 and 1.");
}
