using Akka.Actor.Setup;

namespace ActorUdp.TestKit.Persistence;

/// <summary>Tells the plugins of an actor system which network has their database.</summary>
internal sealed class DatabaseSetup(SimulatedNetwork network) : Setup
{
    public SimulatedNetwork Network => network;
}

/// <summary>Carries the calls of one plugin to the database, with its delay and failures. Thread-safe.</summary>
internal sealed class DatabaseConnection(IActorContext plugin, Config config)
{
    private readonly SimulatedNetwork _network = plugin.System.Settings.Setup.Get<DatabaseSetup>().Value.Network;
    private readonly TimeProvider _clock = Time.VirtualTime.Of(plugin.System.Settings.Config).Clock;
    private readonly TimeSpan _timeout = config.GetTimeSpan(DatabaseConfig.CallTimeout);
    private readonly string _plugin = plugin.Self.Path.Name;

    public ExtendedActorSystem System { get; } = (ExtendedActorSystem)plugin.System;

    private SimulatedDatabase Database => _network.Database!;

    /// <summary>Runs a command when it reaches the database. As with a real one, that may be after the call's timeout.</summary>
    public Task<T> Call<T>(string id, Func<Table, T> command)
    {
        var (answer, delay) = (new TaskCompletionSource<T>(), Database.Delay);
        if (_timeout > TimeSpan.Zero && delay > _timeout)
            After(_timeout, () => answer.TrySetException(new TimeoutException($"The database didn't answer within {_timeout}.")));
        After(delay / 2, () =>
        {
            var result = Execute(id, command);
            After(delay / 2, () => answer.TrySetFromTask(result));
        });
        return answer.Task;
    }

    /// <summary>Runs a command at once, as a part of another call.</summary>
    public T Use<T>(string id, Func<Table, T> command)
    {
        lock (Database.Tables)
        {
            if (!Database.Tables.TryGetValue((_plugin, id), out var table))
                Database.Tables[(_plugin, id)] = table = new();
            return command(table);
        }
    }

    private Task<T> Execute<T>(string id, Func<Table, T> command)
    {
        try
        {
            if (!_network.Nodes.Any(node => node.System == System && node.IsRunning))
                throw new IOException("The simulated database refuses the calls of a node that has ended.");
            return Database.IsAvailable
                ? Task.FromResult(Use(id, command))
                : throw new IOException("The simulated database is not available.");
        }
        catch (Exception e)
        {
            return Task.FromException<T>(e);
        }
    }

    private void After(TimeSpan delay, Action action) => _clock.CreateTimer(_ => action(), null, delay, Timeout.InfiniteTimeSpan);
}
