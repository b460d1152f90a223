using Akka.Configuration.Hocon;

namespace ActorUdp.TestKit;

/// <summary>Finds the sections of a configuration that describe plugins or dispatchers. They can have any path.</summary>
internal static class ConfigSections
{
    /// <summary>Returns each section that has a text for a key.</summary>
    public static IEnumerable<(string Path, string Value)> With(Config config, string key) =>
        config.IsEmpty ? [] : Search(config.Root.GetObject(), "", key);

    /// <summary>The name of a class in a configuration.</summary>
    public static string NameOf<T>() => $"{typeof(T).FullName}, {typeof(T).Assembly.GetName().Name}";

    private static IEnumerable<(string, string)> Search(HoconObject section, string path, string key)
    {
        foreach (var (name, value) in section.Items)
        {
            if (value.IsObject())
            {
                var step = name.All(letter => char.IsLetterOrDigit(letter) || letter is '-' or '_') ? name : $"\"{name}\"";
                foreach (var found in Search(value.GetObject(), path is "" ? step : $"{path}.{step}", key))
                    yield return found;
            }
            else if (name == key && path is not "" && value.IsString() && value.GetString() is { Length: > 0 } text)
            {
                yield return (path, text);
            }
        }
    }
}
