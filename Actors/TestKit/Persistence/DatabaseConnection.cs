using Akka.Actor.Setup;

namespace ActorUdp.TestKit.Persistence;

/// <summary>Tells the plugins of an actor system which network has their database and their leases.</summary>
internal sealed class DatabaseSetup(SimulatedNetwork network) : Setup
{
    public SimulatedNetwork Network => network;
}

/// <summary>Carries the calls of one plugin to the database, with its delay and failures. Thread-safe.</summary>
internal sealed class DatabaseConnection(ActorSystem system, string plugin, Config config)
{
    private readonly SimulatedNetwork _network = system.Settings.Setup.Get<DatabaseSetup>().Value.Network;
    private readonly TimeProvider _clock = Time.VirtualTime.Of(system.Settings.Config).Clock;
    private readonly TimeSpan _timeout = config.GetTimeSpan(DatabaseConfig.CallTimeout);
    private readonly string? _serializer = config.GetString(DatabaseConfig.Serializer) is { Length: > 0 } name ? name : null;
    private readonly bool _replacesMemory = config.GetBoolean(DatabaseConfig.ReplacesMemory);

    public ExtendedActorSystem System { get; } = (ExtendedActorSystem)system;

    private SimulatedDatabase Database => _network.Database!;

    public Payload Serialize(object value) => Payload.Of(value, System, _serializer);

    /// <summary>Call it in the command that stores an event.</summary>
    public long NextOffset() => ++Database.LastOffset;

    /// <summary>Like <see cref="Call"/>, for a command that changes data. It may fail before or after its commit.</summary>
    public Task<T> Write<T>(string id, Func<Table, T> command)
    {
        if (_replacesMemory)
        {
            _network.Noted.Add($"The application stores data with {plugin}, which loses it when a node ends. "
                + "The simulated database keeps it, so this test can't show that loss. Configure a plugin with a database.");
        }
        return Call(id, table =>
        {
            if (Database.DrawFailure(id, afterCommit: false))
                throw new IOException("The connection to the simulated database broke before the commit.");
            var result = command(table);
            return Database.DrawFailure(id, afterCommit: true)
                ? throw new IOException("The connection to the simulated database broke after the commit.")
                : result;
        });
    }

    /// <summary>Runs a command when it reaches the database. As with a real one, that may be after the call's timeout.</summary>
    public Task<T> Call<T>(string id, Func<Table, T> command) => Send(() => Use(id, command));

    /// <summary>Like <see cref="Call"/>, for a command that reads the tables of all persistence IDs.</summary>
    public Task<T> Query<T>(Func<IEnumerable<(string Id, Table Table)>, T> command) => Send(() =>
    {
        lock (Database.Tables)
        {
            return command(
                Database.Tables.Where(table => table.Key.Plugin == plugin).Select(table => (table.Key.Id, table.Value)));
        }
    });

    /// <summary>Runs a command at once, as a part of another call.</summary>
    public T Use<T>(string id, Func<Table, T> command)
    {
        lock (Database.Tables)
        {
            if (!Database.Tables.TryGetValue((plugin, id), out var table))
                Database.Tables[(plugin, id)] = table = new();
            return command(table);
        }
    }

    private Task<T> Send<T>(Func<T> command)
    {
        var answer = new TaskCompletionSource<T>();
        var delay = Database.Delay;
        if (_timeout > TimeSpan.Zero && delay > _timeout)
            After(_timeout, () => answer.TrySetException(new TimeoutException($"The database didn't answer within {_timeout}.")));
        After(delay / 2, () =>
        {
            var result = Execute(command);
            After(delay / 2, () => answer.TrySetFromTask(result));
        });
        return answer.Task;
    }

    private Task<T> Execute<T>(Func<T> command)
    {
        try
        {
            if (!_network.Nodes.Any(node => node.System == System && node.IsAlive))
                throw new IOException("The simulated database refuses the calls of a node that has ended.");
            return Database.IsAvailable
                ? Task.FromResult(command())
                : throw new IOException("The simulated database is not available.");
        }
        catch (Exception e)
        {
            return Task.FromException<T>(e);
        }
    }

    private void After(TimeSpan delay, Action action) => _clock.CreateTimer(_ => action(), null, delay, Timeout.InfiniteTimeSpan);
}
