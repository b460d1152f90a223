using System.Buffers;
using System.Collections;
using System.Collections.Specialized;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using Akka.Util;
using Newtonsoft.Json;
using Newtonsoft.Json.Converters;
using Newtonsoft.Json.Linq;
using Newtonsoft.Json.Serialization;
using JsonException = System.Text.Json.JsonException;
using JsonProperty = System.Text.Json.JsonProperty;

namespace ActorUdp.Remote.Serializers;

/// <summary>
/// Compares a message with the JSON that Akka's settings have made of it, and corrects what Akka's reader wouldn't restore. It
/// only follows the members of the JSON contracts. Owned by one thread.
/// </summary>
internal sealed class LossFinder
{
    // The shared pool keeps an array of each size for each thread, which a small heap can't afford for longer texts.
    private const int LargestPooled = 4 << 20;

    private static readonly JsonDocumentOptions _options = new() { MaxDepth = 1_024, CommentHandling = JsonCommentHandling.Skip };

    private readonly JsonRules _rules;
    private readonly ReceivedObjects _received;
    private readonly CorrectedText _text;
    private readonly ObjectNumbers? _numbers;
    private readonly StrongBox<int> _texts;

    // Some values are in Akka's text, but only the exact reader restores them.
    private bool _needsExactReader;

    private LossFinder(
        JsonRules rules, ReceivedObjects received, ReadOnlyMemory<byte> text, ObjectNumbers? numbers, StrongBox<int> texts)
    {
        _rules = rules;
        _received = received;
        _text = new(text);
        _numbers = numbers;
        _texts = texts;
    }

    /// <summary>Returns the text with corrections; null: Akka's reader restores the message from it.</summary>
    /// <param name="rules">The settings.</param>
    /// <param name="message">The message.</param>
    /// <param name="text">Akka's JSON.</param>
    /// <param name="numbers">Its objects; null if no converter has written a part of it.</param>
    public static byte[]? Correct(JsonRules rules, object message, ReadOnlyMemory<byte> text, ObjectNumbers? numbers) =>
        new LossFinder(rules, new(), text, numbers, new()).Correct(message, new(typeof(object)));

    private byte[]? Correct(object value, Place place)
    {
        JsonDocument document;
        try
        {
            document = JsonDocument.Parse(_text.Akkas, _options);
        }
        catch (JsonException)
        {
            // A converter has written something that only Newtonsoft reads.
            return null;
        }
        using (document)
        {
            Check(document.RootElement, value, place);
            if (_texts.Value > 0)
                _received.Update();
        }

        // The document has rented an array of the size of its text. Taking that out again leaves it to the collector.
        if (_text.Akkas.Length > LargestPooled)
            _ = ArrayPool<byte>.Shared.Rent(_text.Akkas.Length);
        return _needsExactReader || _text.IsChanged ? _text.ToMessage() : null;
    }

