namespace ActorUdp.Configuration;

/// <summary>
/// Section <c>actor-udp</c> with the values that somebody has chosen. A configuration consists of layers: itself and its
/// fallbacks. The first layer that chooses a value wins. A value from the reference file is no choice, wherever that file stands.
/// Immutable.
/// </summary>
internal sealed class Choices : Config
{
    private Choices(HoconValue root, HashSet<string> hidden)
        : base(new HoconRoot(root)) => Hidden = hidden;

    /// <summary>The keys whose chosen value lies below a blank one, or below a value from the reference file.</summary>
    public IReadOnlySet<string> Hidden { get; }

    /// <summary>The choices of a section and its fallbacks.</summary>
    public static Choices In(Config section) => section as Choices ?? Of([.. LayersOf(section).Select(layer => layer.Root)]);

    /// <param name="layers">The section in each layer, the first one on top. Akka may have merged lower layers into each.</param>
    /// <exception cref="ConfigurationException">A substitution in the section has no value.</exception>
    public static Choices Of(IReadOnlyList<HoconValue> layers)
    {
        if (layers.Any(layer => Configuration.Substitutions.FindProblem(layer) is not null))
        {
            throw new ConfigurationException(
                "The section actor-udp has a substitution without a value. Akka.NET doesn't support ${?…}, and doesn't read "
                + "environment variables. Set the value in code, or in .NET's configuration.");
        }
        if (layers is [var first, ..] && !first.IsObject())
            return new(first, []);
        Choices below = new(new([new HoconObject()]), []);
        Dictionary<string, IHoconElement?> topmost = [];
        foreach (var layer in layers.TakeWhile(layer => layer.IsObject()).Reverse())
            below = Add(layer, below, topmost);
        return below;
    }

    public static IEnumerable<Config> LayersOf(Config config)
    {
        for (var layer = config; layer is { IsEmpty: false }; layer = layer.Fallback)
            yield return layer;
    }

    /// <summary>Puts a layer on top of others.</summary>
    /// <param name="layer">The layer.</param>
    /// <param name="below">The choices of the lower layers.</param>
    /// <param name="topmost">
    /// The first element of the highest value of each key in the lower layers. Akka's merging keeps it.
    /// </param>
    private static Choices Add(HoconValue layer, Choices below, Dictionary<string, IHoconElement?> topmost)
    {
        List<(string[] Path, HoconValue Value)> own = [];
        foreach (var (path, value) in ValuesOf(layer, []))
        {
            var element = value.Values.FirstOrDefault();
            if (element is null || !ReferenceEquals(element, topmost.GetValueOrDefault(NameOf(path))))
                own.Add((path, value));
            topmost[NameOf(path)] = element;
        }
        var isCopy = ReferenceFile.IsCopy(own.ConvertAll(entry => (NameOf(entry.Path), entry.Value)));
        var root = below.Root;
        HashSet<string> hidden = [.. below.Hidden];
        foreach (var (path, value) in own)
        {
            var name = NameOf(path);
            var isOfReference = SettingText.IsOfReference(value) || (isCopy && ReferenceFile.Has(name, value));
            var lower = path.Aggregate((HoconValue?)root, (section, part) => section?.GetChildObject(part));
            if (!isOfReference && !SettingText.IsBlank(value))
                hidden.Remove(name);
            else if (lower is not null && AsksForSomething(lower))
                hidden.Add(name);
            if (!isOfReference)
                Set(root, path, value);
        }
        return new(root, hidden);
    }

    private static bool AsksForSomething(HoconValue value) =>
        !SettingText.IsBlank(value) && SettingKind.Boolean().Read(value) is not false;

    private static string NameOf(string[] path) => string.Join('.', path);

    // No key is deeper than three parts. A substitution may refer to its own section.
    private static IEnumerable<(string[] Path, HoconValue Value)> ValuesOf(HoconValue section, string[] path) =>
        section.GetObject().Items.SelectMany(item => item.Value.GetObject() is { Items.Count: > 0 } && path.Length < 3
            ? ValuesOf(item.Value, [.. path, item.Key])
            : [([.. path, item.Key], item.Value)]);

    private static void Set(HoconValue root, string[] path, HoconValue value)
    {
        var section = root.GetObject();
        foreach (var name in path[..^1])
        {
            if (section.GetKey(name)?.IsObject() != true)
                section.Items[name] = new([new HoconObject()]);
            section = section.Items[name].GetObject();
        }

        // An empty section hides nothing. It is copied, because later layers add to it.
        if (value.GetObject() is not { Items.Count: 0 })
            section.Items[path[^1]] = value;
        else if (section.GetKey(path[^1])?.IsObject() != true)
            section.Items[path[^1]] = new([new HoconObject()]);
    }
}
