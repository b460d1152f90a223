using System.Collections;

namespace ActorUdp.Remote.Internals;

/// <summary>What <c>lossless-hand-off</c> uses of Akka's coordinated shutdown.</summary>
internal static class ShutdownInternals
{
    private const string Phase = "Akka.Actor.Phase";
    private const string Known = "_knownPhases", Ordered = "OrderedPhases", Phases = "<Phases>k__BackingField";

    public static AkkaEntry[] Entries() =>
    [
        AkkaEntry.Field(typeof(CoordinatedShutdown), Known, typeof(HashSet<string>)),
        AkkaEntry.Field(typeof(CoordinatedShutdown), Ordered, typeof(List<string>)),
        HandOffInternals.Field(typeof(CoordinatedShutdown).FullName!, Phases, typeof(IDictionary), AkkaEntry.Core),
        AkkaEntry.That($"the constructor of {Phase}", () => NewPhase(0) is not null),
    ];

    /// <summary>
    /// Inserts a phase directly before another one. Settings couldn't, because the application may have changed the order.
    /// </summary>
    /// <param name="shutdown">The shutdown.</param>
    /// <param name="name">The new phase.</param>
    /// <param name="next">The phase that follows it.</param>
    /// <param name="limit">How many nanoseconds its task needs at most.</param>
    public static void AddPhase(CoordinatedShutdown shutdown, string name, string next, long limit)
    {
        Change<IDictionary>(Phases, phases => phases[name] = NewPhase(limit));
        Change<HashSet<string>>(Known, known => known.Add(name));
        Change<List<string>>(Ordered, ordered => ordered.Insert(ordered.IndexOf(next), name));

        // On a copy, because other threads may be reading.
        void Change<T>(string member, Action<T> change)
        {
            var field = typeof(CoordinatedShutdown).GetField(member, AkkaEntry.Any)!;
            var copy = (T)Activator.CreateInstance(field.FieldType, field.GetValue(shutdown))!;
            change(copy);
            field.SetValue(shutdown, copy);
        }
    }

    private static object? NewPhase(long limit) => Activator.CreateInstance(
        AkkaEntry.FindType(Phase)!,
        [null, TimeSpan.FromTicks(limit / TimeSpan.NanosecondsPerTick) + TimeSpan.FromSeconds(1), true]);
}
