using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace ActorUdp.Remote.Serializers;

/// <summary>How the value of a member gets into the receiver's object.</summary>
internal enum MemberRole
{
    /// <summary>The constructor gets it.</summary>
    Parameter,

    /// <summary>Akka's reader sets it.</summary>
    Settable,

    /// <summary>It has no setter, but a field. Akka's reader drops the value.</summary>
    Stored,

    /// <summary>It has no setter, and returns a collection that can be changed. Akka's reader drops or repeats items.</summary>
    Filled,

    /// <summary>The receiver computes it from other state.</summary>
    Computed,
}

/// <summary>The members of a JSON contract, and how a receiver restores them. Thread-safe.</summary>
internal sealed class ObjectShape
{
    public const BindingFlags Own =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private static readonly ConditionalWeakTable<JsonObjectContract, ObjectShape> _shapes = [];

    private ObjectShape(JsonObjectContract contract)
    {
        // Newtonsoft prefers a constructor without parameters to all but a marked one.
        UsesParameters = contract.CreatorParameters.Count > 0
            && (contract.OverrideCreator is not null || contract.DefaultCreator is null);
        var count = UsesParameters ? contract.CreatorParameters.Count : 0;
        ConstructorInfo[] constructors = [.. TypeOf(contract).GetConstructors(Own)
            .Where(constructor => constructor.GetParameters().Length == count)
            .Where(constructor => !constructor.IsDefined(typeof(CompilerGeneratedAttribute)))];
        Members = [.. contract.Properties
            .Where(property => property is { Ignored: false, Readable: true })
            .Select(property => new MemberShape(contract, property, UsesParameters, constructors))];
    }

    /// <summary>Whether the receiver only creates the object after it has read all members.</summary>
    public bool UsesParameters { get; }

    /// <summary>In the order in which they are written.</summary>
    public MemberShape[] Members { get; }

    public static ObjectShape Of(JsonObjectContract contract) => _shapes.GetOrAdd(contract, static own => new(own));

    /// <summary>The type of a contract. That of a nullable struct has the members of the struct.</summary>
    public static Type TypeOf(JsonContract contract) =>
        Nullable.GetUnderlyingType(contract.UnderlyingType) ?? contract.UnderlyingType;

    public MemberShape? Named(string? name) => Array.Find(Members, member => member.Contract.PropertyName == name);
}

/// <summary>A member of a JSON contract. Thread-safe.</summary>
internal sealed class MemberShape
{
    private static readonly Type[] _inexact = [typeof(string), typeof(char), typeof(decimal?)];

    private readonly JsonObjectContract _owner;

    public MemberShape(JsonObjectContract owner, JsonProperty property, bool isReadForConstructor, ConstructorInfo[] constructors)
    {
        var parameter = isReadForConstructor ? ParameterOf(owner, property) : null;
        _owner = owner;
        Contract = property;
        Constructors = constructors;
        IsReadForConstructor = isReadForConstructor;
        Name = Encoding.UTF8.GetBytes(property.PropertyName!);
        Declared = parameter?.PropertyType ?? property.PropertyType!;
        Converter = property.Converter ?? parameter?.Converter ?? owner.ItemConverter;
        var member = MemberOf(ObjectShape.TypeOf(owner), property.UnderlyingName);
        Field = FieldUse.BehindMember(member);

        // With parameters, the field may hold an argument that the getter doesn't always show.
        if (Field is null && !property.Writable && !isReadForConstructor)
            Field = FieldUse.BehindCondition(member);
        Role = parameter is null ? RoleOf(member) : MemberRole.Parameter;
        var hasField = Field is not null && !PlainCode.IsOfDotNet(Field.DeclaringType!);
        CanBeSet = property.Writable || (hasField && Role is (MemberRole.Stored or MemberRole.Parameter));
        MayHaveInitialValue = CanBeSet && (owner.OnDeserializingCallbacks.Count > 0 || MayBeStoredBy(constructors));
        MayBeLostIfOmitted = Role is not (MemberRole.Computed or MemberRole.Filled)
            && (MayHaveInitialValue || property.DefaultValue is not null || !Zero.IsUniqueIn(property.PropertyType!));
        IsExactIfWritten = JsonCode.IsSimple(Declared) && !_inexact.Contains(Declared);
    }

    public JsonProperty Contract { get; }

    /// <summary>The constructors with which the receiver may create the owner.</summary>
    public ConstructorInfo[] Constructors { get; }

    /// <summary>The name in messages, as UTF-8.</summary>
    public byte[] Name { get; }

    /// <summary>The type as which the value is read.</summary>
    public Type Declared { get; }

    /// <summary>The converter that the application has given to this member.</summary>
    public JsonConverter? Converter { get; }

