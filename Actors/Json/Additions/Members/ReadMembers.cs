namespace ActorUdp.Json;

/// <summary>Changes the copy of a contract, so that it sets zeros, and stores values into readonly fields.</summary>
/// <param name="Plain">Knows the values that can be stored.</param>
/// <param name="StoresFields">False with a binder, and in untrusted mode.</param>
internal sealed record ReadMembers(PlainData Plain, bool StoresFields) : IMemberChanges
{
    public void Apply(JsonObjectContract original, JsonObjectContract copy)
    {
        var owner = new ObjectRules(original);
        foreach (var rule in owner.Members)
        {
            if (AddedMember.Of(original, owner, rule, Plain) is not { } added || (added.Stored is not null && !StoresFields))
                continue;
            var property = copy.Properties[rule.Property.PropertyName!];
            if (added.Stored is not null)
                MakeStored(property, added, rule, isReadByAkka: owner.UsesParameters);
            var zero = SimpleTypes.ZeroOf(rule.Type);
            if (added.TakesZero)
                copy.Properties.Add(added.NewZero(new(_ => null, (target, _) => property.ValueProvider!.SetValue(target, zero))));
        }

        // Behind the application's callbacks.
        copy.OnDeserializedCallbacks.Add((target, _) => Session.Current?.Stored?.OnComplete(target));
        if (owner.MayChangeArguments && Plain.IsPlain(owner.Type))
            copy.OverrideCreator = arguments => CreateChecked(owner, arguments);
    }

    private static void MakeStored(JsonProperty property, AddedMember added, MemberRule rule, bool isReadByAkka)
    {
        // Akka's reader adds the items to the owner's collection, as long as the member has no setter.
        var isFilled = isReadByAkka && rule.IsCollection;
        property.Writable = !isFilled;
        property.NullValueHandling = NullValueHandling.Ignore;
        property.DefaultValueHandling = DefaultValueHandling.Include;
        property.ValueProvider = new Access(
            added.Stored!.GetValue, (owner, value) => Session.Current?.Stored?.Add(added, value, next => next == owner));
        if (Contracts.AllowsConverter(rule.Type))
            property.Converter = new Conversion(ReadStored);

        object? ReadStored(JsonReader reader, JsonSerializer serializer)
        {
            var stored = Session.Current?.Stored ?? new(isPlain: _ => false);
            var outer = stored.Begin(isSkipped: !isReadByAkka);
            var value = isReadByAkka ? Read() : Session.TryRead(reader, added.Name, Read);
            var isWhole = stored.End(outer);
            var depth = reader.Depth;

            // Its owner doesn't exist yet, and is the first object that ends above the value.
            if (isFilled && isWhole && value is not null)
                stored.Add(added, value, _ => reader.Depth < depth);
            return isFilled || isWhole ? value : null;

            object? Read() => rule.Property.Converter is { CanRead: true } converter
                ? converter.ReadJson(reader, rule.Type, existingValue: null, serializer)
                : serializer.Deserialize(reader, rule.Type);
        }
    }

    /// <summary>An object whose constructor has changed an argument isn't the one that was written, and isn't stored.</summary>
    private object CreateChecked(ObjectRules owner, object?[] arguments)
    {
        var created = owner.Constructor!.Invoke(BindingFlags.DoNotWrapExceptions, binder: null, arguments, culture: null);
        if (Session.Current?.Stored is { IsInside: true } stored && !Array.TrueForAll(owner.Members, IsKept))
            stored.OnHidden();
        return created;

        bool IsKept(MemberRule member) => member.Parameter < 0
            || Plain.AreSame(member.Field!.GetValue(created), arguments[member.Parameter] ?? SimpleTypes.ZeroOf(member.Type));
    }
}
