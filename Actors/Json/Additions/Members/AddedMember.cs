using Newtonsoft.Json.Linq;

namespace ActorUdp.Json;

/// <summary>What a member gets beyond Akka's JSON. Newtonsoft's contracts and compiled code both follow it.</summary>
/// <param name="Name">Its type and its name, for the log.</param>
/// <param name="ZeroName">The name that says in a text that it is 0, <c>false</c> or <c>null</c>.</param>
/// <param name="Stored">The readonly field that gets its value; null: it has a setter.</param>
/// <param name="TakesZero">Whether the reader follows <paramref name="ZeroName"/>.</param>
/// <param name="WritesZero">Whether the writer adds that name where Akka leaves the member out.</param>
/// <param name="Plain">Compares its values.</param>
internal sealed record AddedMember(
    string Name, string ZeroName, FieldInfo? Stored, bool TakesZero, bool WritesZero, PlainData Plain)
{
    public const char ZeroPrefix = '=';

    private static readonly Conversion _zero = new((json, _) => JToken.ReadFrom(json), (json, _, _) => json.WriteValue(0));

    /// <summary>Returns null if the member stays as Akka has it.</summary>
    public static AddedMember? Of(JsonObjectContract contract, ObjectRules owner, MemberRule rule, PlainData plain)
    {
        // Akka's reader must skip what is added.
        if (contract is not { ExtensionDataSetter: null, MissingMemberHandling: not MissingMemberHandling.Error })
            return null;

        // A struct is one value. If no member shows one of its fields, storing the others would damage it.
        var isWhole = !owner.Type.IsValueType || owner.IsShownBy(owner.Members);
        var isStored = rule is { IsReadonlyField: true, HasPlainJson: true } && isWhole && plain.IsPlain(rule.Type);
        var isSet = rule is { HasPlainSetter: true, Parameter: < 0, Property: { ShouldDeserialize: null, SetIsSpecified: null } };

        // With these settings, the application has chosen what is left out.
        var isChosen = contract.ItemNullValueHandling is not null
            || rule.Property is not { NullValueHandling: null, DefaultValueHandling: null };
        var takesZero = (isStored || isSet) && !isChosen && rule.OmitsZero;
        var name = ZeroPrefix + rule.Property.PropertyName;
        if ((!isStored && !takesZero) || contract.ItemConverter is not null || contract.Properties.Contains(name))
            return null;
        return new(owner.NameOf(rule), name, isStored ? rule.Field : null, takesZero, takesZero && owner.HasInitialValues, plain);
    }

    /// <summary>Under its own name, a zero would reach converters, and Akka's reader would fail for some structs.</summary>
    public JsonProperty NewZero(Access access) => Contracts.NewMember(ZeroName, typeof(object), _zero, access);

    /// <summary>Stores a value after all code of the application has run for its owner, and returns that owner.</summary>
    public object Store(object owner, object? value)
    {
        var own = Stored!.GetValue(owner);

        // The field may have a narrower type than its property.
        var fits = value is null || Stored.FieldType.IsInstanceOfType(value);
        if (fits && !Plain.AreSame(own, value) && Plain.IsPlainValue(own))
            Stored.SetValue(owner, value);
        return owner;
    }
}
