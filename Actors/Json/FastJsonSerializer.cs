using System.Globalization;
using Akka.Configuration;
using Akka.Serialization;
using Newtonsoft.Json.Converters;

namespace ActorUdp.Json;

/// <summary>
/// Akka's default serializer with the same identifier, only faster. It writes Akka's bytes, unless those may lose a value that
/// <see cref="AddingJson"/> can keep. Messages, chunks, stored events and snapshots all get the same bytes. Thread-safe.
/// </summary>
internal abstract class FastJsonSerializer : NewtonSoftJsonSerializer
{
    // Messages and stored events contain it, also if Akka's configuration doesn't.
    private const int DefaultIdentifier = 1;

    private readonly JsonConverter? _numbers;
    private readonly LostValuesLog _log;

    // These are null if this version of Akka or Newtonsoft may write something else than we expect.
    private readonly WatchedResolver? _resolver;
    private readonly JsonSlot? _message;
    private readonly AddingJson? _adding;

    // Null in untrusted mode.
    private readonly Func<Type, bool>? _isPlain;

    /// <param name="system">The actor system.</param>
    /// <param name="settings">The settings.</param>
    /// <param name="usesBeforeCompiling">How many messages with a type Newtonsoft handles before code for it is compiled.</param>
    /// <param name="compilesAtOnce">Whether the next message waits for that code.</param>
    protected FastJsonSerializer(
        ExtendedActorSystem system, NewtonSoftJsonSerializerSettings settings, int usesBeforeCompiling, Func<bool> compilesAtOnce)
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
        _log = LostValuesLog.Of(system);
        if (HasTestedNewtonsoft && Settings.ContractResolver is DefaultContractResolver akkas)
        {
            Settings.ContractResolver = ((JsonSerializer)Serializer).ContractResolver = _resolver = new WatchedResolver(akkas);
            _adding = new(system, Settings, _resolver);
            var plain = new PlainData(akkas);
            _isPlain = _adding.IsTrusting ? plain.IsPlain : null;
            _message = new JsonSlot(new JsonFormats(akkas, plain, usesBeforeCompiling, compilesAtOnce), typeof(object));
        }
    }

    /// <summary>Whether compiled code is known to write and read the same as the application's Newtonsoft.Json.</summary>
    public static bool HasTestedNewtonsoft => typeof(JsonConvert).Assembly.GetName().Version?.Major is 13 or 14;

    /// <summary>The type of the last message that Newtonsoft has written on this thread. The reader resets it.</summary>
    [field: ThreadStatic]
    public static Type? LastFallback { get; set; }

    public override int Identifier { get; }

    /// <summary><c>actor-udp.maximum-message-size</c>. It is set before the first message to another node.</summary>
    public int MaximumSize { get; set; } = int.MaxValue;

    /// <summary>
    /// Whether Akka has set its transport information on this thread. It does so for all that it sends or stores, but not for a
    /// key of consistent hashing, whose bytes must be those of every other node.
    /// </summary>
    protected abstract bool HasTransportInformation { get; }

    public override byte[] ToBinary(object obj)
    {
        // What the application serializes in a getter or a converter has no limit.
        var isForNode = SizeLimit.IsForNode;
        SizeLimit.IsForNode = false;
        try
        {
            using var text = Write(obj, isForNode ? MaximumSize : int.MaxValue, addsValues: HasTransportInformation);
            return text.ToArray();
        }
        finally
        {
            SizeLimit.IsForNode = isForNode;
        }
    }

    /// <summary>Writes a message to another node, usually without an array.</summary>
    public JsonText Write(object message) => Write(message, MaximumSize, addsValues: true);

    /// <summary>Returns the cause of a <c>Status.Failure</c>; null: Akka's own format loses nothing, or is all we have.</summary>
    public byte[]? TryWriteCause(Exception cause) =>
        _adding?.TryWrite(cause, SizeLimit.IsForNode ? MaximumSize : int.MaxValue, isFailure: true);

    /// <summary>Reads the result of <see cref="TryWriteCause"/>. Returns null if that fails.</summary>
    public Exception? TryReadCause(byte[] bytes)
    {
        try
        {
            return Mark.IsIn(bytes) ? RunNewtonsoft(bytes, () => _adding?.TryRead(bytes, isFailure: true)!) as Exception : null;
        }
        catch (Exception e)
        {
            _log.OnLoss($"the cause of a {nameof(Status.Failure)}", $"It can't be read: {e.GetBaseException().Message}");
            return null;
        }
    }

    public override object FromBinary(byte[] bytes, Type type)
    {
        if (!HasAkkasSettings(out var converters))
            return ReadWithNewtonsoft(bytes, type);
        var (isRead, message) = TryRead(JsonInput.Rent(system, new ArraySegment<byte>(bytes), converters));
        return isRead ? message! : ReadWithNewtonsoft(bytes, type);
    }

    /// <summary>Reads a message from memory that is used again afterwards.</summary>
    public object Read(ArraySegment<byte> bytes) =>
        HasAkkasSettings(out var converters) ? Read(JsonInput.Rent(system, bytes, converters), bytes) : ReadCopy(bytes);

    /// <summary>The same, with a copy.</summary>
    public object Read(ReadOnlySpan<byte> bytes) =>
        HasAkkasSettings(out var converters) ? Read(JsonInput.Rent(system, bytes, converters), bytes) : ReadCopy(bytes);

    private static int IdentifierIn(Config config) => config.GetConfig("akka.actor.serialization-identifiers")?.AsEnumerable()
        .FirstOrDefault(row => Type.GetType(row.Key) == typeof(NewtonSoftJsonSerializer)).Value?.GetInt() ?? DefaultIdentifier;

    private JsonText Write(object message, int maximumSize, bool addsValues)
    {
        if (HasAkkasSettings(out var converters) && TryWrite(message, converters, maximumSize, addsValues) is { } output)
            return new(output, array: null);
        LastFallback = message?.GetType();
        var outer = UseResolver();
        try
        {
            var json = addsValues && message is not null ? _adding?.TryWrite(message, maximumSize) : null;
            json ??= JsonDepth.Write(Settings, JsonSerializer.CreateDefault(Settings), message, maximumSize);
            return new(output: null, json);
        }
        finally
        {
            WatchedResolver.Use(outer);
            RecordedGetter.Use(null);
        }
    }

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
    private JsonOutput? TryWrite(object message, List<JsonConverter>? converters, int maximumSize, bool addsValues)
    {
        var output = JsonOutput.Rent(system, converters);
        var isWritten = false;
        var isTooLarge = false;
        output.MaximumSize = maximumSize;
        output.AddsValues = addsValues;
        try
        {
            _message!.Write(output, message, hasNumber: true);
            if (output is { HasFailed: false, FirstAdded: { } member })
            {
                output.AddMark();
                _log.OnAdded(message.GetType(), member);
            }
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

    /// <summary>Disposes the input. Fails if only Newtonsoft can read the message, or knows why it can't be read.</summary>
    private (bool IsRead, object? Message) TryRead(JsonInput rented)
    {
        using var input = rented;
        try
        {
            input.FindMark(_isPlain);
            var message = _message!.ReadMessage(input);
            if (input.HasFailed || !input.IsAtEnd)
                return default;
            if (input.HasSkippedCode)
            {
                input.Restart();
                message = _message.ReadMessage(input);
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
            system, (Json: this, Input: input), static state => state.Json.TryRead(state.Input));
        return isRead ? message! : ReadCopy(bytes);
    }

    private object ReadCopy(ReadOnlySpan<byte> bytes) =>
        Serialization.WithTransport(
            system, (Json: this, Bytes: bytes.ToArray()), static state => state.Json.ReadWithNewtonsoft(state.Bytes, null));

    private object ReadWithNewtonsoft(byte[] bytes, Type? type) =>
        RunNewtonsoft(bytes, () => (Mark.IsIn(bytes) ? _adding?.TryRead(bytes) : null) ?? base.FromBinary(bytes, type));

    private object RunNewtonsoft(ReadOnlySpan<byte> json, Func<object> read) => JsonDepth.IsDeep(json)
        ? DeepStack.Run(() => Serialization.WithTransport(system, () => WithResolver(read)))!
        : WithResolver(read);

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
