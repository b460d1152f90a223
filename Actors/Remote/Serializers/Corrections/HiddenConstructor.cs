using System.Reflection;
using System.Runtime.CompilerServices;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace ActorUdp.Remote.Serializers;

/// <summary>
/// A constructor that Akka's reader doesn't find, for example a private one, and whose parameters are all members. A peer can
/// name any type, so it only runs inside a member without a setter, and for the types that belong to that member. Thread-safe.
/// </summary>
internal sealed class HiddenConstructor(ConstructorInfo constructor)
{
    /// <summary>The member without a setter whose value this thread is reading; null: none.</summary>
    [field: ThreadStatic]
    public static MemberShape? Reading { get; set; }

    public ParameterInfo[] Parameters => constructor.GetParameters();

    /// <summary>Returns null if Akka's reader can create the type, or no constructor fits.</summary>
    public static HiddenConstructor? Of(JsonObjectContract contract)
    {
        var type = contract.UnderlyingType;
        if (contract is not { DefaultCreator: null, OverrideCreator: null, CreatorParameters.Count: 0 })
            return null;
        if (type.IsAbstract || type.IsValueType || !IsOfApplication(type))
            return null;
        var constructor = type.GetConstructors(ObjectShape.Own)
            .Where(own => !own.IsDefined(typeof(CompilerGeneratedAttribute)))
            .Where(own => TakesMembers(contract, own.GetParameters()))
            .MaxBy(own => own.GetParameters().Length);
        return constructor is null ? null : new(constructor);
    }

    /// <summary>The member that a parameter is stored in, or that has its name; null: none.</summary>
    public static JsonProperty? MemberFor(JsonObjectContract contract, ParameterInfo parameter)
    {
        var field = FieldUse.ThatStores(parameter);
        MemberShape[] members = [.. ObjectShape.Of(contract).Members
            .Where(member => member.Declared.IsAssignableTo(parameter.ParameterType))];
        var stored = Array.Find(members, member => field is not null && member.Field?.HasSameMetadataDefinitionAs(field) == true);
        return stored?.Contract ?? members.Select(member => member.Contract)
            .FirstOrDefault(member => string.Equals(member.UnderlyingName, parameter.Name, StringComparison.OrdinalIgnoreCase));
    }

    public object Create(object?[] arguments)
    {
        var type = constructor.DeclaringType!;
        var isAllowed = Reading is { } member && (Belongs(type, member.Declared) || Belongs(type, member.Contract.DeclaringType));
        return isAllowed
            ? constructor.Invoke(BindingFlags.DoNotWrapExceptions, binder: null, arguments, culture: null)
            : throw new JsonSerializationException($"Unable to find a constructor to use for type {type}.");
    }

    private static bool TakesMembers(JsonObjectContract contract, ParameterInfo[] parameters) => parameters.Length
        == parameters.Select(parameter => MemberFor(contract, parameter)).OfType<JsonProperty>().Distinct().Count();

    private static bool IsOfApplication(Type type) => !PlainCode.IsOfDotNet(type) && !ActorInternals.IsOfAkka(type);

    private static bool Belongs(Type type, Type? named) => named is not null
        && ((IsOfApplication(named) && (named.Assembly == type.Assembly || named.IsAssignableFrom(type)))
            || named.GenericTypeArguments.Append(named.GetElementType()).Any(part => Belongs(type, part)));
}
