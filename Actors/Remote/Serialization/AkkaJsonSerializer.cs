using System.Collections.Concurrent;
using System.Reflection;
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
    // Null if the application has other settings than Akka. It may change them until the first message.
    private readonly Lazy<JsonMessages?> _messages;

    /// <summary>Called by Akka if the application has removed <c>akka.actor.serialization-settings.json</c>.</summary>
    public AkkaJsonSerializer(ExtendedActorSystem system)
        : this(system, NewtonSoftJsonSerializerSettings.Default, JsonFormats.DefaultPatience)
    {
    }

    /// <summary>Called by Akka with <c>akka.actor.serialization-settings.json</c>.</summary>
    public AkkaJsonSerializer(ExtendedActorSystem system, Config config)
        : this(system, NewtonSoftJsonSerializerSettings.Create(config), JsonFormats.DefaultPatience)
    {
    }

    /// <param name="system">The actor system.</param>
    /// <param name="settings">The settings.</param>
    /// <param name="patience">How many messages with a type Newtonsoft handles before code for it is compiled.</param>
    internal AkkaJsonSerializer(ExtendedActorSystem system, NewtonSoftJsonSerializerSettings settings, int patience)
        : base(system, settings)
    {
        NumberConverter.Add(this, system);
        Identifier = SerializerIdentifierHelper.GetSerializerIdentifierFromConfig(typeof(NewtonSoftJsonSerializer), system);
        for (var i = 0; i < Settings.Converters.Count; i++)
        {
            if (Settings.Converters[i].GetType() == typeof(DiscriminatedUnionConverter))
                Settings.Converters[i] = new UnionConverter();
        }
        _messages = new Lazy<JsonMessages?>(() => JsonMessages.Create(Settings, patience));
    }

    /// <summary>Replaces Akka's default serializer, unless the application has set another one.</summary>
    public static Config Configuration { get; } =
        ConfigurationFactory.ParseString($"akka.actor.serializers.json = \"{typeof(AkkaJsonSerializer).FullName}, ActorUdp.Remote\"");

    public override int Identifier { get; }

    public override byte[] ToBinary(object obj)
    {
        if (_messages.Value?.TryWrite(system, obj) is { } bytes)
            return bytes;
        try
        {
            return base.ToBinary(obj);
        }
        finally
        {
            RecordedGetter.Use(null);
        }
    }

    public override object FromBinary(byte[] bytes, Type type) =>
        _messages.Value is { } messages && messages.TryRead(system, bytes, out var message) ? message! : base.FromBinary(bytes, type);
}

/// <summary>Writes and reads messages with compiled code, where that has the same result as Newtonsoft with Akka's settings. Thread-safe.</summary>
internal sealed class JsonMessages
{
    // Without converters of an application, all actor systems of the process have the same formats.
    private static JsonMessages? _shared;

    private readonly IContractResolver _contracts;
    private readonly JsonSlot _message;

    private JsonMessages(IContractResolver contracts, JsonConverter[] converters, int patience)
    {
        _contracts = contracts;
        _message = new JsonSlot(new JsonFormats(contracts, converters, patience), typeof(object));
    }

    /// <summary>Returns null if the settings need Newtonsoft.</summary>
    /// <param name="settings">The settings of Akka's serializer.</param>
    /// <param name="patience">How many messages with a type Newtonsoft handles before code for it is compiled.</param>
    public static JsonMessages? Create(JsonSerializerSettings settings, int patience)
    {
        // Another major version may write something else.
        if (typeof(JsonConvert).Assembly.GetName().Version?.Major != 13 || !IsAkkas(settings))
            return null;
        JsonConverter[] converters = [.. settings.Converters.Where(converter => converter is not (NumberConverter or UnionConverter))];
        if (converters.Length > 0 || patience != JsonFormats.DefaultPatience)
            return new(settings.ContractResolver!, converters, patience);
        if (_shared is null)
            Interlocked.CompareExchange(ref _shared, new(settings.ContractResolver!, converters, patience), null);

        // Newtonsoft must use the same contracts, because they have recorded getters.
        settings.ContractResolver = _shared._contracts;
        return _shared;
    }

    /// <summary>Returns null if only Newtonsoft can write the message, or knows why it can't be written.</summary>
    public byte[]? TryWrite(ExtendedActorSystem system, object message)
    {
        if (JsonConvert.DefaultSettings is not null)
            return null;
        using var output = JsonOutput.Rent(system);
        try
        {
            _message.Write(output, message, hasNumber: true);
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
    public bool TryRead(ExtendedActorSystem system, byte[] bytes, out object? message)
    {
        message = null;
        if (JsonConvert.DefaultSettings is not null)
            return false;
        using var input = JsonInput.Rent(system, bytes);
        try
        {
            message = _message.Read(input);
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

    private static bool IsAkkas(JsonSerializerSettings settings)
    {
        var akkas = new JsonSerializerSettings
        {
            PreserveReferencesHandling = PreserveReferencesHandling.Objects,
            NullValueHandling = NullValueHandling.Ignore,
            DefaultValueHandling = DefaultValueHandling.Ignore,
            ConstructorHandling = ConstructorHandling.AllowNonPublicDefaultConstructor,
            TypeNameHandling = TypeNameHandling.All,
            ObjectCreationHandling = ObjectCreationHandling.Replace,
            ContractResolver = settings.ContractResolver,
            Converters = settings.Converters,
        };
        return typeof(JsonSerializerSettings).GetProperties(BindingFlags.Public | BindingFlags.Instance)
            .All(property => Equals(property.GetValue(settings), property.GetValue(akkas)));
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
