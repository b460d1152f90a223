using System.Linq.Expressions;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace ActorUdp.Remote.Serializers;

/// <summary>A property or field of a class.</summary>
/// <param name="Owner">The class.</param>
/// <param name="Contract">Newtonsoft's contract.</param>
/// <param name="Member">The property or field; null: an <see cref="ExactMember"/> sets the value.</param>
/// <param name="Parameter">The index of the constructor's parameter that gets the value; -1: none.</param>
internal sealed record JsonMember(Type Owner, JsonProperty Contract, MemberInfo? Member, int Parameter)
{
    private const BindingFlags Own =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>The name in messages, with the comma before and the colon after it.</summary>
    public byte[] Name { get; } = Encoding.UTF8.GetBytes($",{JsonConvert.ToString(Contract.PropertyName!)}:");

    public Type Type => Contract.PropertyType!;

    /// <summary>Whether the application can't notice that the member is read.</summary>
    public bool HasTrivialGetter { get; } = TrivialCode.Is((Member as PropertyInfo)?.GetMethod, Owner);

    /// <summary>Whether the application can't notice that the member is set.</summary>
    public bool HasTrivialSetter { get; } =
        Contract.ValueProvider is not (ExactMember or KeptMember) && TrivialCode.Is((Member as PropertyInfo)?.SetMethod, Owner);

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
    public static JsonMember? Create(JsonObjectContract contract, JsonProperty property)
    {
        if (property.ValueProvider is ExactMember)
        {
            var hasNoConverter =
                property is { Converter: null or RestoredMember.Attempt { IsStandard: true }, ItemConverter: null };
            return hasNoConverter ? new JsonMember(contract.UnderlyingType, property, Member: null, Parameter: -1) : null;
        }
        var member = property.DeclaringType!.GetMember(property.UnderlyingName!, MemberTypes.Property | MemberTypes.Field, Own)
            .FirstOrDefault(member => member is not PropertyInfo own || own.GetIndexParameters().Length == 0);
        var isSupported = IsStandard(property) && !property.PropertyName!.StartsWith('$')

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
        return isSupported ? new JsonMember(contract.UnderlyingType, property, member!, ParameterOf(contract, property)) : null;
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

    public Expression Get(Expression instance) => Expression.MakeMemberAccess(instance, Member!);

    public Expression Set(Expression instance, Expression value) => Expression.Assign(Get(instance), value);

    private static int ParameterOf(JsonObjectContract contract, JsonProperty member)
    {
        // Newtonsoft first compares the name in messages, then the one in code.
        var parameter = contract.CreatorParameters.GetClosestMatchProperty(member.PropertyName!)
            ?? contract.CreatorParameters.GetClosestMatchProperty(member.UnderlyingName!);
        return parameter is null ? -1 : contract.CreatorParameters.IndexOf(parameter);
    }
}
