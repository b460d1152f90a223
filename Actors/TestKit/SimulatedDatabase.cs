using ActorUdp.TestKit.Persistence;

namespace ActorUdp.TestKit;

/// <summary>
/// The journal and snapshot store that all nodes of a network share. It keeps its data when nodes crash, and partitions don't
/// affect it. It refuses a second event with the same sequence number, and the writes of a node that has ended. Thread-safe.
/// </summary>
/// <seealso cref="SimulatedNetwork.CreateDatabase"/>
public sealed class SimulatedDatabase
{
    private readonly SimulatedNetwork _network;
    private volatile bool _isAvailable = true;
    private long _delayTicks = 10 * TimeSpan.TicksPerMillisecond;

    internal SimulatedDatabase(SimulatedNetwork network) => _network = network;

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

    /// <summary>The data of each plugin and persistence ID. Lock it for any access.</summary>
    internal Dictionary<(string Plugin, string Id), Table> Tables { get; } = [];

    /// <summary>Returns the stored events of a persistent actor, the oldest first, without deleted ones.</summary>
    /// <param name="persistenceId">The actor's <c>PersistenceId</c>.</param>
    /// <returns>The objects that the journal has got from the actor or its event adapter, without tags.</returns>
    public IReadOnlyList<object> Events(string persistenceId)
    {
        ArgumentNullException.ThrowIfNull(persistenceId);
        lock (Tables)
        {
            return
            [
                .. Tables.Where(table => table.Key.Id == persistenceId)
                    .SelectMany(table => table.Value.Events.Select(stored => stored.Payload.Original)),
            ];
        }
    }
}
