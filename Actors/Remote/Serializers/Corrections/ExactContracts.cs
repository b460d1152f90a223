using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.Serialization;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace ActorUdp.Remote.Serializers;

/// <summary>
/// The contracts for reading exact JSON: copies of the application's, which also restore what Akka's drop. Thread-safe.
/// </summary>
/// <param name="originals">The application's contracts.</param>
/// <param name="reader">The reader that uses the copies.</param>
internal sealed class ExactContracts(IContractResolver originals, ExactReader reader) : IContractResolver
{
    /// <summary>The member with the content of a <see cref="Substitute"/>.</summary>
    public const string ContentName = "=";

    /// <summary>The member with the owners and names of the members that refer to an object from inside it.</summary>
    public const string LinksName = "=$links";

    /// <summary>The member with the number of an <see cref="EarlyObject"/>.</summary>
    public const string EarlyName = "=$early";

    private static readonly MethodInfo _clone = typeof(object).GetMethod(nameof(MemberwiseClone), ObjectShape.Own)!;

    private readonly ConcurrentDictionary<Type, JsonContract> _contracts = new();
    private readonly ConcurrentDictionary<(Type, char), JsonContract> _marked = new();

    /// <summary>The member that says that another one is null, 0 or false. Its own value is null.</summary>
    public static string ZeroNameOf(MemberShape member) => "=" + member.Contract.PropertyName;

    /// <summary>Whether Akka's reader may not restore a collection, even if its JSON has all items.</summary>
    public static bool IsNeededFor(JsonContract collection) =>
        HasUntypedItems(collection)
        || MayHaveInitialItems(collection)
        || Substitutes.CreatorOf(collection.UnderlyingType) is not null;

    public JsonContract ResolveContract(Type type) => type is MarkedType marked
        ? _marked.GetOrAdd((marked.UnderlyingSystemType, marked.Mark), CreateMarked)
        : _contracts.GetOrAdd(type, static (own, self) => self.Create(own), this);

    // Akka's converter only reads the numbers in an ArrayList after the node has written one.
    private static bool HasUntypedItems(JsonContract collection) =>
        collection is JsonArrayContract { CollectionItemType: null } or JsonDictionaryContract { DictionaryValueType: null };

    // The message has the items that the constructor adds, too.
    private static bool MayHaveInitialItems(JsonContract collection)
    {
        var type = collection.CreatedType;
        return collection.DefaultCreator is not null
            && !TrivialCode.IsOfDotNet(type)
            && Items.AreChangeableIn(type)
            && !TrivialCode.Is(type.GetConstructor(ObjectShape.Own, []), type);
    }

    /// <summary>Copies a contract or a property, without the other contracts that Newtonsoft has remembered in it.</summary>
    private static T Copy<T>(T original)
        where T : class
    {
        var copy = (T)_clone.Invoke(original, null)!;
        for (var type = copy.GetType(); type is not null; type = type.BaseType)
        {
            foreach (var field in type.GetFields(ObjectShape.Own))
            {
                if (field.FieldType == typeof(JsonContract))
                    field.SetValue(copy, null);
                else if (field.GetValue(copy) is JsonPropertyCollection properties)
                    field.SetValue(copy, Copy(properties, (copy as JsonContract)!.UnderlyingType));
                else if (field.GetValue(copy) is List<SerializationCallback> callbacks)
                    field.SetValue(copy, callbacks.ToList());
            }
        }
        return copy;
    }

    private static JsonPropertyCollection Copy(JsonPropertyCollection properties, Type owner)
    {
        var copy = new JsonPropertyCollection(owner);
        foreach (var property in properties)
            copy.Add(Copy(property));
        return copy;
    }

    private static JsonProperty NewProperty(Type owner, string name, Type type, IValueProvider? setter) => new()
    {
        DeclaringType = owner,
        PropertyName = name,
        UnderlyingName = name,
        PropertyType = type,
        ValueProvider = setter,
        Writable = true,
        Required = Required.Default,
        NullValueHandling = NullValueHandling.Include,
        DefaultValueHandling = DefaultValueHandling.Include,
    };

    private JsonObjectContract CreateMarked((Type Type, char Mark) marked)
    {
        var original = originals.ResolveContract(marked.Type);
        return marked.Mark == MarkedType.Early ? CreateEarly(original) : CreateSubstitute(original);
    }

    private static JsonObjectContract CreateSubstitute(JsonContract original)
    {
        var type = original.UnderlyingType;
        var substitute = Substitutes.Of(type)
            ?? KeyedCollections.Of(original)?.Substitute
            ?? throw new JsonSerializationException($"A {type} can't be created from its content.");
        var contract = new JsonObjectContract(type);
        contract.CreatorParameters.Add(NewProperty(type, ContentName, substitute.Content, setter: null));
        contract.OverrideCreator = arguments =>
            substitute.Create(arguments[0] ?? throw new JsonSerializationException($"A {type} has no content."));
        return contract;
    }

    private JsonObjectContract CreateEarly(JsonContract original)
    {
        var type = original.UnderlyingType;
        if (original is not JsonObjectContract members || !ObjectShape.Of(members).CanBeEarly)
            throw new JsonSerializationException($"The members of a {type} refer to it, but it can't be created before them.");
        var contract = (JsonObjectContract)Create(type);
        UseCreator(contract, ObjectShape.Of(members));
        var early = NewProperty(type, EarlyName, typeof(object), setter: null);
        early.Converter = new EarlyObject(type);
        contract.CreatorParameters.Add(early);
        return contract;
    }

