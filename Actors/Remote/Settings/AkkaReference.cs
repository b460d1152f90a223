using System.Reflection;
using ActorUdp.Configuration;
using Akka.Configuration.Hocon;

namespace ActorUdp.Remote.Settings;

/// <summary>The keys and defaults of Akka's modules. Immutable.</summary>
internal sealed class AkkaReference
{
    // Akka's code reads these keys, but Remote.conf lacks them.
    private const string Unlisted = $$"""
        {{TransportSections.Default}} {
          log-transport = off
          enable-pooling = on
          ssl.certificate { flags = [], use-thumprint-over-file = off, thumpbrint = "" }
        }
        """;

    private static readonly Assembly[] _assemblies =
        [typeof(ActorSystem).Assembly, typeof(RemoteSettings).Assembly, typeof(Akka.Cluster.Cluster).Assembly];

    private static readonly Lazy<AkkaReference> _core = new(() => new(null, _assemblies));
    private static readonly Lazy<AkkaReference> _all = new(() => new(Core, FindOthers()));

    private readonly Dictionary<string, HoconValue> _defaults;

    private AkkaReference(AkkaReference? first, IEnumerable<Assembly> assemblies)
    {
        _defaults = new(first?._defaults ?? [], StringComparer.Ordinal);
        foreach (var config in assemblies.SelectMany(Read).Append(ConfigurationFactory.ParseString(Unlisted)))
        {
            foreach (var (path, _, value) in Oversights.Settings(config.Root, ""))
                _defaults.TryAdd(path, value);
        }
    }

    /// <summary>Akka, Akka.Remote and Akka.Cluster.</summary>
    public static AkkaReference Core => _core.Value;

    /// <summary>All modules in the folder of the program. They take longer to load.</summary>
    public static AkkaReference All => _all.Value;

    /// <summary>All keys and sections.</summary>
    public IReadOnlyDictionary<string, HoconValue> Defaults => _defaults;

    /// <summary>The names in each section.</summary>
    public ILookup<string, string> Names => field ??= _defaults.Keys
        .Where(key => key.Contains('.', StringComparison.Ordinal))
        .ToLookup(key => key[..key.LastIndexOf('.')], key => key[(key.LastIndexOf('.') + 1)..]);

    /// <summary>A value as text. Null: it is missing, or a section.</summary>
    public static string? TextOf(HoconValue? value) => value is null || value.IsObject() ? null
        : value.IsString() ? value.GetString()
        : $"[{string.Join(", ", value.GetArray().Select(TextOf))}]";

    /// <summary>
    /// A duration. Null: it is missing, off or invalid. Akka doesn't read every key, so a node may start with any text.
    /// </summary>
    public static TimeSpan? DurationOf(HoconValue? value)
    {
        var text = TextOf(value) ?? "";
        return text.Equals("infinite", StringComparison.OrdinalIgnoreCase) ? RemotingInternals.Never
            : SettingUnits.TryParseDuration(text, out var time)
                ? (time < RemotingInternals.Never ? time : RemotingInternals.Never)
            : null;
    }

    /// <summary>A size in bytes. Null: it is missing or invalid.</summary>
    public static long? SizeOf(HoconValue? value) => SettingUnits.TryParseSize(TextOf(value) ?? "", out var size) ? size : null;

    /// <summary>Whether the application has set a key of Akka.Remote, even if its value equals the default.</summary>
    /// <param name="config">A configuration whose last fallback with this key is Akka's.</param>
    /// <param name="key">The key.</param>
    public static bool IsWritten(Config config, string key)
    {
        if (config.GetValue(key) is not { } value)
            return false;

        // Akka's merging keeps the elements of a value.
        var lowest = Choices.LayersOf(config).Select(layer => layer.GetValue(key)).Last(found => found is not null);
        return !ReferenceEquals(value.Values.FirstOrDefault(), lowest.Values.FirstOrDefault()) || !Core.IsDefault(key, value);
    }

    /// <summary>Whether a value means the same as the default of a key.</summary>
    public bool IsDefault(string key, HoconValue value)
    {
        if (!_defaults.TryGetValue(key, out var known))
            return false;
        var (text, usual) = (TextOf(value) ?? "", TextOf(known) ?? "");
        return text == usual
            || Simplify(text) == Simplify(usual)
            || (DurationOf(value) is { } time && time == DurationOf(known))
            || (SizeOf(value) is { } size && size == SizeOf(known));

        static string Simplify(string text) => text.Replace(" ", "", StringComparison.Ordinal).ToLowerInvariant() switch
        {
            "true" or "yes" => "on",
            "false" or "no" => "off",
            var other => other,
        };
    }

    private static IEnumerable<Config> Read(Assembly assembly) => assembly.GetManifestResourceNames()
        .Where(name => name.EndsWith(".conf", StringComparison.Ordinal))
        .Select(name => OrNull(() => ConfigurationFactory.FromResource(name, assembly)))
        .OfType<Config>().Where(config => !config.IsEmpty);

    private static IEnumerable<Assembly> FindOthers() =>
        (OrNull(() => Directory.GetFiles(AppContext.BaseDirectory, "Akka.*.dll")) ?? []).Order(StringComparer.Ordinal)
            .Select(file => OrNull(() => Assembly.Load(Path.GetFileNameWithoutExtension(file))))
            .OfType<Assembly>().Except(_assemblies);

    // The folder belongs to the application, and Akka's parser has no exception type of its own.
    private static T? OrNull<T>(Func<T> load)
        where T : class
    {
        try
        {
            return load();
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return null;
        }
    }
}
