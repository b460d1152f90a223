using System.Collections.Concurrent;
using System.Globalization;
using ActorUdp.Endpoints;
using Akka.Serialization;
using Newtonsoft.Json;
using Newtonsoft.Json.Converters;
using Newtonsoft.Json.Serialization;

// Configurations name these types, so they keep this namespace.
namespace ActorUdp.Remote;

/// <summary>
/// Akka's default serializer with the same identifier and the same bytes, only faster. Akka's configuration names it, so that
/// Akka also uses it for messages inside others and for persisted events. Only messages to other nodes get
/// <see cref="JsonCorrections"/> behind these bytes.
/// </summary>
internal sealed class AkkaJsonSerializer : NewtonSoftJsonSerializer, IPayloadReader
{
    // Messages and stored events contain it, also if Akka's configuration doesn't.
    private const int DefaultIdentifier = 1;

    // This class answers it with itself. For other serializers, it is ordinary JSON.
    private static readonly byte[] _whoReads = "{}"u8.ToArray();

    private readonly JsonConverter? _numbers;
    private readonly WatchedResolver? _resolver;

    // Null if this version of Akka or Newtonsoft may write something else than compiled code.
    private readonly JsonSlot? _message;

    // The same for messages with corrections.
    private readonly JsonSlot? _exactMessage;
    private readonly ExactReader? _exactReader;
    private JsonRules? _akkasRules;

    /// <summary>Called by Akka if the application has removed <c>akka.actor.serialization-settings.json</c>.</summary>
    public AkkaJsonSerializer(ExtendedActorSystem system)
        : this(system, NewtonSoftJsonSerializerSettings.Default, JsonFormats.DefaultUsesBeforeCompiling, compilesAtOnce: false)
    {
    }

    /// <summary>Called by Akka with <c>akka.actor.serialization-settings.json</c>.</summary>
    public AkkaJsonSerializer(ExtendedActorSystem system, Config config)
        : this(
            system,
            NewtonSoftJsonSerializerSettings.Create(config),
            JsonFormats.DefaultUsesBeforeCompiling,
            compilesAtOnce: false)
    {
    }

    /// <param name="system">The actor system.</param>
    /// <param name="settings">The settings.</param>
    /// <param name="usesBeforeCompiling">How many messages with a type Newtonsoft handles before code for it is compiled.</param>
    /// <param name="compilesAtOnce">Whether the next message waits for that code. In a simulation, it always does.</param>
    internal AkkaJsonSerializer(
        ExtendedActorSystem system, NewtonSoftJsonSerializerSettings settings, int usesBeforeCompiling, bool compilesAtOnce)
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
        if (JsonInternals.HasTestedNewtonsoft && Settings.ContractResolver is DefaultContractResolver akkas)
        {
            Settings.ContractResolver = ((JsonSerializer)Serializer).ContractResolver = _resolver = new WatchedResolver(akkas);
            _message = new JsonSlot(new JsonFormats(akkas, usesBeforeCompiling, Waits), typeof(object));
            _exactReader = new ExactReader(system, Settings, akkas);
            _exactMessage = new JsonSlot(new JsonFormats(_exactReader.Contracts, usesBeforeCompiling, Waits), typeof(object));
        }

