using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using ActorUdp.FastMessages.Contracts;
using MemoryPack;

namespace ActorUdp.FastMessages.Packed;

/// <summary>
/// Finds the values in a message that MemoryPack would change. It only knows declared types, so it loses derived types and
/// comparers. Most members can have neither, and need no check.
/// </summary>
/// <param name="json">The node's settings; null: there are none.</param>
internal sealed class PackedValues(DefaultJson? json)
{
    /// <summary>Returns the check for a type that has a <see cref="PackedSchema"/>; null: all of its values fit.</summary>
    public ValueCheck? CheckOf(Type type) => CheckOf(type, hasComparer: false);

    private static ValueCheck? Both(ValueCheck? first, ValueCheck? second)
    {
        if (first is null || second is null)
            return first ?? second;
        return value => first(value) ?? second(value);
    }

    private static Type? ItemsOf(Type type) => type.IsArray
        ? type.GetElementType()
        : type.GetInterfaces().Append(type).FirstOrDefault(other => Is(other, typeof(IEnumerable<>)))?.GenericTypeArguments[0];

    private static bool Is(Type type, Type definition) => type.IsGenericType && type.GetGenericTypeDefinition() == definition;

    /// <param name="type">The declared type.</param>
    /// <param name="hasComparer">Whether an attribute tells MemoryPack the comparer.</param>
    private ValueCheck? CheckOf(Type type, bool hasComparer)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        if (type == typeof(IActorRef) || PackedMembers.IsCopied(type))
            return null;
        if (type.IsArray || Makers.IsOfDotNet(type))
        {
            // MemoryPack chooses the class for an interface. Four zeros are an empty collection.
            var arriving = type.IsInterface ? MemoryPackSerializer.Deserialize(type, new byte[sizeof(int)])!.GetType() : type;
            var comparer = hasComparer ? null : Comparers.CheckOf(arriving);
            return Both(CheckOfType(type, arriving, comparer), CheckOfContent(type));
        }
        return type.IsAbstract ? CheckOfUnion(type) : Both(CheckOfType(type, type, null), CheckOfMembers(PackedMembers.Of(type)));
    }

    /// <param name="declared">The type of the member.</param>
    /// <param name="arriving">The type that MemoryPack creates.</param>
    /// <param name="then">The check for objects of that type.</param>
    private ValueCheck? CheckOfType(Type declared, Type arriving, ValueCheck? then)
    {
        // .NET chooses the classes of frozen collections and of Type.
        if (arriving.IsAbstract || !ValueChecks.MayBeDerived(declared))
            return then;
        return value =>
        {
            if (value.GetType() == arriving)
                return then?.Invoke(value);
            return declared.IsInterface
                ? RareCollection.FindChange(value, json)
                : $"contains {value.GetType()} where {declared} is declared";
        };
    }

    private ValueCheck? CheckOfContent(Type type)
    {
        if (ItemsOf(type) is { } item)
            return CheckOfItems(item);
        if (type.IsAssignableTo(typeof(ITuple)) || Is(type, typeof(KeyValuePair<,>)))
            return CheckOfMembers(PackedMembers.Of(type));
        return type.GenericTypeArguments.Any(argument => CheckOf(argument) is not null)
            ? throw new UnfitTypeException($"{type} may contain objects that MemoryPack would change")
            : null;
    }

    private ValueCheck? CheckOfItems(Type item)
    {
        if (CheckOf(item) is not { } check)
            return null;
        return items =>
        {
            foreach (var value in (IEnumerable)items)
            {
                if (value is not null && check(value) is { } problem)
                    return problem;
            }
            return null;
        };
    }

    // MemoryPack itself refuses other types.
    private ValueCheck CheckOfUnion(Type union)
    {
        var cases = PackedMembers.CasesOf(union).Distinct().ToDictionary(type => type, CheckOf);
        return value => cases.GetValueOrDefault(value.GetType())?.Invoke(value);
    }

    private ValueCheck? CheckOfMembers(MemberInfo[] members) => members.Select(CheckOfMember).Aggregate((ValueCheck?)null, Both);

    private ValueCheck? CheckOfMember(MemberInfo member)
    {
        var hasComparer = member.CustomAttributes.Any(
            attribute => Is(attribute.AttributeType, typeof(OrdinalIgnoreCaseStringDictionaryFormatter<>)));
        if (CheckOf(PackedMembers.TypeOf(member), hasComparer) is not { } check)
            return null;
        var get = ValueChecks.GetterOf(member);
        return owner => get(owner) is { } value ? check(value) : null;
    }
}
