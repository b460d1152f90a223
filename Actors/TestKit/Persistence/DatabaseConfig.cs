using ActorUdp.Remote.Internals;
using static ActorUdp.TestKit.ConfigSections;

namespace ActorUdp.TestKit.Persistence;

/// <summary>Replaces the classes of a node's persistence plugins. Their IDs, event adapters and other settings stay.</summary>
internal static class DatabaseConfig
{
    /// <summary>Has the plugin's <c>call-timeout</c>, which Akka's circuit breaker would measure in real time.</summary>
    public const string CallTimeout = "simulated-call-timeout";

    /// <summary>
    /// Has the <c>serializer</c> of the plugin's own section. Plugins differ in whether they use Akka's default for it.
    /// </summary>
    public const string Serializer = "simulated-serializer";

    /// <summary>Is on if the real plugin only keeps its data in memory.</summary>
    public const string ReplacesMemory = "simulated-replaces-memory";

    private const string Journals = "akka.persistence.journal";
    private const string Snapshots = "akka.persistence.snapshot-store";

    /// <summary>The ID of a plugin that needs a real database. Null: there is none.</summary>
    public static string? ExternalPlugin(Config config) =>
        With(config, "class").FirstOrDefault(plugin => TestKitInternals.IsExternalPersistence(plugin.Value)).Path;

    public static Config Apply(Config config)
    {
        var whole = config.WithFallback(Akka.Persistence.Persistence.DefaultConfig());
        Dictionary<string, string> plugins = [];
        foreach (var (path, type) in With(config, "class").Where(plugin => !TestKitInternals.IsLocalPersistence(plugin.Value)))
        {
            if (Is("akka.persistence.query", "ReadJournal"))
                plugins[path] = $"class = \"{NameOf<NoQueries>()}\"";
            else if (Is(Snapshots, "SnapshotStore,"))
                Replace<SimulatedSnapshotStore>(path, Snapshots);
            else if (Is(Journals, "Journal,"))
                Replace<SimulatedJournal>(path, Journals);

            bool Is(string section, string kind) =>
                path.StartsWith($"{section}.", StringComparison.Ordinal) || type.Contains(kind, StringComparison.Ordinal);
        }
        if (whole.GetString($"{Journals}.plugin") is { Length: > 0 } journal)
            Replace<SimulatedJournal>(journal, Journals);
        if (whole.GetString($"{Snapshots}.plugin") is { Length: > 0 } store and not "akka.persistence.no-snapshot-store")
            Replace<SimulatedSnapshotStore>(store, Snapshots);
        return ConfigurationFactory.ParseString(string.Concat(plugins.Select(plugin => $"{plugin.Key} {{\n{plugin.Value}\n}}\n")))
            .WithFallback(config);

        void Replace<T>(string path, string kind)
        {
            const string Key = "circuit-breaker.call-timeout";
            var timeout = config.GetString($"{path}.{Key}") ?? config.GetString($"{kind}-plugin-fallback.{Key}")
                ?? Akka.Persistence.Persistence.DefaultConfig().GetString($"{kind}-plugin-fallback.{Key}");
            plugins[path] = $"""
                class = "{NameOf<T>()}"
                plugin-dispatcher = {Dispatchers.DefaultDispatcherId}
                {CallTimeout} = "{timeout}"
                {Key} = infinite
                {Serializer} = "{config.GetString($"{path}.serializer")}"
                {ReplacesMemory} = {(TestKitInternals.IsInMemory(whole.GetString($"{path}.class") ?? "") ? "on" : "off")}
                """;
        }
    }

    /// <summary>Only code that isn't rewritten gets here. Other code gets a <see cref="SimulatedReadJournal"/>.</summary>
    private sealed class NoQueries
    {
        public NoQueries() => throw new NotSupportedException(Rewritten.Rewriting.IsOn
            ? "The package for Akka's persistence queries is too old. In the test project, reference it with the version of Akka."
            : $"Queries of the simulated database need the virtual clock. {Rewritten.Rewriting.Advice}");
    }
}
