using System.Reflection;
using System.Runtime.CompilerServices;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace ActorUdp.Remote.Serializers;

/// <summary>The members of a JSON contract, and how a receiver restores them. Thread-safe.</summary>
internal sealed class ObjectShape
{
    public const BindingFlags Own =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private static readonly ConditionalWeakTable<JsonObjectContract, ObjectShape> _shapes = [];

    private ObjectShape(JsonObjectContract contract)
    {
        // Newtonsoft prefers a constructor without parameters to all but a marked one.
        var type = TypeOf(contract);
        var prefersParameters = contract.OverrideCreator is not null || contract.DefaultCreator is null;
        UsesParameters = prefersParameters && contract.CreatorParameters.Count > 0;
        var hasNoCreator = contract is { DefaultCreator: null, OverrideCreator: null, CreatorParameters.Count: 0 };
        var count = UsesParameters ? contract.CreatorParameters.Count : 0;
        ConstructorInfo[] constructors = [.. type.GetConstructors(Own)
            .Where(constructor => hasNoCreator || constructor.GetParameters().Length == count)
            .Where(constructor => !constructor.IsDefined(typeof(CompilerGeneratedAttribute)))];
        Members = [.. contract.Properties
            .Where(property => property is { Ignored: false, Readable: true })
            .Select(property => new MemberShape(contract, property, UsesParameters, constructors))];
        Constructor = UsesParameters ? Array.Find(constructors, constructor => IsCalledBy(contract, constructor)) : null;
        Hidden = hasNoCreator && type is { IsAbstract: false, IsValueType: false } ? HiddenConstructor.Of(type, Members) : null;
        CanBeEarly = (Constructor is not null || Hidden is not null) && type.IsClass && !TrivialCode.HasFinalizer(type);
        IsTool = TrivialCode.IsOfDotNet(type) && !type.IsValueType && !IsValue(type);
    }

    /// <summary>The constructor with parameters that Akka's reader calls; null: none, or unknown.</summary>
    public ConstructorInfo? Constructor { get; }

    /// <summary>Null if Akka's reader can create the objects, or nobody may.</summary>
    public HiddenConstructor? Hidden { get; }

    /// <summary>Whether an <see cref="EarlyObject"/> is possible.</summary>
    public bool CanBeEarly { get; }

    /// <summary>
    /// Whether this is a lock, a stopwatch or a stream. The receiver's own is better than a copy without its private state.
    /// </summary>
    public bool IsTool { get; }

    /// <summary>Whether the receiver only creates the object after it has read all members.</summary>
    public bool IsCreatedLast => UsesParameters || Hidden is not null;

    /// <summary>The same for Akka's reader.</summary>
    public bool UsesParameters { get; }

    /// <summary>In the order in which they are written.</summary>
    public MemberShape[] Members { get; }

    public static ObjectShape Of(JsonObjectContract contract) => _shapes.GetOrAdd(contract, static own => new(own));

    /// <summary>The type of a contract. That of a nullable struct has the members of the struct.</summary>
    public static Type TypeOf(JsonContract contract) =>
        Nullable.GetUnderlyingType(contract.UnderlyingType) ?? contract.UnderlyingType;

    public MemberShape? Named(string? name) => Array.Find(Members, member => member.Contract.PropertyName == name);

    private static bool IsCalledBy(JsonObjectContract contract, ConstructorInfo constructor)
    {
        // The application's resolver may have set a function of its own.
        if (contract.OverrideCreator is { Method.DeclaringType: { } owner } && owner.Assembly != typeof(JsonConvert).Assembly)
            return false;
        var types = constructor.GetParameters().Select(parameter => parameter.ParameterType);
        var isFound = constructor.IsPublic || constructor.IsDefined(typeof(JsonConstructorAttribute));
        return isFound && types.SequenceEqual(contract.CreatorParameters.Select(own => own.PropertyType));
    }

    private bool IsValue(Type type)
    {
        if (IsCreatedLast || Substitutes.Of(type) is not null)
            return true;
        return !type.IsAssignableTo(typeof(IDisposable)) && Array.Exists(Members, member => member.Contract.Writable);
    }
}
