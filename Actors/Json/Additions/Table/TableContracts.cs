using System.ComponentModel;
using Newtonsoft.Json.Linq;

namespace ActorUdp.Json;

/// <summary>Creates the contracts for the types of the table. The same ones write and read.</summary>
internal static class TableContracts
{
    /// <summary>
    /// Newtonsoft 13.0.1 writes these types with their <see cref="TypeConverter"/>, which drops seconds, and makes zero an empty
    /// text. Its reader understands the whole value, so that needs no mark.
    /// </summary>
    public static Conversion WholeTimes { get; } = new(read: null, (writer, value, _) => writer.WriteValue(TextOf(value)))
    {
        Types = new DefaultContractResolver().ResolveContract(typeof(TimeOnly)) is JsonStringContract
            ? [typeof(TimeOnly), typeof(TimeOnly?), typeof(DateOnly), typeof(DateOnly?)]
            : [],
    };

    /// <summary>Returns null if the table doesn't have the type.</summary>
    public static JsonContract? Create(JsonContract original)
    {
        var create = CollectionTable.CreatorOf(original);
        var isCreatedLast = CollectionTable.IsCreatedLast(original);
        var contract = TypeTable.Of(original) is { } substitute ? Create(original, substitute) : null as JsonContract;
        if (create is not null || isCreatedLast)
            contract ??= Contracts.Copy(original);
        if (isCreatedLast)
            contract!.IsReference = false;
        if (contract is JsonArrayContract list)
        {
            list.OverrideCreator = arguments => create!((IEnumerable)arguments[0]!);
            list.HasParameterizedCreator = true;
        }
        return contract;
    }

    private static string TextOf(object value)
    {
        var converter = TypeDescriptor.GetConverter(value);
        var text = converter.ConvertToInvariantString(value);
        return text is [_, ..] && value.Equals(converter.ConvertFromInvariantString(text)) ? text : $"{value:O}";
    }

    private static JsonObjectContract Create(JsonContract original, Substitute substitute)
    {
        var type = ObjectRules.TypeOf(original);

        // Akka's reader then delivers an empty value, and skips the parts.
        var isSkipped = original is JsonObjectContract;
        var empty = isSkipped ? original.DefaultCreator : null;
        var contract = new JsonObjectContract(original.UnderlyingType)
        {
            ExtensionDataGetter = value => Session.Current?.Add(type, PartsOf(value), isSkipped) ?? PartsOf(value),
            ExtensionDataValueType = typeof(JToken),
            ExtensionDataSetter = (_, name, _) => OnUnknown(name),
            OverrideCreator = parts => empty is null || parts.OfType<object>().Any() ? substitute.Create(parts) : empty(),
        };
        foreach (var (name, part) in substitute.Names.Zip(substitute.Parts))
        {
            Conversion optional = new((text, json) => Session.TryRead(text, $"{type}", () => json.Deserialize(text, part)));
            var isOptional = empty is not null && Contracts.AllowsConverter(part);
            contract.CreatorParameters.AddProperty(Contracts.NewMember(name, part, isOptional ? optional : null));
        }
        if (substitute.KeepsMembers && original is JsonObjectContract members)
        {
            foreach (var member in new ObjectRules(members).Members.Where(member => !member.IsDropped))
                contract.Properties.Add(Contracts.Copy(member.Property));
        }
        return contract;

        IEnumerable<KeyValuePair<object, object>> PartsOf(object value) => substitute.Names
            .Zip(substitute.Take(value), (name, part) => new KeyValuePair<object, object>(name, part!))
            .Where(part => part.Value is not null);

        void OnUnknown(string name)
        {
            if (name is ['$', .. var unknown])
                Session.Current?.Log.OnLoss($"{type}", $"This version of the type doesn't have the case {unknown}.");
        }
    }
}
