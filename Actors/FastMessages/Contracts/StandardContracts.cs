using System.Reflection;
using Akka.Util;
using Newtonsoft.Json;
using Newtonsoft.Json.Converters;
using Newtonsoft.Json.Serialization;

namespace ActorUdp.FastMessages.Contracts;

/// <summary>
/// The JSON contracts that Akka has without settings. They say which members a message has, in every format. A contract is
/// <i>standard</i> if no code of the application takes part in its JSON, except constructors, getters and setters. Thread-safe.
/// </summary>
internal static class StandardContracts
{
    private static readonly Resolver _resolver = new();
    private static readonly DiscriminatedUnionConverter _unions = new();

    /// <exception cref="UnfitTypeException">The contract isn't standard.</exception>
    public static JsonContract Of(Type type)
    {
        var contract = _resolver.ResolveContract(type);
        return FindOwnCode(contract) is { } problem ? throw new UnfitTypeException(problem) : contract;
    }

    /// <summary>The members that JSON has for a class or struct of the application.</summary>
    /// <exception cref="UnfitTypeException">The contract isn't standard, or JSON has something else than members.</exception>
    public static JsonProperty[] MembersOf(Type type)
    {
        if (_unions.CanConvert(type))
            throw new UnfitTypeException($"{type} is an F# union");
        var isReplaced = type.IsAssignableTo(typeof(ISurrogated)) || type.IsAssignableTo(typeof(ISurrogate));
        if (isReplaced || Of(type) is not JsonObjectContract { InternalConverter: null } contract)
            throw new UnfitTypeException($"{type} is no plain object: it is a collection, or has its own way to be serialized");
        return [.. contract.Properties.Where(IsSent)];
    }

    /// <summary>Whether JSON writes the values of a type without its name.</summary>
    public static bool IsUnnamed(Type type) =>
        _resolver.ResolveContract(type) is not JsonContainerContract { InternalConverter: null };

    /// <summary>The members that the application keeps out of JSON.</summary>
    public static IEnumerable<MemberInfo> IgnoredOf(Type type) =>
        ((JsonObjectContract)Of(type)).Properties.Where(property => property.Ignored).Select(MemberOf);

    public static MemberInfo MemberOf(JsonProperty property) => ObjectRules.MemberOf(property)!;

    /// <summary>Compares the contract that a node really uses with the standard one.</summary>
    /// <returns>Why they may give other values; null if they don't.</returns>
    public static string? FindDifference(JsonContract plain, JsonContract used)
    {
        var isSame = plain.GetType() == used.GetType() && used switch
        {
            JsonObjectContract members => HasSameMembers((JsonObjectContract)plain, members),
            JsonDictionaryContract dictionary => KeepsKeys(dictionary),
            _ => true,
        };
        return isSame ? FindOwnCode(used) : $"the contract resolver for JSON changes {plain.UnderlyingType}";
    }

    private static bool IsSent(JsonProperty property) => !property.Ignored && property.Readable;

    private static bool HasSameMembers(JsonObjectContract plain, JsonObjectContract used)
    {
        var count = 0;
        for (var i = 0; i < used.Properties.Count; i++)
        {
            var property = used.Properties[i];
            if (!IsSent(property))
                continue;

            // Newtonsoft reads names in any case.
            var original = plain.Properties.GetClosestMatchProperty(property.PropertyName!);
            if (original is null || !IsSent(original) || original.UnderlyingName != property.UnderlyingName)
                return false;
            count++;
        }
        return count == plain.Properties.Count(IsSent);
    }

    // Each resolver sets this function, so only its result shows whether it does anything.
    private static bool KeepsKeys(JsonDictionaryContract contract)
    {
        const string Key = "Any key_1234567890123456@example.com";
        return contract.DictionaryKeyResolver is not { } resolve || resolve(Key) == Key;
    }

    private static string? FindOwnCode(JsonContract contract)
    {
        var type = contract.UnderlyingType;
        if (contract.Converter is not null || contract is JsonContainerContract { ItemConverter: not null })
            return $"{type} has a converter for JSON";
        if (HasCallbacks(contract) || IsOwn(contract.DefaultCreator))
            return $"{type} has methods for JSON";
        if (contract is not JsonObjectContract members)
            return null;
        if (members.ExtensionDataGetter is not null || members.ExtensionDataSetter is not null)
            return $"{type} has extension data";
        if (IsOwn(members.OverrideCreator))
            return $"{type} has methods for JSON";
        var special = FindOwnCode(members.Properties) ?? FindOwnCode(members.CreatorParameters);
        return special is null ? null : $"{type}.{special.UnderlyingName} has attributes or methods for JSON";
    }

    private static JsonProperty? FindOwnCode(JsonPropertyCollection properties)
    {
        for (var i = 0; i < properties.Count; i++)
        {
            if (!properties[i].Ignored && !IsStandard(properties[i]))
                return properties[i];
        }
        return null;
    }

    private static bool IsStandard(JsonProperty property)
    {
        var hasOwnAccess = property.ValueProvider is { } access && !Makers.IsOfNewtonsoft(access.GetType());
        return !hasOwnAccess && property is
        {
            Converter: null,
            ItemConverter: null,
            ShouldSerialize: null,
            ShouldDeserialize: null,
            GetIsSpecified: null,
            SetIsSpecified: null,
        };
    }

    private static bool HasCallbacks(JsonContract contract) => contract is not
    {
        OnSerializingCallbacks.Count: 0,
        OnSerializedCallbacks.Count: 0,
        OnDeserializingCallbacks.Count: 0,
        OnDeserializedCallbacks.Count: 0,
    };

    private static bool IsOwn(Delegate? creator) => creator is not null && !Makers.IsOfNewtonsoft(creator);

    /// <summary>Like that of Akka's default serializer, which also uses private setters.</summary>
    private sealed class Resolver : DefaultContractResolver
    {
        protected override JsonProperty CreateProperty(MemberInfo member, MemberSerialization memberSerialization)
        {
            var property = base.CreateProperty(member, memberSerialization);
            property.Writable |= member is PropertyInfo { CanWrite: true };
            return property;
        }
    }
}
