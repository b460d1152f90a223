using System.Collections;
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
/// Compares a message with the JSON that Akka's settings have made of it, and corrects what Akka's reader wouldn't restore. It only
/// follows the members of the JSON contracts. Owned by one thread.
/// </summary>
internal sealed class LossFinder
{
    private static readonly JsonDocumentOptions _options = new() { MaxDepth = 1_024, CommentHandling = JsonCommentHandling.Skip };

    private readonly JsonRules _rules;
    private readonly ReceivedObjects _received;
    private readonly ReadOnlyMemory<byte> _text;
    private readonly ObjectNumbers? _numbers;
    private readonly StrongBox<int> _texts;
    private readonly JsonCorrections _corrections = new();

    // Some values are in Akka's text, but only the exact reader restores them.
    private bool _needsExactReader;

    private LossFinder(JsonRules rules, ReceivedObjects received, ReadOnlyMemory<byte> text, ObjectNumbers? numbers, StrongBox<int> texts)
    {
        _rules = rules;
        _received = received;
        _text = text;
        _numbers = numbers;
        _texts = texts;
    }

    /// <summary>Returns the text with corrections; null: Akka's reader restores the message from it.</summary>
    /// <param name="rules">The settings.</param>
    /// <param name="message">The message.</param>
    /// <param name="text">Akka's JSON.</param>
    /// <param name="numbers">Its objects; null if no converter has written a part of it.</param>
    /// <exception cref="JsonSerializationException">A member would arrive changed.</exception>
    public static byte[]? Correct(JsonRules rules, object message, ReadOnlyMemory<byte> text, ObjectNumbers? numbers) =>
        new LossFinder(rules, new(), text, numbers, new()).Correct(message, new(typeof(object)));

    /// <summary>The value of <c>$id</c>, <c>$ref</c>, <c>$type</c> or <c>$values</c>, which precede the members.</summary>
    public static JsonElement? HeadOf(JsonElement json, ReadOnlySpan<byte> name)
    {
        if (json.ValueKind != JsonValueKind.Object)
            return null;
        foreach (var property in json.EnumerateObject())
        {
            if (property.NameEquals(name))
                return property.Value;
            if (!IsHead(property))
                break;
        }
        return null;
    }

    private static bool IsHead(JsonProperty property) => property.NameEquals("$id"u8) || property.NameEquals("$type"u8);

    /// <summary>The number of the object that a reference stands for; null: the JSON is no reference.</summary>
    private static string? NumberIn(JsonElement json)
    {
        if (json.ValueKind != JsonValueKind.Object || json.GetPropertyCount() != 1)
            return null;
        return HeadOf(json, "$ref"u8)?.ToString();
    }

    private static byte[] Bytes(string json) => Encoding.UTF8.GetBytes(json);

    private byte[]? Correct(object value, Place place)
    {
        JsonDocument document;
        try
        {
            document = JsonDocument.Parse(_text, _options);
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
        return _needsExactReader || _corrections.Count > 0 ? _corrections.AppendTo(_text.Span) : null;
    }

    private void Check(JsonElement json, object? value, Place place)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        if (value is null || json.ValueKind == JsonValueKind.Null)
            return;
        if (place.Declared == typeof(string) && !JsonMarshal.GetRawUtf8Value(json).Contains("\uFFFD"u8[0]))
            return;
        if (NumberIn(json) is { } number)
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
        if (mark is not null)
            Insert(StartOf(json), $"{{\"$type\":{JsonConvert.ToString(mark + _rules.NameOf(value is Type ? typeof(Type) : value.GetType()))},\"Value\":");
        CheckContent(json, value, contract, converter, place);
        if (mark is not null)
            Insert(EndOf(json), "}");
    }

    /// <summary>Returns null if the value needs no <see cref="TypedValue"/>.</summary>
    private char? MarkOf(JsonElement json, object value, JsonContract contract, JsonConverter? converter, Type declared)
    {
        if (!TypedValue.AreAllowedIn(declared) || HeadOf(json, "$type"u8) is not null)
            return null;
        var isSimple = contract is JsonPrimitiveContract or JsonStringContract;
        char? mark = converter switch
        {
            null when contract is JsonStringContract => TypedValue.Converted,
            null when isSimple && value is not Enum && !PlainCode.IsOfDotNet(value.GetType()) => TypedValue.Converted,
            null when isSimple && (declared != typeof(object) || !TypedValue.IsNeedless(value)) => TypedValue.Plain,
            KeyValuePairConverter => TypedValue.Plain,
            { CanRead: true, CanWrite: true } => TypedValue.Converted,
            { CanWrite: false } when isSimple => TypedValue.Converted,
            _ => null,
        };
        return mark is not null && _rules.ReadsTypedValues ? mark : null;
    }

