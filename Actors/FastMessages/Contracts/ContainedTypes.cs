using Newtonsoft.Json.Serialization;

namespace ActorUdp.FastMessages.Contracts;

/// <summary>
/// All types that a format writes for one type of message: those of objects, collections, items, keys and simple values. Each
/// has a standard contract. Thread-safe.
/// </summary>
internal sealed class ContainedTypes
{
    /// <exception cref="UnfitTypeException">The contract of a type isn't standard.</exception>
    public ContainedTypes(IEnumerable<Type> types)
    {
        HashSet<Type> all = [.. types];

        // JSON has it in place of a reference.
        if (all.Contains(typeof(IActorRef)))
            all.Add(typeof(ActorRefBase.Surrogate));
        Contracts = [.. all.Select(StandardContracts.Of)];
        HasTimes = all.Overlaps([typeof(DateTime), typeof(DateTimeOffset)]);
        HasFloats = all.Overlaps([typeof(float), typeof(double)]);
    }

    public JsonContract[] Contracts { get; }

    public bool HasTimes { get; }

    public bool HasFloats { get; }

    /// <summary>The last binder that has allowed all of the types. Asking one takes longer than sending a message.</summary>
    public ISerializationBinder? AllowedBy { get; set; }
}