    /// <summary>The field with its value or items; null: unknown.</summary>
    public FieldInfo? Field { get; }

    public MemberRole Role { get; }

    /// <summary>Whether the constructor has parameters. Akka's reader then also reads the members that it can't set.</summary>
    public bool IsReadForConstructor { get; }

    /// <summary>Whether <see cref="Set"/> works.</summary>
    public bool CanBeSet { get; }

    /// <summary>Whether the member may be something else than null, 0 or false if a message doesn't mention it.</summary>
    public bool MayHaveInitialValue { get; }

    /// <summary>Whether the receiver's member may differ from the sender's if a message doesn't mention it.</summary>
    public bool MayBeLostIfOmitted { get; }

    /// <summary>Whether the member has a simple type whose JSON never needs a correction.</summary>
    public bool IsExactIfWritten { get; }

    public string FullName => $"{_owner.UnderlyingType}.{Contract.UnderlyingName}";

    /// <summary>Whether the application has chosen to leave a value out. Otherwise, only Akka's settings can have.</summary>
    public bool IsOmittedByChoice(object? value)
    {
        if (value is null && (Contract.NullValueHandling ?? _owner.ItemNullValueHandling) == NullValueHandling.Ignore)
            return true;
        var ignoresDefault = Contract.DefaultValueHandling?.HasFlag(DefaultValueHandling.Ignore) == true;
        return ignoresDefault && (value is not null || Contract.DefaultValue is null);
    }

    /// <summary>Whether Akka's settings leave out a value that isn't zero, because it equals the default.</summary>
    public bool IsOmittedByAkka(object value)
    {
        if (Contract.DefaultValue is not { } declared)
            return Contract.PropertyType!.IsValueType && value.Equals(Activator.CreateInstance(Contract.PropertyType));

        // Newtonsoft also compares numbers of different types.
        return value.Equals(declared) || (NumberOf(value) is { } number && number == NumberOf(declared));
    }

    /// <summary>Returns false if the getter throws, for example because the receiver's object isn't complete yet.</summary>
    public bool TryGet(object target, out object? value)
    {
        try
        {
            value = Contract.ValueProvider!.GetValue(target);
            return true;
        }
        catch (Exception)
        {
            value = null;
            return false;
        }
    }

    public void Set(object target, object? value)
    {
        if (Contract.Writable)
            Contract.ValueProvider!.SetValue(target, value);
        else
            Field!.SetValue(target, value);
    }

    private static JsonProperty? ParameterOf(JsonObjectContract owner, JsonProperty property) =>
        owner.CreatorParameters.GetClosestMatchProperty(property.PropertyName!)
        ?? owner.CreatorParameters.GetClosestMatchProperty(property.UnderlyingName ?? "");

    private static double? NumberOf(object value) => Convert.GetTypeCode(value) is >= TypeCode.SByte and <= TypeCode.Decimal
        ? Convert.ToDouble(value, CultureInfo.InvariantCulture)
        : null;

    private static MemberInfo? MemberOf(Type? type, string? name)
    {
        if (type is null || name is null)
            return null;
        var members = type.GetMember(name, MemberTypes.Property | MemberTypes.Field, ObjectShape.Own);
        return members.FirstOrDefault() ?? MemberOf(type.BaseType, name);
    }

    // The argument for a member that a message doesn't mention is zero.
    private bool MayBeStoredBy(ConstructorInfo[] constructors) => Field is null
        || constructors.Any(constructor => FieldUse.MayStore(constructor, Field, exceptArguments: Role == MemberRole.Parameter));

    private MemberRole RoleOf(MemberInfo? member)
    {
        if (Contract.Writable || Contract.ObjectCreationHandling is ObjectCreationHandling.Auto or ObjectCreationHandling.Reuse)
            return MemberRole.Settable;

        // The fields of .NET's types depend on each other in ways that we don't know.
        if (member is null || PlainCode.IsOfDotNet(member.DeclaringType!))
            return MemberRole.Computed;
        if (Field is not null && !IsSetByOther(Field))
            return MemberRole.Stored;
        var isOwnCollection = member is PropertyInfo { GetMethod: { } getter } && !FieldUse.MayReturnShared(getter);
        return isOwnCollection && Items.AreChangeableIn(Declared) ? MemberRole.Filled : MemberRole.Computed;
    }

    private bool IsSetByOther(FieldInfo field) => _owner.Properties
        .Where(other => other is { Writable: true, Ignored: false })
        .Select(other => FieldUse.BehindMember(MemberOf(ObjectShape.TypeOf(_owner), other.UnderlyingName)))
        .Any(other => other?.HasSameMetadataDefinitionAs(field) == true);
}