    private void CheckContent(JsonElement json, object value, JsonContract contract, JsonConverter? converter, Place place)
    {
        if (converter is KeyValuePairConverter)
            CheckPair(json, value, place);
        else if (converter is not null || contract.OnSerializingCallbacks.Count > 0)
            CheckConverted(json);
        else if (value is ISurrogated surrogated)
            CheckSurrogate(json, surrogated, place);
        else if (contract is JsonPrimitiveContract or JsonStringContract)
            CheckSimple(json, value, place.Declared);
        else if (value is JToken token)
            CheckToken(json, token, keepsMarks: token is JObject && place.Declared == typeof(object));
        else if (!IsReadAsSent(json, value, place.Declared))
            CheckConverted(json);
        else if (contract is JsonObjectContract members && json.ValueKind == JsonValueKind.Object)
            CheckObject(json, value, members, isConverted: false);
        else if (contract is JsonArrayContract list)
            CheckList(json, value, list, place);
        else if (contract is JsonDictionaryContract dictionary && json.ValueKind == JsonValueKind.Object)
            CheckDictionary(json, value, dictionary, place);
        else
            CheckConverted(json);
    }

    // Without the names of types, the application has chosen to get the declared ones.
    private bool IsReadAsSent(JsonElement json, object value, Type declared) =>
        HeadOf(json, "$type"u8) is not null || _rules.ContractOf(declared).CreatedType == value.GetType();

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
        var value = HeadOf(json, "$type"u8) is null ? null : _numbers?.Find(HeadOf(json, "$id"u8)?.ToString());
        if (value is not null && _rules.ContractOf(value.GetType()) is JsonObjectContract contract)
        {
            CheckObject(json, value, contract, isConverted: true);
            return;
        }
        _received.Add(value, json);
        foreach (var property in json.EnumerateObject())
            CheckConverted(property.Value);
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

    private void CheckSimple(JsonElement json, object value, Type declared)
    {
        if (value is string or char)
        {
            CheckText(JsonMarshal.GetRawUtf8Value(json), value.ToString());
        }
        else if (value is decimal { Scale: 0 } number && declared == typeof(decimal?))
        {
            // Newtonsoft adds a digit behind the point.
            Replace(json, Bytes(number.ToString(CultureInfo.InvariantCulture)));
        }
        else if (value is TimeOnly time && json.ValueKind == JsonValueKind.String)
        {
            // Newtonsoft 13.0.1 leaves the seconds out.
            if (!TimeOnly.TryParse(json.GetString(), CultureInfo.InvariantCulture, out var read) || read != time)
                Replace(json, Bytes($"\"{time:O}\""));
        }
    }

    /// <summary>Keeps a text from becoming a date, and a marked number from becoming an object.</summary>
    /// <param name="json">The JSON.</param>
    /// <param name="token">A part of a document that the application has as Newtonsoft's objects.</param>
    /// <param name="keepsMarks">Whether Akka's reader restores the numbers that its converter has marked.</param>
    private void CheckToken(JsonElement json, JToken token, bool keepsMarks)
    {
        if (token is JObject members && json.ValueKind == JsonValueKind.Object)
        {
            foreach (var (property, member) in json.EnumerateObject().Zip(members.PropertyValues()))
                CheckToken(property.Value, member, keepsMarks);
        }
        else if (token is JArray items && json.ValueKind == JsonValueKind.Array)
        {
            foreach (var (element, item) in json.EnumerateArray().Zip(items))
                CheckToken(element, item, keepsMarks);
        }
        else if (token is JValue { Type: JTokenType.String, Value: string text } && !TypedValue.IsNeedless(text))
        {
            if (json.ValueKind == JsonValueKind.String && json.ValueEquals(text))
                Replace(json, Bytes(ExactReader.Text.Verbatim(text)));
        }
        else if (token is JValue { Value: int or float or decimal } && !keepsMarks && HeadOf(json, "$"u8) is not null)
        {
            Replace(json, Bytes(token.ToString(Formatting.None)));
        }
    }

