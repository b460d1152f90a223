using System.Collections.Concurrent;
using System.Globalization;
using ActorUdp.Endpoints;
using Akka.Serialization;
using Newtonsoft.Json;
using Newtonsoft.Json.Converters;
using Newtonsoft.Json.Serialization;

namespace ActorUdp.Remote;

/// <summary>
/// Akka's default serializer with the same identifier and the same bytes, only faster. Akka's configuration names it, so that Akka also uses it for
/// messages inside others and for persisted events.
/// </summary>
internal sealed class AkkaJsonSerializer : NewtonSoftJsonSerializer
{
    // Messages and stored events contain it, also if Akka's configuration doesn't.
    private const int DefaultIdentifier = 1;

    private readonly JsonConverter? _numbers;
    private readonly WatchedResolver? _resolver;

    // Null if this version of Akka or Newtonsoft may write something else than compiled code.
    private readonly JsonSlot? _message;

    /// <summary>Called by Akka if the application has removed <c>akka.actor.serialization-settings.json</c>.</summary>
    public AkkaJsonSerializer(ExtendedActorSystem system)
        : this(system, NewtonSoftJsonSerializerSettings.Default, JsonFormats.DefaultPatience, compilesAtOnce: false)
    {
    }

    /// <summary>Called by Akka with <c>akka.actor.serialization-settings.json</c>.</summary>
    public AkkaJsonSerializer(ExtendedActorSystem system, Config config)
        : this(system, NewtonSoftJsonSerializerSettings.Create(config), JsonFormats.DefaultPatience, compilesAtOnce: false)
    {
    }

    /// <param name="system">The actor system.</param>
    /// <param name="settings">The settings.</param>
    /// <param name="patience">How many messages with a type Newtonsoft handles before code for it is compiled.</param>
    /// <param name="compilesAtOnce">Whether the next message waits for that code. In a simulation, it always does.</param>
    internal AkkaJsonSerializer(
        ExtendedActorSystem system, NewtonSoftJsonSerializerSettings settings, int patience, bool compilesAtOnce)
        : base(system, settings)
    {
        NumberConverter.Add(this, system);
        Identifier = IdentifierIn(system.Settings.Config);
        for (var i = 0; i < Settings.Converters.Count; i++)
        {
            if (Settings.Converters[i].GetType() == typeof(DiscriminatedUnionConverter))
                Settings.Converters[i] = new UnionConverter();
        }
        _numbers = Settings.Converters.OfType<NumberConverter>().LastOrDefault();
        if (typeof(JsonConvert).Assembly.GetName().Version?.Major == 13
            && Settings.ContractResolver is DefaultContractResolver akkas)
        {
            Settings.ContractResolver = ((JsonSerializer)Serializer).ContractResolver = _resolver = new WatchedResolver(akkas);

            // Simulations must be repeatable. A system may get its simulated network after its serializers.
            var formats = new JsonFormats(
                akkas, patience, () => compilesAtOnce || TransportEnvironment.Of(system).Network.IsSimulated);
            _message = new JsonSlot(formats, typeof(object));
        }
    }

    /// <summary>Replaces Akka's default serializer, unless the application has set another one.</summary>
    public static Config Configuration { get; } =
        ConfigurationFactory.ParseString($"akka.actor.serializers.json = \"{typeof(AkkaJsonSerializer).FullName}, ActorUdp.Remote\"");

    public override int Identifier { get; }

    public override byte[] ToBinary(object obj)
    {
        if (HasAkkasSettings(out var converters) && TryWrite(obj, converters) is { } bytes)
            return bytes;
        var outer = UseResolver();
        try
        {
            return base.ToBinary(obj);
        }
        finally
        {
            WatchedResolver.Use(outer);
            RecordedGetter.Use(null);
        }
    }

    public override object FromBinary(byte[] bytes, Type type)
    {
        if (HasAkkasSettings(out var converters) && TryRead(bytes, converters, out var message))
            return message!;
        var outer = UseResolver();
        try
        {
            return base.FromBinary(bytes, type);
        }
        finally
        {
            WatchedResolver.Use(outer);
        }
    }

    private static int IdentifierIn(Config config) => config.GetConfig("akka.actor.serialization-identifiers")?.AsEnumerable()
        .FirstOrDefault(row => Type.GetType(row.Key) == typeof(NewtonSoftJsonSerializer)).Value?.GetInt() ?? DefaultIdentifier;

