namespace ActorUdp.Remote.Internals;

/// <summary>Finds where a shard coordinator keeps its state. By name, because the application may lack the packages.</summary>
internal static class CoordinatorInternals
{
    private const string Settings = "Akka.Cluster.Sharding.ClusterShardingSettings";
    private const string Mode = "StateStoreMode";
    private const string Journal = "JournalPluginId";
    private const string MemoryJournal = "Akka.Persistence.Journal.MemoryJournal";
    private const string DefaultJournal = "akka.persistence.journal.inmem";

    public static AkkaFeature Feature() => new(
        "The check of the shard coordinator's journal",
        AkkaEntry.Member(Settings, Mode, AkkaEntry.Sharding),
        AkkaEntry.Member(Settings, Journal, AkkaEntry.Sharding),
        AkkaEntry.Type(MemoryJournal, AkkaEntry.Persistence),

        // InMemoryCoordinatorSpec checks it.
        AkkaEntry.Later("the settings and the entities' Props in the arguments of a region", AkkaEntry.Sharding));

    /// <summary>The ID of the in-memory journal of a region's coordinator. Null for other stores, and for a proxy.</summary>
    public static string? MemoryJournalOf(Props region, Config config)
    {
        var settings = Array.Find(region.Arguments, argument => argument?.GetType().FullName == Settings);
        if (settings is null || !region.Arguments.OfType<Func<string, Props>>().Any() || Read(settings, Mode) != "Persistence")
            return null;

        // Akka.Persistence adds its defaults only when it starts, on the coordinator's node.
        if (Read(settings, Journal) is not [_, ..] id)
            id = config.GetString("akka.persistence.journal.plugin", DefaultJournal);
        var type = string.IsNullOrEmpty(id) ? null : config.GetString($"{id}.class");
        return (type is null ? id == DefaultJournal : IsInMemory(type)) ? id : null;
    }

    private static bool IsInMemory(string journal)
    {
        try
        {
            return Type.GetType(journal)?.IsAssignableTo(AkkaEntry.FindType(MemoryJournal, AkkaEntry.Persistence)) == true;
        }
        catch (Exception e) when (e is IOException or ArgumentException or TypeLoadException or BadImageFormatException)
        {
            // Akka reports it when the journal starts.
            return false;
        }
    }

    private static string Read(object settings, string name) =>
        $"{settings.GetType().GetField(name)?.GetValue(settings) ?? settings.GetType().GetProperty(name)?.GetValue(settings)}";
}
