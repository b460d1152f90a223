using ActorUdp.Configuration;
using Akka.Configuration.Hocon;

namespace ActorUdp.TestKit;

/// <summary>Finds the sections of a configuration that describe plugins or dispatchers. They can have any path.</summary>
internal static class ConfigSections
{
    /// <summary>Returns each section that has a text for a key.</summary>
    public static IEnumerable<(string Path, string Value)> With(Config config, string key) =>
        config.IsEmpty ? [] : Search(config.Root.GetObject(), "", key, without: []);

    /// <summary>The name of a class in a configuration.</summary>
    public static string NameOf<T>() => $"{typeof(T).FullName}, {typeof(T).Assembly.GetName().Name}";

    // Substitutions let many paths lead to one section, so one without the key is only searched once.
    private static List<(string, string)> Search(HoconObject section, string path, string key, HashSet<HoconObject> without)
    {
        List<(string, string)> found = [];
        if (without.Contains(section))
            return found;
        foreach (var (name, value) in section.Items)
        {
            if (Substitutions.SectionOf(value) is { } inner)
            {
                var step = name.All(letter => char.IsLetterOrDigit(letter) || letter is '-' or '_') ? name : $"\"{name}\"";
                found.AddRange(Search(inner, path is "" ? step : $"{path}.{step}", key, without));
            }
            else if (name == key && path is not "" && value.IsString() && value.GetString() is { Length: > 0 } text)
            {
                found.Add((path, text));
            }
        }
        if (found.Count == 0)
            without.Add(section);
        return found;
    }
}
