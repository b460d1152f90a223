using System.Runtime.CompilerServices;
using ActorUdp.Remote.Internals;
using ActorUdp.TestKit.Persistence;
using Akka.Persistence.Query;

namespace ActorUdp.TestKit.Rewritten;

/// <summary>On a network with a database, each read journal is a <see cref="SimulatedReadJournal"/>.</summary>
[Replaces(typeof(PersistenceQuery))]
internal static class QueryCalls
{
    public static T ReadJournalFor<T>(PersistenceQuery query, string plugin)
        where T : IReadJournal => (T?)Simulate(query, typeof(T), plugin) ?? query.ReadJournalFor<T>(plugin);

    public static IReadJournal ReadJournalFor(PersistenceQuery query, Type type, string plugin) =>
        Simulate(query, type, plugin) ?? query.ReadJournalFor(type, plugin);

    private static IReadJournal? Simulate(PersistenceQuery query, Type type, string plugin)
    {
        var system = TestKitInternals.SystemOfQuery(query);
        if (system.Settings.Setup.Get<DatabaseSetup>() is not { HasValue: true, Value.Network.Database: not null })
            return null;
        var journal = new SimulatedReadJournal(system, plugin);
        return type.IsInstanceOfType(journal) ? journal : (IReadJournal)StandIns.Create(type, journal);
    }
}

/// <summary>
/// Applications ask for a read journal by its class, whose constructor would connect to a database. So they get an empty object
/// of that class, and its rewritten methods call the simulated journal. Thread-safe.
/// </summary>
internal static class StandIns
{
    private static readonly ConditionalWeakTable<object, object> _journals = [];

    public static object Create(Type type, object journal)
    {
        var standIn = type.IsAbstract ? throw NotSimulated(type.Name) : RuntimeHelpers.GetUninitializedObject(type);
        _journals.Add(standIn, journal);
        return standIn;
    }

    /// <summary>Each of Akka's queries begins with this call. Null: the read journal is a real one.</summary>
    public static object? JournalOf(object standIn) => _journals.TryGetValue(standIn, out var journal) ? journal : null;

    /// <summary>Each other public method begins with this call.</summary>
    public static void Refuse(object standIn, string method)
    {
        if (JournalOf(standIn) is not null)
            throw NotSimulated($"{standIn.GetType().Name}.{method}");
    }

    private static NotSupportedException NotSimulated(string name) =>
        new($"The simulated database doesn't have {name}. Use one of Akka's queries, or replace the service that needs it.");
}
