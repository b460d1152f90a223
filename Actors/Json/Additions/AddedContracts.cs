namespace ActorUdp.Json;

/// <summary>
/// The contracts with which Newtonsoft writes or reads added values: changed copies of the application's. Converters expect the
/// base class, and ask it for names. Thread-safe.
/// </summary>
internal sealed class AddedContracts(IMemberChanges members) : DefaultContractResolver
{
    private readonly ConcurrentDictionary<Type, Entry> _entries = new();

    public override JsonContract ResolveContract(Type type) => EntryOf(type).Contract;

    /// <summary>Call it when the name of a type is written. Returns the type that is named instead.</summary>
    public Type OnNamed(Type type, Session session)
    {
        var entry = EntryOf(type);
        if (entry.NeedsMark)
            session.OnAdded(entry.Name);
        return entry.Name;
    }

    private Entry EntryOf(Type type) => _entries.GetOrAdd(type, static (own, self) => self.Create(own), this);

    private Entry Create(Type type)
    {
        var original = members.Plain.Originals.ResolveContract(type);
        var ofTable = TableContracts.Create(original) ?? ExceptionContract.Create(original, members);
        return new(ofTable ?? Copy(original), CollectionTable.NameOf(original), NeedsMark: ofTable is JsonArrayContract);
    }

    private JsonContract Copy(JsonContract original)
    {
        // Newtonsoft only reads the numbers in such a collection after the same contract has written one.
        if (original is JsonArrayContract { CollectionItemType: null } or JsonDictionaryContract { DictionaryValueType: null })
            return original;
        var copy = original.UnderlyingType == typeof(object) ? original : Contracts.Copy(original);
        if (copy != original && copy is JsonObjectContract changed)
            members.Apply((JsonObjectContract)original, changed);
        return copy;
    }

    private sealed record Entry(JsonContract Contract, Type Name, bool NeedsMark);
}
