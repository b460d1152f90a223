using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text.RegularExpressions;
using Akka.Serialization;
using Newtonsoft.Json;
using Newtonsoft.Json.Converters;
using Newtonsoft.Json.Serialization;

namespace ActorUdp.FastMessages.Contracts;

/// <summary>
/// A node's default serializer. A binary format only takes its place for types that it would write and read with their standard
/// contracts. The application can change its settings at any time, so they are read for each message. Thread-safe.
/// </summary>
internal sealed partial class DefaultJson(ExtendedActorSystem system)
{
    private static readonly string _timeFormat = new JsonSerializerSettings().DateFormatString;

    private Found? _found;

    private Found Current
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get
        {
            // Akka creates its serializers again when an extension adds settings.
            var all = system.Serialization;
            var found = _found;
            return ReferenceEquals(found?.All, all) ? found : _found = new(all);
        }
    }

    /// <summary>Whether messages of a type get this serializer, and no other from <c>serialization-bindings</c>.</summary>
    public bool IsFor(Type message) => ReferenceEquals(system.Serialization.FindSerializerForType(message), Current.Default);

    /// <summary>Returns why this serializer may give other values than a binary format; null: it doesn't.</summary>
    public string? FindChange(ContainedTypes types)
    {
        if (Current.Json is not { } json)
            return "the default serializer isn't Akka's JSON";
        try
        {
            var settings = json.Settings;
            if (FindInSettings(settings, types) is { } change)
                return change;
            if (JsonConvert.DefaultSettings?.Invoke() is { } defaults && FindInSettings(defaults, types) is { } byDefault)
                return byDefault;
            return settings.ContractResolver is WatchedResolver { IsUnchanged: true } ? null : FindInContracts(settings, types);
        }
        catch (Exception e)
        {
            // Converters, resolvers and binders of the application may throw anything.
            return e.Message;
        }
    }

    /// <summary>Like the other overload, for the types of several formats.</summary>
    public string? FindChange(ReadOnlySpan<MessageFormat> formats)
    {
        foreach (var format in formats)
        {
            if (FindChange(format.Types) is { } change)
                return change;
        }
        return null;
    }

    /// <summary>
    /// Writes a received message and reads it again. That applies the settings that this node has got since it accepted the
    /// message's format.
    /// </summary>
    public object Pass(object message) => Serialization.WithTransport(system, (Current.Default, message), static state =>
    {
        var (serializer, value) = state;
        return serializer.FromBinary(serializer.ToBinary(value), value.GetType());
    });

    // This runs for each message, so the texts are made in other methods.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static string? FindInSettings(JsonSerializerSettings settings, ContainedTypes types)
    {
        if (types.HasTimes && !KeepsTimes(settings))
            return "the settings for JSON change times";
        if (types.HasFloats && settings.FloatFormatHandling == FloatFormatHandling.DefaultValue)
            return "the settings for JSON change numbers";
        if (settings.ReferenceResolverProvider is not null)
            return "the settings for JSON have a resolver for references";
        if (settings.SerializationBinder is { } binder && FindInBinder(binder, types) is { } refusal)
            return refusal;
        var converters = settings.Converters as List<JsonConverter> ?? [.. settings.Converters ?? []];
        foreach (var converter in CollectionsMarshal.AsSpan(converters))
        {
            if (converter is not (NumberConverter or UnionConverter) && FindInConverter(converter, types) is { } change)
                return change;
        }
        return null;
    }

    private static bool KeepsTimes(JsonSerializerSettings settings) => settings.DateFormatString == _timeFormat && settings is
    {
        DateFormatHandling: DateFormatHandling.IsoDateFormat,
        DateTimeZoneHandling: DateTimeZoneHandling.RoundtripKind,
    };

    private static string? FindInConverter(JsonConverter converter, ContainedTypes types)
    {
        // Akka's own convert numbers, references to actors, and types that have no binary format.
        var kind = converter.GetType();
        if (kind == typeof(DiscriminatedUnionConverter) || NumberConverter.IsAkkas(kind))
            return null;
        foreach (var contract in types.Contracts)
        {
            if (converter.CanConvert(contract.UnderlyingType))
                return $"{kind} converts {contract.UnderlyingType}";
        }
        return null;
    }

    private static string? FindInBinder(ISerializationBinder binder, ContainedTypes types)
    {
        if (ReferenceEquals(types.AllowedBy, binder))
            return null;
        foreach (var type in types.Contracts.Where(HasName).Select(contract => contract.UnderlyingType))
        {
            binder.BindToName(type, out var assembly, out var name);
            if (binder.BindToType(WithoutVersions(assembly), WithoutVersions(name)!) != type)
                return $"the binder for JSON doesn't keep {type}";
        }
        types.AllowedBy = binder;
        return null;
    }

    /// <summary>Whether JSON contains the name of the type.</summary>
    private static bool HasName(JsonContract contract)
    {
        var type = contract.UnderlyingType;
        var isOnlyDeclared = type.IsAbstract || type == typeof(object) || Nullable.GetUnderlyingType(type) is not null;
        return contract is JsonContainerContract && !isOnlyDeclared;
    }

    private static string? FindInContracts(JsonSerializerSettings settings, ContainedTypes types)
    {
        var resolver = settings.ContractResolver ?? JsonSerializer.CreateDefault(settings).ContractResolver;
        foreach (var plain in types.Contracts)
        {
            if (StandardContracts.FindDifference(plain, resolver.ResolveContract(plain.UnderlyingType)) is { } difference)
                return difference;
        }
        return null;
    }

    // Newtonsoft leaves them out.
    private static string? WithoutVersions(string? name) => name is null ? null : Versions().Replace(name, "");

    [GeneratedRegex(@", (Version|Culture|PublicKeyToken)=[^,\]]*", RegexOptions.CultureInvariant)]
    private static partial Regex Versions();

    private sealed class Found
    {
        public Found(Serialization all)
        {
            All = all;
            Default = all.FindSerializerForType(typeof(object));
            Json = Default as NewtonSoftJsonSerializer;
        }

        public Serialization All { get; }

        public Serializer Default { get; }

        public NewtonSoftJsonSerializer? Json { get; }
    }
}