    // UTF-8 has the replacement character for half of a surrogate pair.
    private void CheckText(ReadOnlySpan<byte> json, ReadOnlySpan<char> text)
    {
        var replacement = "\uFFFD"u8;
        for (var at = json.IndexOf(replacement); at >= 0 && !text.IsEmpty;)
        {
            Rune.DecodeFromUtf16(text, out var rune, out var length);
            if (rune == Rune.ReplacementChar)
            {
                if (char.IsSurrogate(text[0]))
                    _corrections.Add(OffsetOf(json) + at, replacement.Length, [JsonCorrections.HalfCharacter, .. Bytes($"{(int)text[0]:X4}")]);
                json = json[(at + replacement.Length)..];
                at = json.IndexOf(replacement);
            }
            text = text[length..];
        }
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
            Replace(json, WriteExact(value, place));
    }

    /// <summary>Lets the receiver set a member when the object that it refers to exists.</summary>
    private void Link(ReceivedObjects.Unfinished target, Place place)
    {
        if (place.Member?.Role == MemberRole.Filled)
            return;
        if (place.Member is not { CanBeSet: true } || place.Owner is null or ValueType || HeadOf(place.OwnerJson, "$id"u8) is not { } owner)
        {
            throw new JsonSerializationException(
                $"{place.Member?.FullName} would arrive with null for a {target.Value.GetType()} that contains it. Give that type "
                + "a constructor without parameters, or give the member the attribute [JsonIgnore].");
        }
        var name = JsonConvert.ToString(place.Member.Contract.PropertyName);
        var reference = ReferenceEquals(place.Owner, target.Value) ? "true" : $"{{\"$ref\":{owner.GetRawText()}}}";
        (target.Links ??= []).Add($"{reference},{name}");
    }

