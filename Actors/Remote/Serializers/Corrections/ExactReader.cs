using Akka.Util;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace ActorUdp.Remote.Serializers;

/// <summary>Reads exact JSON with Newtonsoft: what <see cref="JsonCorrections"/> make of Akka's text. Thread-safe.</summary>
internal sealed class ExactReader
{
    private readonly ExtendedActorSystem _system;
    private readonly JsonSerializerSettings _settings;
    private readonly IContractResolver _originals;

    /// <param name="system">The actor system.</param>
    /// <param name="settings">Akka's settings, which may change between messages.</param>
    /// <param name="originals">The application's contracts, which must not change.</param>
    public ExactReader(ExtendedActorSystem system, JsonSerializerSettings settings, IContractResolver originals)
    {
        _system = system;
        _settings = settings;
        _originals = originals;
        Contracts = new ExactContracts(originals, this);
        Values = new(originals, type => ConverterOf(type) is not null);
    }

    public ExactContracts Contracts { get; }

    public SameValues Values { get; }

    public JsonContract ContractOf(Type type) => _originals.ResolveContract(type);

    public JsonConverter? ConverterOf(Type type) => new JsonRules(_system, _settings).ConverterOf(ContractOf(type));

    /// <summary>What gives a member with a setter the value that was sent.</summary>
    public IValueProvider SetterOf(MemberShape member) =>
        member.MayBeChanged ? new KeptMember(member, Values) : member.Contract.ValueProvider!;

    /// <summary>Whether the application has a converter for a declared type in its settings.</summary>
    public bool Converts(Type declared) =>
        JsonSerializer.CreateDefault(_settings).Converters.Any(converter => converter.CanConvert(declared));

    /// <summary>Reads a value.</summary>
    /// <param name="exact">The JSON.</param>
    /// <param name="declared">The type of its place; null: it is the message.</param>
    public object Read(ReadOnlySpan<byte> exact, Type? declared = null)
    {
        var serializer = JsonSerializer.CreateDefault(_settings);
        serializer.ContractResolver = Contracts;
        serializer.SerializationBinder = new TypedValueBinder(serializer.SerializationBinder);
        serializer.DefaultValueHandling &= ~DefaultValueHandling.Ignore;
        serializer.CheckAdditionalContent = true;

        // The content of a substitute, and the type of a value in it, need further levels.
        serializer.MaxDepth = (serializer.MaxDepth ?? _settings.MaxDepth) + 4;
        using var text = new Text(JsonCorrections.Decode(exact));
        var message = serializer.Deserialize(text, declared);
        return message is ISurrogate surrogate ? surrogate.FromSurrogate(_system) : TypedValue.Unwrap(message)!;
    }

    /// <summary>Returns the exact JSON of a value at this node; null: it can't be written.</summary>
    public string? TryWrite(object value)
    {
        try
        {
            var rules = new JsonRules(_system, _settings);
            var numbers = new ObjectNumbers();
            var text = rules.Write(value, numbers);
            var corrected = LossFinder.Correct(rules, value, text, numbers);
            return JsonCorrections.Decode(corrected is null ? text : JsonCorrections.Apply(corrected));
        }
        catch (Exception)
        {
            return null;
        }
    }

    /// <summary>A reader that can return the text of a value.</summary>
    internal sealed class Text(string json) : JsonTextReader(new StringReader(json))
    {
        private const char VerbatimMark = '=';

        private readonly bool _hasLines = json.AsSpan().ContainsAny('\r', '\n');

        /// <summary>Reads a part of another reader's text in the same way.</summary>
        public Text(string part, JsonReader outer)
            : this(part)
        {
            Culture = outer.Culture;
            DateFormatString = outer.DateFormatString;
            DateParseHandling = outer.DateParseHandling;
            DateTimeZoneHandling = outer.DateTimeZoneHandling;
            FloatParseHandling = outer.FloatParseHandling;
            MaxDepth = outer.MaxDepth;
        }

        /// <summary>Returns the JSON of a text that is never read as a date.</summary>
        public static string Verbatim(string text) => JsonConvert.ToString(VerbatimMark + text, '\'');

        public override bool Read()
        {
            var isRead = base.Read();
            if (QuoteChar == '\'' && TokenType == JsonToken.String && Value as string is [VerbatimMark, .. var text])
                SetToken(JsonToken.String, text, updateIndex: false);
            return isRead;
        }

        /// <summary>Skips the object or array that has just begun, and returns its text; null: nothing is skipped.</summary>
        public string? TakeValue()
        {
            // Positions count from the beginning of a line. Only a converter can have written several.
            if (TokenType is not (JsonToken.StartObject or JsonToken.StartArray) || _hasLines)
                return null;
            var start = LinePosition - 1;
            Skip();
            return json[start..LinePosition];
        }
    }
}