    private void UseCreator(JsonObjectContract contract, ObjectShape shape)
    {
        var type = ObjectShape.TypeOf(contract);
        var changed = shape.Hidden is { } hidden
            ? hidden.Arguments.Select(member => member is { CanBeSet: true } ? member : null)
            : contract.CreatorParameters.Select(parameter => Array.Find(shape.Members, member => IsChangedAs(member, parameter)));
        var constructor = shape.Hidden?.Constructor ?? shape.Constructor;
        var creator = new ExactCreator(type, constructor, [.. changed], reader.Values) { Hidden = shape.Hidden };
        contract.OverrideCreator = creator.Create;

        static bool IsChangedAs(MemberShape member, JsonProperty parameter) =>
            member.MayBeChanged && member.Parameter?.PropertyName == parameter.PropertyName;
    }

    private static void AddParameters(JsonObjectContract contract, HiddenConstructor hidden)
    {
        foreach (var (i, member) in hidden.Arguments.Index())
        {
            // No message has a member with such a name.
            var name = member?.Contract.PropertyName ?? $"=${i}";
            var parameter = NewProperty(contract.UnderlyingType, name, member?.Declared ?? typeof(ZeroMember), setter: null);
            parameter.Converter = member?.Converter;
            contract.CreatorParameters.Add(parameter);
        }
    }

    private JsonContract Create(Type type)
    {
        var original = originals.ResolveContract(type);
        var contract = Copy(original);
        if (type != typeof(object) && TypedValue.AreAllowedIn(type) && !reader.Converts(type))
            contract.Converter ??= new DeclaredAs(typeof(object));
        if (contract is JsonObjectContract members)
            RestoreMembers(members, (JsonObjectContract)original);
        else if (contract is JsonArrayContract or JsonDictionaryContract)
            RestoreItems(contract);
        else if (contract is JsonISerializableContract fields && type.IsAssignableTo(typeof(Exception)))
            RestoreException(fields);
        return contract;
    }

    private void RestoreException(JsonISerializableContract contract)
    {
        var create = contract.ISerializableCreator
            ?? (arguments => ExactCreator.CreateException(contract.UnderlyingType, arguments));
        contract.ISerializableCreator = arguments =>
            ExceptionProperties.Restore(create(arguments), (SerializationInfo)arguments[0]!, reader);
    }

    private void RestoreMembers(JsonObjectContract contract, JsonObjectContract original)
    {
        var type = ObjectShape.TypeOf(contract);
        if (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(ConvertedValue<>))
        {
            contract.Properties[0].Converter = new ConvertedValueReader(type.GenericTypeArguments[0]);
            return;
        }
        var shape = ObjectShape.Of(original);
        if (shape.Hidden is { } hidden)
            AddParameters(contract, hidden);
        var changesArguments = shape.Members.Any(member => member is { Role: MemberRole.Parameter, MayBeChanged: true });
        var mayFail = type.IsAssignableTo(typeof(Exception));
        if (shape.Hidden is not null || (shape.Constructor is not null && (changesArguments || mayFail)))
            UseCreator(contract, shape);
        foreach (var member in shape.Members)
        {
            var property = contract.Properties[member.Contract.PropertyName!];

            // Only these members show whether we have chosen a constructor that restores the object.
            var isChecked = member is { Role: MemberRole.Computed, IsComputedAnew: false } && shape.Hidden is not null;
            if (member.Role is MemberRole.Stored or MemberRole.Filled || member.MayShowPrivateState || isChecked)
                RestoredMember.Apply(property, member, reader);
            else if (member.Role == MemberRole.Computed)
                property.Ignored = true;
            else if (member.Contract.Writable)
                property.ValueProvider = reader.SetterOf(member);
            if (member.MayShowPrivateState)
                LateMember.Apply(property, contract);
            if (member.CanBeSet)
                Add(contract, ZeroNameOf(member), typeof(ZeroMember), new ZeroMember(member));
        }

        // Akka's converter would let a message name an actor, or another object of this node, as an owner.
        if (shape.IsCreatedLast)
            Add(contract, LinksName, typeof(object[]), new LinksMember(originals)).ItemConverter = new DeclaredAs(null);
    }

    private static JsonProperty Add(JsonObjectContract contract, string name, Type type, IValueProvider setter)
    {
        var property = NewProperty(contract.UnderlyingType, name, type, setter);

        // The application's converter for all members must not get it.
        if (contract.ItemConverter is not null)
            property.Converter = new DeclaredAs(null);
        if (!contract.Properties.Contains(name))
            contract.Properties.Add(property);
        return property;
    }

    private void RestoreItems(JsonContract contract)
    {
        if (contract is JsonArrayContract list && Substitutes.CreatorOf(ObjectShape.TypeOf(contract)) is { } create)
        {
            list.OverrideCreator = arguments => create((IEnumerable)arguments[0]!);
            list.HasParameterizedCreator = true;
        }
        if (HasUntypedItems(contract))
            ((JsonContainerContract)contract).ItemConverter ??= new DeclaredAs(typeof(object));
        if (MayHaveInitialItems(contract))
        {
            var createFilled = contract.DefaultCreator!;
            contract.DefaultCreator = () =>
            {
                var collection = createFilled();
                Items.TryFill(collection, Array.Empty<object>());
                return collection;
            };
        }
        if (contract is JsonDictionaryContract)
            contract.OnDeserializedCallbacks.Insert(0, (dictionary, _) => DecodeKeys(dictionary));
    }

    private void DecodeKeys(object dictionary)
    {
        if (dictionary is IDictionary untyped)
            DictionaryKeys.Decode(untyped, exact => reader.Read(exact, typeof(object)));
    }
}