    private void Check(JsonElement json, object? value, Place place)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        if (value is null || json.ValueKind == JsonValueKind.Null)
            return;
        if (place.Declared == typeof(string) && !JsonMarshal.GetRawUtf8Value(json).Contains("\uFFFD"u8[0]))
            return;
        if (JsonHeads.NumberIn(json) is { } number)
        {
            CheckReference(json, number, value, place);
            return;
        }
        var contract = _rules.ContractOf(value.GetType());
        var isConvertedInPlace = place.Converter is not null
            || (place.Declared != contract.UnderlyingType && _rules.ConverterOf(_rules.ContractOf(place.Declared)) is not null);
        if (isConvertedInPlace)
        {
            CheckConverted(json);
            return;
        }
        var converter = _rules.ConverterOf(contract);
        var mark = MarkOf(json, value, contract, converter, place.Declared);
        if (mark is null)
        {
            CheckContent(json, value, contract, converter, place);
            return;
        }
        var name = JsonConvert.ToString(mark + _rules.NameOf(value is Type ? typeof(Type) : value.GetType()));
        _text.Insert(_text.StartOf(json), $"{{\"$type\":{name},\"Value\":");
        CheckContent(json, value, contract, converter, place);
        _text.Insert(_text.EndOf(json), "}");
    }

    /// <summary>Returns null if the value needs no <see cref="TypedValue"/>.</summary>
    private char? MarkOf(JsonElement json, object value, JsonContract contract, JsonConverter? converter, Type declared)
    {
        if (!TypedValue.AreAllowedIn(declared) || JsonHeads.Of(json, "$type"u8) is not null)
            return null;
        var isSimple = contract is JsonPrimitiveContract or JsonStringContract;
        char? mark = converter switch
        {
            null when contract is JsonStringContract || value is Uri => TypedValue.Converted,
            null when isSimple && value is not Enum && !TrivialCode.IsOfDotNet(value.GetType()) => TypedValue.Converted,
            null when isSimple && (declared != typeof(object) || !TypedValue.IsNeedless(value)) => TypedValue.Unconverted,
            KeyValuePairConverter => TypedValue.Unconverted,
            { CanRead: true, CanWrite: true } => TypedValue.Converted,
            { CanWrite: false } when isSimple => TypedValue.Converted,
            _ => null,
        };
        return mark is not null && _rules.ReadsTypedValues ? mark : null;
    }

    private void CheckContent(JsonElement json, object value, JsonContract contract, JsonConverter? converter, Place place)
    {
        if (converter is KeyValuePairConverter)
        {
            CheckPair(json, value, place);
        }
        else if (converter is not null || contract.OnSerializingCallbacks.Count > 0)
        {
            CheckConverted(json);
        }
        else if (value is ISurrogated surrogated)
        {
            CheckSurrogate(json, surrogated, place);
        }
        else if (contract is JsonPrimitiveContract or JsonStringContract)
        {
            SimpleLosses.CheckSimple(_text, json, value, place.Declared);
        }
        else if (value is JToken token)
        {
            SimpleLosses.CheckToken(_text, json, token, keepsMarks: token is JObject && place.Declared == typeof(object));
        }
        else if (!IsReadAsSent(json, value, place.Declared))
        {
            CheckConverted(json);
        }
        else if (Substitutes.Of(contract.UnderlyingType) is { } substitute)
        {
            UseSubstitute(json, value, contract.UnderlyingType, substitute, place);
        }
        else if (NeedsKeys(value, contract, place) && KeyedCollections.Of(contract) is { } keyed)
        {
            UseSubstitute(
                json, value, OrdinaryCollections.For(contract, place.Declared) ?? value.GetType(), keyed.Substitute, place);
        }
        else if (contract is JsonObjectContract members && json.ValueKind == JsonValueKind.Object)
        {
            CheckObject(json, value, members, isConverted: false);
        }
        else if (contract is JsonArrayContract list)
        {
            CheckList(json, value, list, place);
        }
        else if (contract is JsonDictionaryContract dictionary && json.ValueKind == JsonValueKind.Object)
        {
            CheckDictionary(json, value, dictionary, place);
        }
        else if (contract is JsonISerializableContract && value is Exception or StringBuilder)
        {
            CheckSerializable(json, value, place);
        }
        else
        {
            CheckConverted(json);
        }
    }

    // Without the names of types, the application has chosen to get the declared ones.
    private bool IsReadAsSent(JsonElement json, object value, Type declared) =>
        JsonHeads.Of(json, "$type"u8) is not null || _rules.ContractOf(declared).CreatedType == value.GetType();

    /// <summary>
    /// The application has decided what this part contains, so nothing that it has left out may be added. But objects that it has
    /// passed to the serializer still get their zeros.
    /// </summary>
    private void CheckConverted(JsonElement json)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        if (json.ValueKind == JsonValueKind.Array)
        {
            foreach (var item in json.EnumerateArray())
                CheckConverted(item);
        }
        if (json.ValueKind != JsonValueKind.Object)
            return;
        var value = JsonHeads.Of(json, "$type"u8) is null ? null : _numbers?.Find(JsonHeads.Of(json, "$id"u8)?.ToString());
        if (value is not null && _rules.ContractOf(value.GetType()) is JsonObjectContract contract)
        {
            if (Substitutes.Of(contract.UnderlyingType) is { } substitute)
                UseSubstitute(json, value, contract.UnderlyingType, substitute, new(typeof(object)));
            else
                CheckObject(json, value, contract, isConverted: true);
            return;
        }
        _received.Add(value, json);
        foreach (var property in json.EnumerateObject())
            CheckConverted(property.Value);
    }

    private bool NeedsKeys(object value, JsonContract contract, Place place)
    {
        if (contract is not (JsonArrayContract or JsonDictionaryContract))
            return false;

        // A substitute would have the items without their converter.
        if (place.Inner(typeof(object), (JsonContainerContract)contract).Converter is not null)
            return false;
        var becomesList = contract is JsonArrayContract && OrdinaryCollections.For(contract, place.Declared) is not null;
        return !becomesList && KeyedCollections.AreLostIn(value, contract, _rules);
    }

    /// <summary>Replaces the JSON of an object by its content.</summary>
    private void UseSubstitute(JsonElement json, object value, Type type, Substitute substitute, Place place)
    {
        if (!_rules.NamesTypes || place.Inner(typeof(object)).Converter is not null)
            return;
        _received.Add(value, json);
        var number = JsonHeads.Of(json, "$id"u8) is { } id ? $"\"$id\":{id.GetRawText()}," : "";
        var name = JsonConvert.ToString(MarkedType.Substitute + _rules.NameOf(type));
        var head = Encoding.UTF8.GetBytes($"{{{number}\"$type\":{name},\"{ExactContracts.ContentName}\":");
        _text.Replace(json, [.. head, .. WriteExact(substitute.Take(value), new(substitute.Content)), (byte)'}']);
    }

    /// <summary>The constructors of these types can't read the numbers that Akka's converter has marked.</summary>
    private void CheckSerializable(JsonElement json, object value, Place place)
    {
        _received.Add(value, json);
        foreach (var property in json.EnumerateObject())
        {
            var part = property.Value;
            if (JsonHeads.Of(part, "$"u8)?.ToString() is ['I', .. var digits])
                _text.Replace(part, digits);
            else if (part.ValueKind == JsonValueKind.String)
                SimpleLosses.CheckToken(_text, part, new JValue(part.GetString()), keepsMarks: false);
            else if (value is Exception outer && property.NameEquals(nameof(outer.InnerException)))
                Check(part, outer.InnerException, place.Inner(typeof(Exception)));
            else if (value is AggregateException all && property.NameEquals(nameof(all.InnerExceptions)))
                Check(part, all.InnerExceptions.ToArray(), place.Inner(typeof(Exception[])));
            else
                CheckConverted(part);
        }
        if (value is Exception exception && ExceptionProperties.Of(exception) is { Count: > 0 } own)
            AddProperties(json, own);
    }

    private void AddProperties(JsonElement json, Dictionary<string, object?> properties)
    {
        string exact;
        try
        {
            // Inside an exception, Newtonsoft would parse them without their types.
            exact = Convert.ToBase64String(WriteExact(properties, new(typeof(object)), isAlone: true));
        }
        catch (JsonSerializationException)
        {
            // They are no members of the contract, so they must not cost the message.
            return;
        }
        _text.Insert(_text.EndOf(json) - 1, $",\"{ExactContracts.ContentName}\":\"{exact}\"");
    }

    private void CheckSurrogate(JsonElement json, ISurrogated value, Place place)
    {
        // Akka's surrogates are made for Akka's settings.
        if (value is IActorRef || ActorInternals.IsOfAkka(value.GetType()))
            CheckConverted(json);
        else
            Check(json, value.ToSurrogate(_rules.System), place.Inner(typeof(object)));
    }

    private void CheckPair(JsonElement json, object pair, Place place)
    {
        var parts = pair.GetType().GetProperties().OrderBy(part => part.Name, StringComparer.Ordinal);
        foreach (var (part, property) in parts.Zip(json.EnumerateObject()))
            Check(property.Value, part.GetValue(pair), place.Inner(part.PropertyType));
    }

    private void CheckReference(JsonElement json, string number, object value, Place place)
    {
        if (_received.FindUnfinished(value) is { } unfinished)
        {
            Link(unfinished, place);
            return;
        }

        // The object was written inside a member that the receiver skips.
        if (!_received.Has(number))
            _text.Replace(json, WriteExact(value, place));
    }

    /// <summary>Lets the receiver set a member when the object that it refers to exists.</summary>
    private void Link(ReceivedObjects.Unfinished target, Place place)
    {
        if (place.Member?.Role == MemberRole.Filled)
            return;

        // Such an owner is the value of a member without a setter. The receiver's constructor creates it, with its references.
        if (place.Owner is not (null or ValueType) && JsonHeads.Of(place.OwnerJson, "$id"u8) is null)
            return;

        // The receiver only finds an owner with a number. A struct would be a copy.
        var number = place.Owner is null or ValueType ? null : JsonHeads.Of(place.OwnerJson, "$id"u8);
        if (place.Member is not { CanBeSet: true } || number is not { } owner)
        {
            target.MustBeEarly = true;
            return;
        }
        var name = JsonConvert.ToString(place.Member.Contract.PropertyName);
        var reference = ReferenceEquals(place.Owner, target.Value) ? "true" : $"{{\"$ref\":{owner.GetRawText()}}}";
        (target.Links ??= []).Add($"{reference},{name}");
    }

    private void CheckObject(JsonElement json, object value, JsonObjectContract contract, bool isConverted)
    {
        _received.Add(value, json);
        var shape = ObjectShape.Of(contract);
        _needsExactReader |= shape.Hidden is not null;
        if (shape.IsCreatedLast)
            _received.Begin(value);

        // Newtonsoft writes the members in the order of the contract.
        var properties = json.EnumerateObject();
        var end = _text.StartOf(json) + 1;
        var hasNext = properties.MoveNext();
        for (; hasNext && JsonHeads.IsHead(properties.Current); hasNext = properties.MoveNext())
            end = _text.EndOf(properties.Current.Value);
        var endOfHead = end;
        List<MemberShape>? zeros = null;
        foreach (var member in shape.Members)
        {
            var place = new Place(member.Declared, member, value, json) { Converter = member.Converter };
            if (hasNext && properties.Current.NameEquals(member.Name))
            {
                CheckMember(properties.Current.Value, place, isConverted);
                end = _text.EndOf(properties.Current.Value);
                hasNext = properties.MoveNext();
            }
            else if (CheckOmitted(end, place, isConverted))
            {
                (zeros ??= []).Add(member);
            }
        }
        for (; hasNext; hasNext = properties.MoveNext())
            CheckConverted(properties.Current.Value);

        foreach (var member in zeros ?? [])
            _text.InsertMember(json, _text.EndOf(json) - 1, ExactContracts.ZeroNameOf(member), "null"u8);
        var unfinished = shape.IsCreatedLast ? _received.End() : null;
        if (unfinished?.Links is { } links)
            _text.Insert(_text.EndOf(json) - 1, $",\"{ExactContracts.LinksName}\":[{string.Join(',', links)}]");
        if (unfinished is { MustBeEarly: true } && _rules.NamesTypes)
            MakeEarly(json, value, endOfHead);
    }

    /// <summary>Lets the receiver allocate an object before it reads the arguments of its constructor.</summary>
    private void MakeEarly(JsonElement json, object value, int endOfHead)
    {
        var number = JsonHeads.Of(json, "$id"u8)!.Value;
        var name = JsonConvert.ToString(MarkedType.Early + _rules.NameOf(value.GetType()));
        var head = $"\"$type\":{name},\"{ExactContracts.EarlyName}\":{number.GetRawText()}";
        _text.ReplaceEarlier(_text.StartOf(json) + 1, endOfHead, head);
    }

    private void CheckMember(JsonElement json, Place place, bool isConverted)
    {
        var member = place.Member!;
        if (member.Role == MemberRole.Computed)
        {
            // Akka's reader would fail if it can't create the value, and repeat the items of a collection.
            _needsExactReader |= member.IsReadForConstructor && JsonHeads.Of(json, "$type"u8) is not null;
            if (!member.MayShowPrivateState)
                return;
        }
        _needsExactReader |= member.NeedsExactReader;
        if (member.IsExactIfWritten)
            return;
        if (!isConverted && member.TryGet(place.Owner!, out var value))
            Check(json, value, place);
        else
            CheckConverted(json);
    }

    /// <summary>
    /// Inserts a member that Akka's settings have left out. Returns true instead if it is zero, and must be set.
    /// </summary>
    private bool CheckOmitted(int offset, Place place, bool isConverted)
    {
        var member = place.Member!;
        var owner = place.Owner!;
        var contract = member.Contract;
        if (!member.MayBeLostIfOmitted || contract.Ignored || _rules.Populates(contract))
            return false;
        if (contract.ShouldSerialize?.Invoke(owner) == false || contract.GetIsSpecified?.Invoke(owner) == false)
            return false;
        if (!member.TryGet(owner, out var value) || member.IsOmittedByChoice(value))
            return false;
        if (Zero.Is(value, contract.PropertyType!))
            return member.MayHaveInitialValue;
        if (!isConverted && member.IsOmittedByAkka(value!))
            _text.InsertMember(place.OwnerJson, offset, contract.PropertyName!, WriteExact(value!, place));
        return false;
    }

    private void CheckList(JsonElement json, object list, JsonArrayContract contract, Place place)
    {
        _received.Add(list, json);
        _needsExactReader |= ExactContracts.IsNeededFor(contract);
        var values = JsonHeads.Of(json, "$values"u8) ?? json;
        if (values.ValueKind != JsonValueKind.Array)
            return;
        UseOrdinaryType(json, contract, place);
        if (list.GetType() == typeof(NameValueCollection))
        {
            var texts = Substitutes.ItemsOf((NameValueCollection)list)
                .Select(text => text is null ? "null" : ExactReader.Text.Verbatim(text));
            _text.Replace(values, $"[{string.Join(',', texts)}]");
            return;
        }
        var item = place.Inner(contract.CollectionItemType ?? typeof(object), contract);
        var rank = list is Array array ? array.Rank : 1;
        var elements = values.EnumerateArray().AsEnumerable();
        for (var i = 1; i < rank; i++)
            elements = elements.SelectMany(row => row.EnumerateArray());

        // Another enumeration of a query or an iterator could have other results.
        object?[] items = list is IEnumerator or IQueryable ? [] : [.. ((IEnumerable)list).Cast<object?>()];
        if (items.Length != elements.Count())
        {
            CheckConverted(values);
            return;
        }
        foreach (var (element, value) in elements.Zip(items))
            Check(element, value, item);
    }

    private void CheckDictionary(JsonElement json, object dictionary, JsonDictionaryContract contract, Place place)
    {
        JsonProperty[] properties = [.. json.EnumerateObject()];
        var entries = DictionaryKeys.EntriesOf(dictionary);
        var head = properties.Length - entries.Count;
        if (head < 0 || !properties.Take(head).All(JsonHeads.IsHead))
        {
            CheckConverted(json);
            return;
        }
        _needsExactReader |= ExactContracts.IsNeededFor(contract);

        // Akka's reader fails if a dictionary that can't be changed has a number.
        if (head > 1 && dictionary is IDictionary { IsReadOnly: true })
            _text.Remove(_text.StartOf(json) + 1, _text.EndOf(properties[0].Value) + 1);
        else if (head > 0)
            _received.Add(dictionary, json);
        UseOrdinaryType(json, contract, place);
        var item = place.Inner(contract.DictionaryValueType ?? typeof(object), contract);
        var keys = contract.DictionaryKeyType ?? typeof(object);
        foreach (var (property, entry) in properties.Skip(head).Zip(entries))
        {
            CheckKey(JsonMarshal.GetRawUtf8PropertyName(property), entry.Key, keys, place);
            Check(property.Value, entry.Value, item);
        }
    }

    private void UseOrdinaryType(JsonElement json, JsonContract collection, Place place)
    {
        if (JsonHeads.Of(json, "$type"u8) is { } name && OrdinaryCollections.For(collection, place.Declared) is { } ordinary)
            _text.Replace(name, JsonConvert.ToString(_rules.NameOf(ordinary)));
    }

    private void CheckKey(ReadOnlySpan<byte> json, object key, Type declared, Place place)
    {
        if (DictionaryKeys.NeedsEncoding(key, declared))
        {
            var exact = WriteExact(key, place.Inner(typeof(object)), isAlone: true);
            _text.Replace(json, Encoding.UTF8.GetBytes(DictionaryKeys.Encode(exact)));
        }
        else if (key is string or char)
        {
            SimpleLosses.CheckText(_text, json, key.ToString());
        }
        else if (key is TimeOnly time)
        {
            _text.Replace(json, Encoding.UTF8.GetBytes($"{time:O}"));
        }
    }

    /// <summary>Returns the exact JSON of a value that Akka's text doesn't have at this place.</summary>
    /// <param name="value">The value.</param>
    /// <param name="place">The place.</param>
    /// <param name="isAlone">Whether the receiver reads it without the other objects of the message.</param>
    private byte[] WriteExact(object value, Place place, bool isAlone = false)
    {
        if (IsMarkedInVain(value, place))
            return Encoding.UTF8.GetBytes($"\"{Convert.ToString(value, CultureInfo.InvariantCulture)}\"");
        var received = isAlone ? new() : _received;
        var numbers = new ObjectNumbers($"{++_texts.Value}.", received.Numbers);
        var text = _rules.Write(value, numbers, place.Converter);
        var corrected = new LossFinder(_rules, received, text, numbers, _texts).Correct(value, place);
        return corrected is null ? text : [.. JsonCorrections.Apply(corrected)];
    }

    // Akka's converter would mark the number, but doesn't read the declared type.
    private bool IsMarkedInVain(object value, Place place) => value is int or float or decimal
        && place.Converter is null
        && !NumberConverter.Converts(place.Declared)
        && !TypedValue.AreAllowedIn(place.Declared)
        && _rules.ConverterOf(_rules.ContractOf(value.GetType())) is null;

    /// <summary>Where a value is.</summary>
    /// <param name="Declared">The type as which it is read.</param>
    /// <param name="Member">The member that is the value, or contains it; null: the message.</param>
    /// <param name="Owner">The object with the member, if the member is the value itself.</param>
    /// <param name="OwnerJson">The JSON of that object.</param>
    private readonly record struct Place(
        Type Declared, MemberShape? Member = null, object? Owner = null, JsonElement OwnerJson = default)
    {
        /// <summary>The converter that the application has given to the place, rather than to a type.</summary>
        public JsonConverter? Converter { get; init; }

        public Place Inner(Type declared, JsonContainerContract? container = null) => new(declared, Member)
        {
            Converter = (Owner is null ? null : Member!.Contract.ItemConverter) ?? container?.ItemConverter,
        };
    }
}
