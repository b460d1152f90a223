using System.Collections;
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

/// <summary>A member of a JSON contract. Thread-safe.</summary>
internal sealed class MemberShape
{
    private static readonly Type[] _inexact = [typeof(string), typeof(char), typeof(decimal?)];

    // An exception without [Serializable] has these members. Binary serialization has fixed the names of their fields.
    private static readonly Dictionary<string, string> _fieldsOfException = new()
    {
        [nameof(Exception.Message)] = "_message",
        [nameof(Exception.InnerException)] = "_innerException",
        [nameof(Exception.StackTrace)] = "_stackTraceString",
        [nameof(Exception.Data)] = "_data",
    };

    private readonly JsonObjectContract _owner;

    public MemberShape(JsonObjectContract owner, JsonProperty property, bool isReadForConstructor, ConstructorInfo[] constructors)
    {
        var parameter = isReadForConstructor ? ParameterOf(owner, property) : null;
        _owner = owner;
        Parameter = parameter;
        Contract = property;
        Constructors = constructors;
        IsReadForConstructor = isReadForConstructor;
        Name = Encoding.UTF8.GetBytes(property.PropertyName!);
        Declared = parameter?.PropertyType ?? property.PropertyType!;
        Converter = property.Converter ?? parameter?.Converter ?? owner.ItemConverter;
        var member = MemberOf(ObjectShape.TypeOf(owner), property.UnderlyingName);
        Field = FieldOfException(member) ?? FieldUse.BehindMember(member);

        // With parameters, the field may hold an argument that the getter doesn't always show.
        if (Field is null && !property.Writable && !isReadForConstructor)
            Field = FieldUse.BehindCondition(member);
        Role = parameter is null ? RoleOf(member) : MemberRole.Parameter;
        var hasField = Field is not null && !IsInternalOfDotNet(Field);
        CanBeSet = property.Writable || (hasField && Role is (MemberRole.Stored or MemberRole.Parameter));
        MayHaveInitialValue = CanBeSet && (owner.OnDeserializingCallbacks.Count > 0 || MayBeStoredBy(constructors));
        var omitsOthersThanZero = property.DefaultValue is not null || !Zero.IsUniqueIn(property.PropertyType!);
        var isSetByReceiver = Role is not (MemberRole.Computed or MemberRole.Filled);
        MayBeLostIfOmitted = isSetByReceiver && (MayHaveInitialValue || omitsOthersThanZero);
        IsExactIfWritten = JsonCode.IsSimple(Declared) && !_inexact.Contains(Declared);
        var isOfDotNet = member is null || TrivialCode.IsOfDotNet(member.DeclaringType!);
        var sources = isOfDotNet || Field is not null ? [] : FieldUse.SourcesOf(member);
        IsComputedAnew = Role == MemberRole.Computed && !isOfDotNet && !sources.Any(IsFixedAndPrivate);
        MayShowPrivateState = Role == MemberRole.Computed && member is not null && IsDataOfDotNet(member);

        // Akka's messages are made for Akka's reader.
        if (ActorInternals.IsOfAkka(owner.UnderlyingType))
            return;
        if (hasField)
            MayBeChanged = WritersOf(member).Any(writer => !FieldUse.KeepsArgument(writer, Field!));
        else if (sources is [var source] && !IsBehindOther(source, _ => true))
            MayBeChanged = WritersOf(member).Any(writer => FieldUse.MayStore(writer, source, exceptArguments: false));
    }

    public JsonProperty Contract { get; }

    /// <summary>The parameter that gets the value in Akka's reader; null: none.</summary>
    public JsonProperty? Parameter { get; }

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

    /// <summary>Whether the constructor, the setter or the getter may turn a value that arrives into another one.</summary>
    public bool MayBeChanged { get; }

    /// <summary>
    /// Whether the getter computes its value from other members, a clock or a counter. It then doesn't tell objects apart.
    /// </summary>
    public bool IsComputedAnew { get; }

    /// <summary>Whether this is a getter of a class of .NET. The receiver checks that its object has the same value.</summary>
    public bool MayShowPrivateState { get; }

    /// <summary>Whether only the exact reader gives the member the value that Akka's text has.</summary>
    public bool NeedsExactReader => MayBeChanged || MayShowPrivateState || Role is MemberRole.Stored or MemberRole.Filled;

    public bool IsIn(FieldInfo field) => Field?.HasSameMetadataDefinitionAs(field) == true;