    private void CheckObject(JsonElement json, object value, JsonObjectContract contract, bool isConverted)
    {
        _received.Add(value, json);
        if (StandIns.Of(contract.UnderlyingType) is { } standIn)
        {
            var content = WriteExact(standIn.Take(value), new(standIn.Content));
            InsertMember(json, EndOf(json) - 1, ExactContracts.ContentName, content);
            return;
        }
        var shape = ObjectShape.Of(contract);
        if (shape.UsesParameters)
            _received.Begin(value);

        // Newtonsoft writes the members in the order of the contract.
        var properties = json.EnumerateObject();
        var end = StartOf(json) + 1;
        var hasNext = properties.MoveNext();
        for (; hasNext && IsHead(properties.Current); hasNext = properties.MoveNext())
            end = EndOf(properties.Current.Value);
        List<MemberShape>? zeros = null;
        foreach (var member in shape.Members)
        {
            var place = new Place(member.Declared, member, value, json) { Converter = member.Converter };
            if (hasNext && properties.Current.NameEquals(member.Name))
            {
                CheckMember(properties.Current.Value, place, isConverted);
                end = EndOf(properties.Current.Value);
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
            InsertMember(json, EndOf(json) - 1, ExactContracts.ZeroNameOf(member), "null"u8);
        if (shape.UsesParameters && _received.End() is { } links)
            InsertMember(json, EndOf(json) - 1, ExactContracts.LinksName, Bytes($"[{string.Join(',', links)}]"));
    }

    private void CheckMember(JsonElement json, Place place, bool isConverted)
    {
        var member = place.Member!;
        if (member.Role == MemberRole.Computed)
        {
            // Akka's reader would fail if it can't create the value, and repeat the items of a collection.
            _needsExactReader |= member.IsReadForConstructor && HeadOf(json, "$type"u8) is not null;
            return;
        }
        _needsExactReader |= member.Role is MemberRole.Stored or MemberRole.Filled;
        if (member.IsExactIfWritten)
            return;
        if (!isConverted && member.TryGet(place.Owner!, out var value))
            Check(json, value, place);
        else
            CheckConverted(json);
    }

    /// <summary>Inserts a member that Akka's settings have left out. Returns true instead if it is zero, and must be set.</summary>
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
            InsertMember(place.OwnerJson, offset, contract.PropertyName!, WriteExact(value!, place));
        return false;
    }

    private void CheckList(JsonElement json, object list, JsonArrayContract contract, Place place)
    {
        _received.Add(list, json);
        _needsExactReader |= ExactContracts.IsNeededFor(contract);
        var values = HeadOf(json, "$values"u8) ?? json;
        if (values.ValueKind != JsonValueKind.Array)
            return;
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
        if (head < 0 || !properties.Take(head).All(IsHead))
        {
            CheckConverted(json);
            return;
        }
        _needsExactReader |= ExactContracts.IsNeededFor(contract);

        // Akka's reader fails if a dictionary that can't be changed has a number.
        if (head > 1 && dictionary is IDictionary { IsReadOnly: true })
            _corrections.Add(StartOf(json) + 1, EndOf(properties[0].Value) - StartOf(json), []);
        else if (head > 0)
            _received.Add(dictionary, json);
        var item = place.Inner(contract.DictionaryValueType ?? typeof(object), contract);
        foreach (var (property, entry) in properties.Skip(head).Zip(entries))
        {
            CheckKey(JsonMarshal.GetRawUtf8PropertyName(property), entry.Key, contract.DictionaryKeyType ?? typeof(object), place);
            Check(property.Value, entry.Value, item);
        }
    }

    private void CheckKey(ReadOnlySpan<byte> json, object key, Type declared, Place place)
    {
        if (DictionaryKeys.NeedsEncoding(key, declared))
        {
            var exact = WriteExact(key, place.Inner(typeof(object)), isAlone: true);
            _corrections.Add(OffsetOf(json), json.Length, Bytes(DictionaryKeys.Encode(exact)));
        }
        else if (key is string or char)
        {
            CheckText(json, key.ToString());
        }
        else if (key is TimeOnly time)
        {
            _corrections.Add(OffsetOf(json), json.Length, Bytes($"{time:O}"));
        }
    }

    /// <summary>Returns the exact JSON of a value that Akka's text doesn't have at this place.</summary>
    /// <param name="value">The value.</param>
    /// <param name="place">The place.</param>
    /// <param name="isAlone">Whether the receiver reads it without the other objects of the message.</param>
    private byte[] WriteExact(object value, Place place, bool isAlone = false)
    {
        if (IsMarkedInVain(value, place))
            return Bytes($"\"{Convert.ToString(value, CultureInfo.InvariantCulture)}\"");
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

    private void InsertMember(JsonElement owner, int offset, string name, ReadOnlySpan<byte> value)
    {
        // Newtonsoft accepts a comma before the end of an object.
        byte[] member = [.. Bytes(JsonConvert.ToString(name)), (byte)':', .. value];
        _corrections.Add(offset, 0, offset == StartOf(owner) + 1 ? [.. member, (byte)','] : [(byte)',', .. member]);
    }

    private void Insert(int offset, string text) => _corrections.Add(offset, 0, Bytes(text));

    private void Replace(JsonElement json, byte[] text) => _corrections.Add(StartOf(json), EndOf(json) - StartOf(json), text);

    private int StartOf(JsonElement json) => OffsetOf(JsonMarshal.GetRawUtf8Value(json));

    private int EndOf(JsonElement json) => StartOf(json) + JsonMarshal.GetRawUtf8Value(json).Length;

    private int OffsetOf(ReadOnlySpan<byte> part) =>
        (int)Unsafe.ByteOffset(in MemoryMarshal.GetReference(_text.Span), in MemoryMarshal.GetReference(part));

    /// <summary>Where a value is.</summary>
    /// <param name="Declared">The type as which it is read.</param>
    /// <param name="Member">The member that is the value, or contains it; null: the message.</param>
    /// <param name="Owner">The object with the member, if the member is the value itself.</param>
    /// <param name="OwnerJson">The JSON of that object.</param>
    private readonly record struct Place(Type Declared, MemberShape? Member = null, object? Owner = null, JsonElement OwnerJson = default)
    {
        /// <summary>The converter that the application has given to the place, rather than to a type.</summary>
        public JsonConverter? Converter { get; init; }

        public Place Inner(Type declared, JsonContainerContract? container = null) => new(declared, Member)
        {
            Converter = (Owner is null ? null : Member!.Contract.ItemConverter) ?? container?.ItemConverter,
        };
    }
}