    // A resolver of the application may ask this one for contracts, and change them.
    private WatchedResolver? UseResolver() => WatchedResolver.Use(Settings.ContractResolver == _resolver ? _resolver : null);

    /// <summary>Whether compiled code has the same result as Newtonsoft. The settings can change between messages.</summary>
    /// <param name="converters">The converters of the application; null: none.</param>
    private bool HasAkkasSettings(out List<JsonConverter>? converters)
    {
        converters = null;
        var settings = Settings;

        // Context only reaches code that Newtonsoft calls, and Akka overrides Formatting.
        if (JsonConvert.DefaultSettings is not null
            || settings.ContractResolver != _resolver
            || _resolver is not { IsUnchanged: true }
            || !ReferenceEquals(settings.Culture, CultureInfo.InvariantCulture)
            || settings is not
            {
                CheckAdditionalContent: false,
                ConstructorHandling: ConstructorHandling.AllowNonPublicDefaultConstructor,
                Converters: { } all,
                DateFormatHandling: DateFormatHandling.IsoDateFormat,
                DateFormatString: "yyyy'-'MM'-'dd'T'HH':'mm':'ss.FFFFFFFK",
                DateParseHandling: DateParseHandling.DateTime,
                DateTimeZoneHandling: DateTimeZoneHandling.RoundtripKind,
                DefaultValueHandling: DefaultValueHandling.Ignore,
                EqualityComparer: null,
                Error: null,
                FloatFormatHandling: FloatFormatHandling.String,
                FloatParseHandling: FloatParseHandling.Double,
                MaxDepth: null or >= 64,
                MetadataPropertyHandling: MetadataPropertyHandling.Default,
                MissingMemberHandling: MissingMemberHandling.Ignore,
                NullValueHandling: NullValueHandling.Ignore,
                ObjectCreationHandling: ObjectCreationHandling.Replace,
                PreserveReferencesHandling: PreserveReferencesHandling.Objects,
                ReferenceLoopHandling: ReferenceLoopHandling.Error,
                ReferenceResolverProvider: null,
                SerializationBinder: null,
                StringEscapeHandling: StringEscapeHandling.Default,
                TraceWriter: null,
                TypeNameAssemblyFormatHandling: TypeNameAssemblyFormatHandling.Simple,
                TypeNameHandling: TypeNameHandling.All,
            })
        {
            return false;
        }
        var hasNumbers = false;
        for (var i = 0; i < all.Count; i++)
        {
            var converter = all[i];
            if (converter == _numbers)
                hasNumbers = true;
            else if (converter is not UnionConverter)
                (converters ??= []).Add(converter);
        }
        return hasNumbers;
    }

    /// <summary>Returns null if only Newtonsoft can write the message, or knows why it can't be written.</summary>
    private byte[]? TryWrite(object message, List<JsonConverter>? converters)
    {
        using var output = JsonOutput.Rent(system, converters);
        try
        {
            _message!.Write(output, message, hasNumber: true);
            if (!output.HasFailed)
                return output.ToArray();
        }
        catch (Exception) when (!output.IsCalling)
        {
            // Newtonsoft throws another one.
        }
        RecordedGetter.Use(output.Values);
        return null;
    }

    /// <summary>Returns false if only Newtonsoft can read the message, or knows why it can't be read.</summary>
    private bool TryRead(byte[] bytes, List<JsonConverter>? converters, out object? message)
    {
        message = null;
        using var input = JsonInput.Rent(system, bytes, converters);
        try
        {
            message = _message!.Read(input);
            if (input.HasFailed || !input.IsAtEnd)
                return false;
            if (input.HasSkippedCode)
            {
                input.Restart();
                message = _message.Read(input);
            }
            return true;
        }
        catch (Exception) when (!input.RunsCode)
        {
            // Newtonsoft throws another one.
            return false;
        }
    }
}

/// <summary>
/// Converts F# unions. Newtonsoft asks each converter for each value of a message, and this one would read the attributes of the value's type each
/// time: a third of the time for a message.
/// </summary>
internal sealed class UnionConverter : DiscriminatedUnionConverter
{
    // Newtonsoft keeps the same types as long.
    private readonly ConcurrentDictionary<Type, bool> _unions = new();

    public override bool CanConvert(Type objectType) =>
        _unions.TryGetValue(objectType, out var isUnion) ? isUnion : _unions.GetOrAdd(objectType, base.CanConvert(objectType));
}