    /// <summary>The error for a message in which this member can't get its value.</summary>
    public JsonSerializationException Refusal(string reason, Exception? cause = null) => new(
        $"{_owner.UnderlyingType}.{Contract.UnderlyingName} would arrive with another value than was sent. {reason} "
        + "Give its type a converter for JSON, or give the member the attribute [JsonIgnore].",
        cause!);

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

    /// <summary>Puts a value into the member's field. Returns false if it has none that can hold the value.</summary>
    /// <param name="target">The owner.</param>
    /// <param name="value">The value.</param>
    /// <param name="keepsType">Whether the items go into a collection with the type and comparer of the present one.</param>
    public bool TryStore(object target, object? value, bool keepsType)
    {
        if (Field is null)
            return false;
        if (keepsType && value is IEnumerable items and not string)
        {
            var collection = Items.Like(Field.GetValue(target));
            if (collection is not null && Items.TryFill(collection, items))
                value = collection;
        }
        if (value is IEnumerable others && !Field.FieldType.IsInstanceOfType(value))
            value = Items.New(Field.FieldType, others) ?? value;
        if (value is not null && !Field.FieldType.IsInstanceOfType(value))
            return false;
        Field.SetValue(target, value);
        return true;
    }

    private static FieldInfo? FieldOfException(MemberInfo? member) =>
        member?.DeclaringType == typeof(Exception) && _fieldsOfException.TryGetValue(member.Name, out var name)
            ? typeof(Exception).GetField(name, ObjectShape.Own)
            : null;

    // The fields of .NET's types depend on each other in ways that we don't know. An exception only stores what it is given.
    private static bool IsInternalOfDotNet(MemberInfo member)
    {
        var owner = member.DeclaringType!;
        if (!TrivialCode.IsOfDotNet(owner) || owner == typeof(Exception))
            return false;
        var isAutomatic = FieldUse.BehindMember(member)?.IsDefined(typeof(CompilerGeneratedAttribute)) == true;
        return !isAutomatic || !owner.IsAssignableTo(typeof(Exception));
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

    private bool IsDataOfDotNet(MemberInfo member)
    {
        var type = member.DeclaringType!;
        if (type.IsValueType || type.IsAssignableTo(typeof(Exception)) || !TrivialCode.IsOfDotNet(type))
            return false;

        // Such getters tell when the object was created, or return a resource of this process.
        if (Declared == typeof(DateTime) || Declared.IsAssignableTo(typeof(IDisposable)))
            return false;

        // An object that takes no value at all is a tool, such as a lock or a stopwatch.
        return IsReadForConstructor || Substitutes.Of(type) is not null || _owner.Properties.Any(other => other.Writable);
    }

    // The argument for a member that a message doesn't mention is zero.
    private bool MayBeStoredBy(ConstructorInfo[] constructors) => Field is null
        || constructors.Any(constructor => FieldUse.MayStore(constructor, Field, exceptArguments: Role == MemberRole.Parameter));

    private MemberRole RoleOf(MemberInfo? member)
    {
        if (Contract.Writable || Contract.ObjectCreationHandling is ObjectCreationHandling.Auto or ObjectCreationHandling.Reuse)
            return MemberRole.Settable;
        if (member is null || IsInternalOfDotNet(member))
            return MemberRole.Computed;
        if (Field is not null && !IsBehindOther(Field, other => other.Writable))
            return MemberRole.Stored;
        var isOwnCollection = member is PropertyInfo { GetMethod: { } getter } && !FieldUse.MayReturnShared(getter);
        return isOwnCollection && Items.AreChangeableIn(Declared) ? MemberRole.Filled : MemberRole.Computed;
    }

    /// <summary>The constructors and the setter that get the member's value.</summary>
    private IEnumerable<MethodBase> WritersOf(MemberInfo? member)
    {
        IEnumerable<MethodBase> methods = Role == MemberRole.Parameter ? Constructors : [];
        return Contract.Writable && member is PropertyInfo { SetMethod: { } setter } ? methods.Append(setter) : methods;
    }

    private bool IsFixedAndPrivate(FieldInfo field) => field.IsInitOnly && !IsBehindOther(field, _ => true);

    private bool IsBehindOther(FieldInfo field, Func<JsonProperty, bool> counts) => _owner.Properties
        .Where(other => !other.Ignored && counts(other))
        .Select(other => FieldUse.BehindMember(MemberOf(ObjectShape.TypeOf(_owner), other.UnderlyingName)))
        .Any(other => other?.HasSameMetadataDefinitionAs(field) == true);
}
