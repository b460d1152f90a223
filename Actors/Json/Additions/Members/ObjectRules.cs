namespace ActorUdp.Json;

/// <summary>How Akka's reader creates the objects of a contract, and what it does with each member. Immutable.</summary>
internal sealed class ObjectRules
{
    public ObjectRules(JsonObjectContract contract)
    {
        Type = TypeOf(contract);
        Constructor = ConstructorOf(contract, Type);

        // Newtonsoft prefers a constructor without parameters to all but a marked one.
        var prefersParameters = contract.OverrideCreator is not null || contract.DefaultCreator is null;
        UsesParameters = prefersParameters && contract.CreatorParameters.Count > 0;
        var isEmptyStruct = Constructor is null && Type.IsValueType && !HasOwnCreator(contract);
        HasInitialValues = !isEmptyStruct && (Constructor is null || !PlainCode.OnlyStoresArguments(Constructor));
        Members = [.. contract.Properties.Where(property => !property.Ignored).Select(property => RuleOf(contract, property))];
    }

    public Type Type { get; }

    /// <summary>Null if the type has none that Newtonsoft calls, or the application has given it a function instead.</summary>
    public ConstructorInfo? Constructor { get; }

    /// <summary>Whether the constructor has parameters. Akka's reader then also reads the members that it can't set.</summary>
    public bool UsesParameters { get; }

    /// <summary>Whether a member that a message doesn't mention may be something else than zero.</summary>
    public bool HasInitialValues { get; }

    /// <summary>Whether the constructor may store something else than it gets.</summary>
    public bool MayChangeArguments => UsesParameters && HasInitialValues && Constructor is not null;

    public MemberRule[] Members { get; }

    /// <summary>The type of a contract. That of a nullable struct has the members of the struct.</summary>
    public static Type TypeOf(JsonContract contract) =>
        Nullable.GetUnderlyingType(contract.UnderlyingType) ?? contract.UnderlyingType;

    /// <summary>The property or field, as its declaring type has it. Only that type knows private setters.</summary>
    public static MemberInfo? MemberOf(JsonProperty property) => property.DeclaringType?
        .GetMember(property.UnderlyingName ?? "", MemberTypes.Property | MemberTypes.Field, PlainCode.Instance)
        .FirstOrDefault(member => member is not PropertyInfo own || own.GetIndexParameters().Length == 0);

    public string NameOf(MemberRule member) => $"{Type}.{member.Property.UnderlyingName}";

    /// <summary>Whether each field of the type is that of one of these members.</summary>
    public bool IsShownBy(MemberRule[] members) => PlainCode.FieldsOf(Type)
        .All(field => Array.Exists(members, member => member.Field?.HasSameMetadataDefinitionAs(field) == true));

    private static bool HasOwnCreator(JsonObjectContract contract) =>
        ((Delegate?)contract.OverrideCreator ?? contract.DefaultCreator) is { } creator && !Makers.IsOfNewtonsoft(creator);

    private static ConstructorInfo? ConstructorOf(JsonObjectContract contract, Type type)
    {
        if (type.IsAbstract || HasOwnCreator(contract))
            return null;
        if (contract.OverrideCreator is not null)
            return Array.Find(type.GetConstructors(PlainCode.Instance), IsMarked) ?? type.GetConstructors().FirstOrDefault();
        if (contract.DefaultCreator is not null)
            return type.GetConstructor(PlainCode.Instance, []);
        return type.GetConstructors() is [var single] ? single : null;

        static bool IsMarked(ConstructorInfo constructor) => constructor.IsDefined(typeof(JsonConstructorAttribute));
    }

    // The application's resolver may have given a member other code than its accessors.
    private static bool HasOwnAccess(JsonProperty property) =>
        property.ValueProvider is not RecordedGetter && !Makers.IsOfNewtonsoft(property.ValueProvider?.GetType() ?? typeof(void));

    private MemberRule RuleOf(JsonObjectContract contract, JsonProperty property)
    {
        // Newtonsoft first compares the name in messages, then the one in code.
        var parameter = contract.CreatorParameters.GetClosestMatchProperty(property.PropertyName!)
            ?? contract.CreatorParameters.GetClosestMatchProperty(property.UnderlyingName ?? "");
        var member = HasOwnAccess(property) ? null : MemberOf(property);
        return new(
            property,
            UsesParameters && parameter is not null ? contract.CreatorParameters.IndexOf(parameter) : -1,
            property.Readable ? PlainCode.ReadBy(member, Type) : null,
            property.Writable && PlainCode.WrittenBy(member, Type) is not null);
    }
}

/// <summary>What Akka's reader does with a member.</summary>
/// <param name="Property">Its contract.</param>
/// <param name="Parameter">The index of the constructor's parameter that gets the value; -1: none.</param>
/// <param name="Field">The field that its getter only returns; null: the getter does something else.</param>
/// <param name="HasPlainSetter">Whether it has a setter that only stores.</param>
internal sealed record MemberRule(JsonProperty Property, int Parameter, FieldInfo? Field, bool HasPlainSetter)
{
    public Type Type => Property.PropertyType!;

    /// <summary>Whether neither a parameter nor a setter gets the value.</summary>
    public bool IsDropped => Parameter < 0 && !Property.Writable;

    public bool IsCollection => Type != typeof(string) && Type.IsAssignableTo(typeof(IEnumerable));

    /// <summary>Akka writes each character. Of a struct with a constructor, it leaves out what that creates instead.</summary>
    public bool OmitsZero => Type != typeof(char) && (!Type.IsValueType || Type.GetConstructor([]) is null);

    /// <summary>Whether it is dropped, although it only shows a readonly field. .NET's own fields depend on each other.</summary>
    public bool IsReadonlyField => IsDropped && Field is { IsInitOnly: true } && !Makers.IsOfDotNet(Field.DeclaringType!);

    /// <summary>Whether no attribute or method of the application has a say in its JSON.</summary>
    public bool HasPlainJson => (Property.Converter is null || Makers.IsOfNewtonsoft(Property.Converter.GetType()))
        && Property is { ShouldSerialize: null, ShouldDeserialize: null, GetIsSpecified: null, DefaultValue: null }
        && Property is { ItemConverter: null, ObjectCreationHandling: null, TypeNameHandling: null, ItemTypeNameHandling: null };
}
