using System.Reflection;
using ActorUdp.FastMessages.Contracts;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace ActorUdp.FastMessages.Records;

/// <summary>
/// How objects of a type are taken apart and created again: as Akka's default serializer does it, so that both formats give the
/// same objects.
/// </summary>
/// <param name="Constructor">The constructor; null for the default value of a struct.</param>
/// <param name="Members">The public members.</param>
internal sealed record RecordShape(ConstructorInfo? Constructor, IReadOnlyList<RecordMember> Members)
{
    /// <summary>Whether objects certainly get the same values again, because no code of the application sets them.</summary>
    public bool IsExact => Members.All(member => !member.IsSet || member.HasPlainSetter)
        && (Constructor?.GetParameters() is null or [] || PlainCode.OnlyStoresArguments(Constructor));

    private const BindingFlags Instance = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    /// <exception cref="UnfitTypeException">The type has settings for JSON, or can't be created from its members.</exception>
    public static RecordShape Of(Type type)
    {
        var properties = StandardContracts.MembersOf(type);

        // A schema separates names by such characters.
        if (Array.Find(properties, property => property.PropertyName!.Any(char.IsControl)) is { } special)
            throw new UnfitTypeException($"{type}.{special.UnderlyingName} has a control character in its name for JSON");
        var constructor = ConstructorOf(type, properties);
        var parameters = constructor?.GetParameters() ?? [];
        RecordMember[] members = [.. properties.Select(property => MemberOf(type, property, parameters))];
        if (Array.Find(parameters, parameter => !members.Any(member => member.Parameter == parameter.Position)) is { } missing)
        {
            throw new UnfitTypeException(
                $"the parameter {missing.Name} of the constructor of {type} has no property with the same name and type");
        }

        var written = members.Where(member => member.IsWritten).Select(member => member.Member);
        var hidden = HiddenState.Find(type, [.. written, .. StandardContracts.IgnoredOf(type)]);
        return hidden is null
            ? new RecordShape(constructor, members)
            : throw new UnfitTypeException(
                $"{type} would lose its field {hidden.Name}, for which there is no public member that can be set");
    }

    private static ConstructorInfo? ConstructorOf(Type type, JsonProperty[] properties)
    {
        if (type.IsAbstract)
            throw new UnfitTypeException($"{type} is abstract, so its members depend on the object");
        var all = type.GetConstructors(Instance);
        ConstructorInfo[] open = [.. all.Where(constructor => constructor.IsPublic && constructor.GetParameters().Length > 0)];
        if (Array.Find(all, constructor => constructor.IsDefined(typeof(JsonConstructorAttribute))) is { } chosen)
            return chosen;
        if (type.IsValueType)
            return open.Length == 1 && properties.Any(property => !property.Writable) ? open[0] : null;
        return Array.Find(all, constructor => constructor.GetParameters().Length == 0)
            ?? (open.Length == 1
                ? open[0]
                : throw new UnfitTypeException($"{type} needs a constructor without parameters, or a single public one"));
    }

    private static RecordMember MemberOf(Type type, JsonProperty property, ParameterInfo[] parameters)
    {
        var member = StandardContracts.MemberOf(property);
        var parameter = Array.Find(parameters, p => Fits(p, StringComparison.Ordinal))
            ?? Array.Find(parameters, p => Fits(p, StringComparison.OrdinalIgnoreCase));
        var isSet = property.Writable && parameter is null;
        return new(property.PropertyName!, member, property.PropertyType!, parameter?.Position ?? -1, isSet)
        {
            HasPlainSetter = isSet && PlainCode.WrittenBy(member, type) is not null,
        };

        bool Fits(ParameterInfo candidate, StringComparison comparison) =>
            string.Equals(candidate.Name, property.UnderlyingName, comparison)
            && candidate.ParameterType.IsAssignableFrom(property.PropertyType);
    }
}

/// <summary>A public property or field.</summary>
/// <param name="Name">The name in messages.</param>
/// <param name="Member">The property or field.</param>
/// <param name="Type">Its type.</param>
/// <param name="Parameter">The position of the constructor's parameter; -1 if there is none.</param>
/// <param name="IsSet">Whether the member is set after the constructor has run. One that the constructor gets isn't.</param>
internal sealed record RecordMember(string Name, MemberInfo Member, Type Type, int Parameter, bool IsSet)
{
    /// <summary>Whether messages contain the member. Others are computed from these.</summary>
    public bool IsWritten => Parameter >= 0 || IsSet;

    /// <summary>Whether it is set, and its setter only stores.</summary>
    public bool HasPlainSetter { get; init; }

    /// <summary>Returns the member's value.</summary>
    public object? Get(object instance) =>
        Member is PropertyInfo property ? property.GetValue(instance) : ((FieldInfo)Member).GetValue(instance);
}