        // Simulations must be repeatable. A system may get its simulated network after its serializers.
        bool Waits() => compilesAtOnce || TransportEnvironment.Of(system).Network.IsSimulated;
    }

    /// <summary>Replaces Akka's default serializer, unless the application has set another one.</summary>
    public static Config Configuration { get; } =
        ConfigurationFactory.ParseString(
            $"akka.actor.serializers.json = \"{typeof(AkkaJsonSerializer).FullName}, ActorUdp.Remote\"");

    /// <summary>The type of the last message that Newtonsoft has written on this thread. The reader resets it.</summary>
    [field: ThreadStatic]
    public static Type? LastFallback { get; set; }

    /// <summary>
    /// The message to another node that one of Akka's serializers writes on this thread; null: none. What it contains gets
    /// corrections.
    /// </summary>
    [field: ThreadStatic]
    public static object? Outgoing { get; set; }

    public override int Identifier { get; }

    /// <summary><c>actor-udp.maximum-message-size</c>. It is set before the first message to another node.</summary>
    public int MaximumSize { get; set; } = int.MaxValue;

    /// <summary>Returns the serializer that has read a message with this identifier, if it is one of this class.</summary>
    public static AkkaJsonSerializer? ReaderOf(object message, int identifier, Serialization serialization)
    {
        try
        {
            // A serializer of the application may have the same identifier. Only Akka knows which one reads.
            return serialization.FindSerializerFor(message) is AkkaJsonSerializer json && json.Identifier == identifier
                ? serialization.Deserialize(_whoReads, identifier, manifest: null) as AkkaJsonSerializer
                : null;
        }
        catch (Exception)
        {
            return null;
        }
    }

    public override byte[] ToBinary(object obj)
    {
        // What the application serializes in a getter or a converter keeps Akka's bytes.
        var outgoing = Outgoing;
        Outgoing = null;
        try
        {
            using var text = Write(obj, outgoing);
            return text.ToArray();
        }
        finally
        {
            Outgoing = outgoing;
        }
    }

    /// <summary>Returns a message as other nodes get it: Akka's bytes, and corrections if those lose something.</summary>
    public byte[] ToCorrectedBinary(object message)
    {
        using var text = Write(message);
        return text.ToArray();
    }

    /// <summary>Like <see cref="ToCorrectedBinary"/>, but usually without an array.</summary>
    public JsonText Write(object message) => Write(message, outgoing: message);

    private JsonText Write(object message, object? outgoing)
    {
        var maximumSize = outgoing is null ? int.MaxValue : MaximumSize;
        if (HasAkkasSettings(out var converters) && TryWrite(message, converters, maximumSize) is { } output)
        {
            var isLossy = output.MayLose || output.NeedsExactReader;
            return isLossy && IsCorrected(message, outgoing) ? Correct(message, output) : new(output, array: null);
        }
        LastFallback = message?.GetType();
        var outer = UseResolver();
        try
        {
            if (!IsCorrected(message, outgoing))
                return new(output: null, JsonDepth.Write(Settings, message, maximumSize));
            var rules = new JsonRules(system, Settings, maximumSize);
            var numbers = new ObjectNumbers();
            var text = rules.Write(message, numbers);
            return new(output: null, LossFinder.Correct(rules, message!, text, numbers) ?? text);
        }
        finally
        {
            WatchedResolver.Use(outer);
            RecordedGetter.Use(null);
        }
    }

    public override object FromBinary(byte[] bytes, Type type)
    {
        if (bytes == _whoReads)
            return this;
        if (JsonCorrections.AreIn(bytes))
            return ReadExact(JsonCorrections.Apply(bytes));
        if (!HasAkkasSettings(out var converters))
            return ReadWithNewtonsoft(bytes, type);
        var (isRead, message) = TryRead(_message!, JsonInput.Rent(system, new ArraySegment<byte>(bytes), converters));
        return isRead ? message! : ReadWithNewtonsoft(bytes, type);
    }

    /// <inheritdoc/>
    public object Read(ArraySegment<byte> bytes)
    {
        if (JsonCorrections.AreIn(bytes))
            return ReadCorrected(bytes);
        return HasAkkasSettings(out var converters) ? Read(JsonInput.Rent(system, bytes, converters), bytes) : ReadCopy(bytes);
    }

    /// <inheritdoc/>
    public object Read(ReadOnlySpan<byte> bytes)
    {
        if (JsonCorrections.AreIn(bytes))
            return ReadCorrected(bytes);
        return HasAkkasSettings(out var converters) ? Read(JsonInput.Rent(system, bytes, converters), bytes) : ReadCopy(bytes);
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
    /// <remarks>The caller disposes the result.</remarks>
    private JsonOutput? TryWrite(object message, List<JsonConverter>? converters, int maximumSize)
    {
        var output = JsonOutput.Rent(system, converters);
        var isWritten = false;
        var isTooLarge = false;
        output.MaximumSize = maximumSize;
        try
        {
            _message!.Write(output, message, hasNumber: true);
            isWritten = !output.HasFailed;
        }
        catch (MessageLimitException)
        {
            isTooLarge = true;
            throw;
        }
        catch (Exception) when (!output.IsCalling)
        {
            // Newtonsoft throws another one.
        }
        finally
        {
            if (!isWritten)
            {
                if (!output.IsCalling && !isTooLarge)
                    RecordedGetter.Use(output.Values);
                output.Dispose();
            }
        }
        return isWritten ? output : null;
    }

    /// <summary>
    /// Whether a value gets corrections. If a serializer of the application asks for its bytes, they stay Akka's.
    /// </summary>
    /// <param name="value">The value.</param>
    /// <param name="outgoing">The message to another node that it is a part of; null: none.</param>
    private bool IsCorrected(object? value, object? outgoing)
    {
        if (value is null || outgoing is null || _exactReader is null)
            return false;
        if (ReferenceEquals(value, outgoing))
            return true;
        var content = Envelopes.Open(outgoing);
        if (content is Status.Success { Status: { } result })
            content = Envelopes.Open(result);
        return ReferenceEquals(value, content)
            || SerializerKinds.Of(system.Serialization.FindSerializerFor(content)) != SerializerKind.OfApplication;
    }

    /// <summary>Disposes the output, unless the result contains it.</summary>
    private JsonText Correct(object message, JsonOutput output)
    {
        if (!output.MayLose)
        {
            output.WriteRaw(JsonCorrections.Empty);
            return new(output, array: null);
        }
        var outer = UseResolver();
        var isKept = false;
        try
        {
            // Compiled code only runs with Akka's settings, to which the application may have added converters.
            var rules = output.Converters is null
                ? _akkasRules ??= new(system, Settings, MaximumSize)
                : new(system, Settings, MaximumSize);
            var corrected = LossFinder.Correct(rules, message, output.WrittenMemory, numbers: null);
            isKept = corrected is null;
            return new(isKept ? output : null, corrected);
        }
        finally
        {
            WatchedResolver.Use(outer);
            if (!isKept)
                output.Dispose();
        }
    }

    private object ReadCorrected(ReadOnlySpan<byte> bytes) => Serialization.WithTransport(
        system, (Json: this, Exact: JsonCorrections.Apply(bytes)), static state => state.Json.ReadExact(state.Exact));

    /// <summary>Returns null if Newtonsoft must read the message.</summary>
    private object? TryReadExact(ArraySegment<byte> exact)
    {
        if (!HasAkkasSettings(out var converters) || exact.AsSpan().Contains(JsonCorrections.HalfCharacter))
            return null;
        try
        {
            return TryRead(_exactMessage!, JsonInput.Rent(system, exact, converters)).Message;
        }
        catch (Exception)
        {
            // The failure may be inside a member whose initial value can stay. Only Newtonsoft's contracts find that out.
            return null;
        }
    }

    private object ReadExact(ArraySegment<byte> exact)
    {
        var outer = UseResolver();
        try
        {
            if (TryReadExact(exact) is { } message)
                return message;
        }
        finally
        {
            WatchedResolver.Use(outer);
        }
        return ReadExactWithNewtonsoft(exact);
    }

    private object ReadExactWithNewtonsoft(ArraySegment<byte> exact) => RunNewtonsoft(exact, () =>
    {
        // The application may change its contracts between messages.
        var hasAkkasContracts = Settings.ContractResolver == _resolver && _resolver is { IsUnchanged: true };
        var reader = hasAkkasContracts
            ? _exactReader!
            : new ExactReader(system, Settings, JsonSerializer.CreateDefault(Settings).ContractResolver);
        return reader.Read(exact);
    });

    /// <summary>Disposes the input. Fails if only Newtonsoft can read the message, or knows why it can't be read.</summary>
    private static (bool IsRead, object? Message) TryRead(JsonSlot slot, JsonInput rented)
    {
        using var input = rented;
        try
        {
            var message = slot.Read(input);
            if (input.HasFailed || !input.IsAtEnd)
                return default;
            if (input.HasSkippedCode)
            {
                input.Restart();
                message = slot.Read(input);
            }
            return (true, message);
        }
        catch (Exception) when (!input.RunsCode)
        {
            // Newtonsoft throws another one.
            return default;
        }
    }

    private object Read(JsonInput input, ReadOnlySpan<byte> bytes)
    {
        var (isRead, message) = Serialization.WithTransport(
            system, (Slot: _message!, Input: input), static state => TryRead(state.Slot, state.Input));
        return isRead ? message! : ReadCopy(bytes);
    }

    private object ReadCopy(ReadOnlySpan<byte> bytes) =>
        Serialization.WithTransport(
            system, (Json: this, Bytes: bytes.ToArray()), static state => state.Json.ReadWithNewtonsoft(state.Bytes, null));

    private object ReadWithNewtonsoft(byte[] bytes, Type? type) => RunNewtonsoft(bytes, () => base.FromBinary(bytes, type));

    private object RunNewtonsoft(ReadOnlySpan<byte> json, Func<object> read) =>
        JsonDepth.IsDeep(json) ? DeepStack.Run(system, () => WithResolver(read))! : WithResolver(read);

    private object WithResolver(Func<object> read)
    {
        var outer = UseResolver();
        try
        {
            return read();
        }
        finally
        {
            WatchedResolver.Use(outer);
        }
    }
}

/// <summary>
/// Converts F# unions. Newtonsoft asks each converter for each value of a message, and this one would read the attributes of the
/// value's type each time: a third of the time for a message.
/// </summary>
internal sealed class UnionConverter : DiscriminatedUnionConverter
{
    // Newtonsoft keeps the same types as long.
    private readonly ConcurrentDictionary<Type, bool> _unions = new();

    public override bool CanConvert(Type objectType) =>
        _unions.TryGetValue(objectType, out var isUnion) ? isUnion : _unions.GetOrAdd(objectType, base.CanConvert(objectType));
}
