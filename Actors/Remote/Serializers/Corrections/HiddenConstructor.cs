using System.Reflection;
using System.Runtime.CompilerServices;
using Newtonsoft.Json;

namespace ActorUdp.Remote.Serializers;

/// <summary>
/// How the receiver creates a class for which Akka's reader finds no constructor. The class may have several public ones, or
/// none. Thread-safe.
/// </summary>
/// <param name="Type">The class.</param>
/// <param name="Constructor">The constructor; null: none runs, and the members get their values afterwards.</param>
/// <param name="Arguments">The member for each parameter; null: the argument is zero, as in Akka's reader.</param>
internal sealed record HiddenConstructor(Type Type, ConstructorInfo? Constructor, MemberShape?[] Arguments)
{
    /// <summary>The member without a setter whose value this thread is reading; null: none.</summary>
    [field: ThreadStatic]
    public static MemberShape? Reading { get; set; }

    private bool TakesMembers => Array.TrueForAll(Arguments, member => member is not null);

    // Akka's reader would call such a constructor if it were the only one.
    private bool IsPublic => Constructor is { IsPublic: true } && TakesMembers;

    /// <summary>Returns null if the class must not be created.</summary>
    public static HiddenConstructor? Of(Type type, MemberShape[] members)
    {
        var isOwn = IsOfApplication(type);
        var holdsResource = type.IsAssignableTo(typeof(IDisposable)) || TrivialCode.HasFinalizer(type);
        if (holdsResource && !isOwn)
            return null;
        HiddenConstructor[] candidates = [.. type.GetConstructors(ObjectShape.Own)
            .Where(constructor => !constructor.IsDefined(typeof(CompilerGeneratedAttribute)))
            .Where(constructor => isOwn || constructor.IsPublic)
            .Select(constructor => new HiddenConstructor(type, constructor, MembersFor(constructor, members)))
            .OrderByDescending(candidate => candidate.Arguments.Count(member => member is not null))];
        if (Array.Find(candidates, candidate => candidate.TakesMembers) is { } complete)
            return complete;
        var withoutConstructor = new HiddenConstructor(type, Constructor: null, Arguments: []);
        if (type.IsAssignableTo(typeof(Exception)))
            return withoutConstructor;
        if (!isOwn || holdsResource)
            return null;

        // Only a constructor gives other fields their initial values.
        return HasOnlyMembers(type, members) ? withoutConstructor : candidates.FirstOrDefault();
    }

    /// <summary>A peer can name any type. So a constructor that isn't public only runs for a member that leads to it.</summary>
    public void CheckPlace()
    {
        if (IsPublic || Type.IsAssignableTo(typeof(Exception)))
            return;
        if (!BelongsTo(Reading?.Declared) && !BelongsTo(Reading?.Contract.DeclaringType))
            throw new JsonSerializationException($"Unable to find a constructor to use for type {Type}.");
    }

    private static MemberShape?[] MembersFor(ConstructorInfo constructor, MemberShape[] members)
    {
        List<MemberShape?> arguments = [];
        foreach (var parameter in constructor.GetParameters())
            arguments.Add(MemberFor(parameter, [.. members.Except(arguments).OfType<MemberShape>()]));
        return [.. arguments];
    }

    /// <summary>The member that a parameter is stored in, or that has its name; null: none.</summary>
    private static MemberShape? MemberFor(ParameterInfo parameter, MemberShape[] members)
    {
        var fitting = Array.FindAll(members, member => member.Declared.IsAssignableTo(parameter.ParameterType));
        var field = FieldUse.ThatStores(parameter);
        return Array.Find(fitting, member => field is not null && member.IsIn(field)) ?? Array.Find(fitting, HasName);

        bool HasName(MemberShape member) =>
            string.Equals(member.Contract.UnderlyingName, parameter.Name, StringComparison.OrdinalIgnoreCase);
    }

    private static bool HasOnlyMembers(Type? type, MemberShape[] members)
    {
        if (type is null)
            return true;
        var fields = type.GetFields(ObjectShape.Own);
        return fields.All(field => members.Any(member => member.IsIn(field))) && HasOnlyMembers(type.BaseType, members);
    }

    private static bool IsOfApplication(Type type) => !TrivialCode.IsOfDotNet(type) && !ActorInternals.IsOfAkka(type);

    private bool BelongsTo(Type? named)
    {
        if (named is null)
            return false;
        var isRelated = named.Assembly == Type.Assembly || named.IsAssignableFrom(Type);
        if (isRelated && IsOfApplication(named))
            return true;
        return named.GenericTypeArguments.Append(named.GetElementType()).Any(BelongsTo);
    }
}
