namespace ActorUdp.Json;

/// <summary>Changes the copy of a contract, so that it names zeros, and notices what needs the mark or is lost.</summary>
/// <param name="Plain">Knows the values that can be stored.</param>
/// <param name="StoresFields">Whether this node's reader stores into fields.</param>
/// <param name="OmitsZeros">Whether the settings leave out 0, <c>false</c> and <c>null</c>, as Akka's do.</param>
/// <param name="OmitsNull">Whether they at least leave out <c>null</c>.</param>
internal sealed record WrittenMembers(PlainData Plain, bool StoresFields, bool OmitsZeros, bool OmitsNull) : IMemberChanges
{
    // Finding a loss takes as long as writing the value, so only the first values of a member are examined.
    private const int Examined = 200;

    public void Apply(JsonObjectContract original, JsonObjectContract copy)
    {
        var owner = new ObjectRules(original);
        foreach (var rule in owner.Members.Where(rule => rule.Property.Readable))
        {
            var added = AddedMember.Of(original, owner, rule, Plain);
            var property = copy.Properties[rule.Property.PropertyName!];
            var omitsZero = OmitsZeros && property is { DefaultValue: null, DefaultValueHandling: null };
            var zero = omitsZero && added is { TakesZero: true } ? SimpleTypes.ZeroOf(rule.Type) : null;
            property.ValueProvider = new Access(GetterOf(owner, rule, added, zero), rule.Property.ValueProvider!.SetValue);
            if (zero is not null)
            {
                // The getter compares instead of Newtonsoft, so that the application's Equals runs once.
                property.DefaultValueHandling = DefaultValueHandling.Include;
                property.NullValueHandling = NullValueHandling.Ignore;
            }
            if (added is { WritesZero: true } && (omitsZero || OmitsNull))
                copy.Properties.Insert(copy.Properties.IndexOf(property) + 1, added.NewZero(new(_ => TakeZero(added))));
        }
    }

    private static object? TakeZero(AddedMember member)
    {
        if (Session.Current is not { } session || session.LastMember != (member.Name, true))
            return null;
        session.LastMember = default;
        return session.FirstAdded ??= member.Name;
    }

    /// <summary>Whether a member has a field of its own that Akka's reader leaves alone. It needn't find every one.</summary>
    private static bool MayBeLost(ObjectRules owner, MemberRule rule)
    {
        var isFilled = owner.UsesParameters && rule.IsCollection && !rule.Type.Name.Contains("ReadOnly");
        if (!rule.IsDropped || isFilled || Makers.IsOfDotNet(rule.Property.DeclaringType ?? owner.Type))
            return false;

        // The view of a list usually has its name.
        var field = rule.Field ?? PlainCode.FieldsOf(owner.Type).FirstOrDefault(own => rule.IsCollection
            && own.FieldType.IsAssignableTo(typeof(IEnumerable))
            && NameOf(own).Equals(rule.Property.UnderlyingName, StringComparison.OrdinalIgnoreCase));
        return field is not null && !Array.Exists(owner.Members, other => !other.IsDropped && other.Field == field);

        static string NameOf(FieldInfo field) => field.Name.TrimStart('_', '<').Split('>')[0];
    }

    private Func<object, object?> GetterOf(ObjectRules owner, MemberRule rule, AddedMember? added, object? zero)
    {
        var name = owner.NameOf(rule);
        var isFilled = owner.UsesParameters && rule is { IsDropped: true, IsCollection: true };
        var left = MayBeLost(owner, rule) && !Makers.IsOfAkka(owner.Type) ? Examined : 0;
        return target =>
        {
            // Compiled code may replace the original's provider at any time.
            var value = rule.Property.ValueProvider!.GetValue(target);
            if (Session.Current is not { } session)
                return value;
            var isZero = value is null || (zero is not null && value.Equals(zero));
            session.LastMember = (name, isZero);
            if (left > 0 && !isZero && FindLoss(rule, added, value!) is { } reason)
                session.Log.OnLoss(name, $"It has no setter, and {reason}.");
            left = Math.Max(left - 1, 0);

            // Akka's reader can neither create a query, nor add items to the receiver's.
            if (isZero || (isFilled && CollectionTable.IsQuery(value!.GetType())))
                return null;
            if (added?.Stored is not null && !SimpleTypes.IsZero(value, rule.Type))
                session.FirstAdded ??= name;
            return value;
        };
    }

    private string? FindLoss(MemberRule rule, AddedMember? added, object value)
    {
        if (SimpleTypes.IsZero(value, rule.Type) || (Makers.IsOfDotNet(value.GetType()) && value is ICollection { Count: 0 }))
            return null;
        if (!rule.IsReadonlyField)
            return "its getter does more than return a readonly field";
        if (!Plain.IsPlainValue(value))
            return "its value is no plain data";
        if (added?.Stored is null)
            return "its declared type, its owner or an attribute keeps it from being stored";
        return StoresFields ? null : "this node has a binder, or is in untrusted mode";
    }
}
