using System.Linq.Expressions;
using System.Runtime.CompilerServices;
using System.Text;

namespace ActorUdp.Json;

/// <summary>A property or field of a class.</summary>
/// <param name="Owner">The class.</param>
/// <param name="Contract">Newtonsoft's contract.</param>
/// <param name="Member">The property or field.</param>
/// <param name="Parameter">The index of the constructor's parameter that gets the value; -1: none.</param>
/// <param name="Added">What it gets beyond Akka's JSON; null: nothing.</param>
internal sealed record JsonMember(Type Owner, JsonProperty Contract, MemberInfo Member, int Parameter, AddedMember? Added)
{
    /// <summary>The name in messages, with the comma before and the colon after it.</summary>
    public byte[] Name { get; } = Encoding.UTF8.GetBytes($",{JsonConvert.ToString(Contract.PropertyName!)}:");

    /// <summary>What stands for the member if it is zero, with the comma before it; null: nothing does.</summary>
    public byte[]? Zero { get; } =
        Added is { TakesZero: true } ? Encoding.UTF8.GetBytes($",{JsonConvert.ToString(Added.ZeroName)}:0") : null;

    public Type Type => Contract.PropertyType!;

    /// <summary>Whether the application can't notice that the member is read.</summary>
    public bool HasTrivialGetter { get; } = TrivialCode.Is((Member as PropertyInfo)?.GetMethod, Owner);

    /// <summary>Whether the application can't notice that the member is set.</summary>
    public bool HasTrivialSetter { get; } = TrivialCode.Is((Member as PropertyInfo)?.SetMethod, Owner);

    /// <summary>Whether the application can't notice that a value is compared with the default value.</summary>
    public bool HasTrivialComparison => !Type.IsValueType || TrivialCode.HasTrivialEquality(Type);

    /// <summary>Whether the member is a field, or the compiler has written its setter.</summary>
    public bool IsOnlyStored => (Member as PropertyInfo)?.SetMethod?.IsDefined(typeof(CompilerGeneratedAttribute)) != false;

    /// <summary>
    /// Whether Newtonsoft reads the member before it sets it, for Akka's converter, and the application can notice that.
    /// </summary>
    public bool IsReadBeforeSet =>
        !HasTrivialGetter && Contract is { Readable: true, Writable: true } && NumberConverter.Converts(Type);

    /// <summary>Returns null if only Newtonsoft supports the member.</summary>
    public static JsonMember? Create(JsonObjectContract contract, ObjectRules owner, MemberRule rule, PlainData plain)
    {
        var property = rule.Property;
        var member = ObjectRules.MemberOf(property);
        var isSupported = IsStandard(property) && property.PropertyName is not ['$' or AddedMember.ZeroPrefix, ..]

            // The value that such a constructor creates would be the default.
            && (!property.PropertyType!.IsValueType || property.PropertyType.GetConstructor([]) is null)
            && member switch
            {
                PropertyInfo own => own.PropertyType == property.PropertyType
                    && (own.CanRead || !property.Readable)
                    && (own.CanWrite || !property.Writable),
                FieldInfo own => own.FieldType == property.PropertyType && (!own.IsInitOnly || !property.Writable),
                _ => false,
            };
        if (!isSupported)
            return null;
        return new(owner.Type, property, member!, rule.Parameter, AddedMember.Of(contract, owner, rule, plain));
    }

    /// <summary>Whether a member or parameter has no settings of its own.</summary>
    public static bool IsStandard(JsonProperty member) => member is
    {
        Converter: null,
        DefaultValue: null,
        Required: Required.Default,
        IsReference: null,
        NullValueHandling: null,
        DefaultValueHandling: null or DefaultValueHandling.Ignore,
        ReferenceLoopHandling: null,
        ObjectCreationHandling: null,
        TypeNameHandling: null,
        ShouldSerialize: null,
        ShouldDeserialize: null,
        GetIsSpecified: null,
        SetIsSpecified: null,
        ItemConverter: null,
        ItemIsReference: null,
        ItemTypeNameHandling: null,
        ItemReferenceLoopHandling: null,
    };

    public Expression Get(Expression instance) => Expression.MakeMemberAccess(instance, Member);

    public Expression Set(Expression instance, Expression value) => Expression.Assign(Get(instance), value);
}
