using System.Collections.Concurrent;
using ActorUdp.Remote.Internals;

namespace ActorUdp.TestKit.Persistence;

/// <summary>
/// Knows what the nodes of a network without a database have stored in memory. So it can tell when an actor recovers without its
/// events. Thread-safe.
/// </summary>
internal sealed class MemoryJournals(SimulatedNetwork network)
{
    /// <summary>Is on if the application has chosen the plugin, and hasn't only got Akka's default.</summary>
    public const string IsChosen = "simulated-is-chosen";

    private const string Default = "akka.persistence.journal.inmem";

    // As text, because a test needn't have Akka.Persistence.
    private const string Watched = $"ActorUdp.TestKit.Persistence.{nameof(WatchedMemoryJournal)}, ActorUdp.TestKit";

    private readonly ConcurrentDictionary<(string Plugin, string Id), ConcurrentDictionary<ActorSystem, Write>> _writes = [];

    /// <summary>Replaces the class of each in-memory journal by <see cref="WatchedMemoryJournal"/>.</summary>
    public static Config Apply(Config config)
    {
        var plugins = ConfigSections.With(config, "class").Where(plugin => TestKitInternals.IsMemoryJournal(plugin.Value));
        List<string> paths = [.. plugins.Select(plugin => plugin.Path)];

        // Akka.Persistence only adds its own defaults later.
        if (!config.HasPath($"{Default}.class"))
            paths.Add(Default);
        return ConfigurationFactory.ParseString(string.Join('\n', paths.Select(SectionOf))).WithFallback(config);

        string SectionOf(string path)
        {
            var isChosen = path != Default || config.HasPath("akka.persistence.journal.plugin");
            return $"{path} {{ class = \"{Watched}\", {IsChosen} = {(isChosen ? "on" : "off")} }}";
        }
    }

    public void OnWrite(string plugin, string id, ActorSystem system, IActorRef writer, long sequenceNr) =>
        _writes.GetOrAdd((plugin, id), _ => [])[system] = new(writer, sequenceNr);

    /// <summary>
    /// Returns a sentence if an actor's predecessor has stored more events than it finds. Null: nothing is lost.
    /// </summary>
    /// <param name="plugin">The ID of the journal.</param>
    /// <param name="id">The persistence ID.</param>
    /// <param name="system">The system in which the actor recovers.</param>
    /// <param name="found">The highest sequence number in its journal or its snapshot.</param>
    public string? FindLoss(string plugin, string id, ActorSystem system, long found)
    {
        if (!_writes.TryGetValue((plugin, id), out var writes))
            return null;
        if (network.Nodes.FirstOrDefault(one => one.System == system) is not { } node)
            return null;
        var isLost = writes.Any(write => write.Value.SequenceNr > found && IsOfPredecessor(write.Key, write.Value.Writer));
        if (!isLost)
            return null;
        return $"'{id}' has lost its events, because {plugin} has only kept them in the memory of another process. "
            + "Call network.CreateDatabase() before you create the first node.";

        bool IsOfPredecessor(ActorSystem other, IActorRef writer)
        {
            if (other == system || other.Name != system.Name)
                return false;

            // Without a cluster, an actor can't move to another node.
            if (!node.HasCluster && TransportName(other) != TransportName(system))
                return false;
            var isRunning = network.Nodes.Any(one => one.System == other && one.IsAlive);
            return !isRunning || TestKitInternals.HasStopped(writer);
        }

        static string? TransportName(ActorSystem of) =>
            of.Settings.Config.GetString("akka.remote.actor-udp.hostname") ?? of.Settings.Config.GetString("actor-udp.hostname");
    }

    private sealed record Write(IActorRef Writer, long SequenceNr);
}
