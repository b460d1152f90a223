using System.Runtime.CompilerServices;

namespace ActorUdp.Json;

/// <summary>
/// The contract of an exception, which has its <see cref="ExceptionState"/> in one more member. Akka's reader can't read a
/// <c>[Serializable]</c> exception, and creates others like ordinary objects. Only those keep Akka's members.
/// </summary>
internal sealed class ExceptionContract(Type type, ExceptionState content, PlainData plain)
{
    // The exceptions for which no constructor has run yet.
    private static readonly ConditionalWeakTable<object, object?> _blank = [];

    /// <summary>Returns null for other types, and for an exception that has its own JSON.</summary>
    public static JsonObjectContract? Create(JsonContract original, IMemberChanges members)
    {
        var type = original.UnderlyingType;
        if (!ExceptionState.Fits(original))
            return null;
        var own = new ExceptionContract(type, new(original, members.Plain), members.Plain);
        var contract = original is JsonObjectContract akkas && new ObjectRules(akkas) is { Constructor: not null } rules
            ? own.KeepMembers(akkas, rules, members)
            : new JsonObjectContract(type) { DefaultCreator = () => own.Construct(constructor: null, []) };

        // Newtonsoft would write a reference to the exception itself.
        var access = new Access(exception => new StrongBox<object>(exception), own.Restore);
        contract.Properties.Add(Contracts.NewMember("$exception", typeof(object), new Conversion(own.Read, own.Write), access));
        return contract;
    }

    private void Write(JsonWriter writer, object box, JsonSerializer serializer)
    {
        var state = content.Take((Exception)((IStrongBox)box).Value!);
        writer.WriteStartObject();
        foreach (var (name, part) in Session.Current?.Add(type, state, isSkipped: true) ?? state)
        {
            // A tuple names the type of a simple value.
            var own = part is Type ? typeof(Type) : part?.GetType();
            var isNamed = part is null || SimpleTypes.KeepsTypeAsObject(part)
                || (!own!.IsValueType && plain.Originals.ResolveContract(own) is JsonContainerContract);
            writer.WritePropertyName(name);
            serializer.Serialize(writer, isNamed ? part : Activator.CreateInstance(typeof(Tuple<>).MakeGenericType(own!), part));
        }
        writer.WriteEndObject();
    }

    private Dictionary<string, object?> Read(JsonReader reader, JsonSerializer serializer)
    {
        if (reader.TokenType != JsonToken.StartObject)
            throw new JsonSerializationException($"The state of a {type} is no object.");
        Dictionary<string, object?> state = [];
        while (reader.Read() && reader is { TokenType: JsonToken.PropertyName, Value: string name } && reader.Read())
        {
            // A part that the receiver can't create is left out, so that the failure still arrives.
            var isOptional = name.StartsWith(ExceptionState.MemberPrefix) && reader.TokenType != JsonToken.Null;
            var part = Session.TryRead(reader, $"a part of {type}", () => serializer.Deserialize<object>(reader));
            if (part is not null || !isOptional)
                state[name] = part is ITuple { Length: 1 } typed ? typed[0] : part;
        }
        return state;
    }

    private void Restore(object target, object? state)
    {
        var isConstructed = !_blank.Remove(target);
        var storesFields = Session.Current?.Stored is not null;
        try
        {
            if (content.Restore((Exception)target, (Dictionary<string, object?>)state!, isConstructed, storesFields) is { } lost)
                Session.Current?.Log.OnLoss($"{type}.{lost.Name}", "Its exception is created without a constructor.");
        }
        catch (Exception e) when (isConstructed)
        {
            Session.Current?.Log.OnLoss($"{type}", $"Its state can't be read: {e.Message}");
        }
    }

    private JsonObjectContract KeepMembers(JsonObjectContract original, ObjectRules rules, IMemberChanges members)
    {
        var contract = Contracts.Copy(original);
        members.Apply(original, contract);
        foreach (var rule in rules.Members)
        {
            // The state has the inner exception, too, and a chain would double at each level.
            var isInState = rule is { IsDropped: true, Property.UnderlyingName: nameof(Exception.InnerException) };
            contract.Properties[rule.Property.PropertyName!].ShouldSerialize = target =>
                !isInState && Session.Current?.IsFailure != true && rule.Property.ShouldSerialize?.Invoke(target) != false;
        }
        if (!rules.UsesParameters)
            contract.CreatorParameters.Clear();
        contract.OverrideCreator = arguments => Construct(rules.Constructor, arguments);
        return contract;
    }

    private object Construct(ConstructorInfo? constructor, object?[] arguments)
    {
        try
        {
            if (constructor is not null && Session.Current is not { IsFailure: true })
                return constructor.Invoke(arguments);
        }
        catch (TargetInvocationException)
        {
            // The constructors of exceptions often take objects that they only describe.
        }
        var blank = RuntimeHelpers.GetUninitializedObject(type);
        _blank.Add(blank, null);
        return blank;
    }
}
