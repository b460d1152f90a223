using System.Globalization;

namespace ActorUdp.Configuration;

/// <summary>
/// Finds durations without a unit. They are valid, but few people mean milliseconds by 30, or minutes by 00:30. Nodes and the
/// command report them. The public
/// <see cref="SettingsValidator"/> doesn't, because programs take each of its problems for a mistake.
/// </summary>
internal static class MissingUnits
{
    /// <param name="section">Section <c>actor-udp</c>, with valid values.</param>
    /// <param name="keys">Returns its keys, which take long to load.</param>
    public static IEnumerable<ConfigurationProblem> InSection(Config section, Func<IEnumerable<SettingKey>> keys) =>
        (section.IsEmpty ? [] : keys()).Where(IsDuration)
            .Select(key => Check(key, key.FullName, section.GetString(key.Name, null))).OfType<ConfigurationProblem>();

    /// <param name="key">The setting.</param>
    /// <param name="name">Its name as it is written.</param>
    /// <param name="text">Its value as it is written.</param>
    public static ConfigurationProblem? Check(SettingKey key, string name, string? text)
    {
        if (!IsDuration(key) || text is null)
            return null;
        if (double.TryParse(text, CultureInfo.InvariantCulture, out var number) && number > 0)
        {
            return ConfigurationProblem.Warning(
                name, text, $"the unit is missing, so it means {text} ms. Add one, such as ms or s");
        }
        var hasTwoParts = text.AsSpan().Count(':') == 1;
        if (!hasTwoParts || !TimeSpan.TryParse(text, CultureInfo.InvariantCulture, out var time) || time <= TimeSpan.Zero)
            return null;
        return ConfigurationProblem.Warning(
            name, text,
            $"two parts are hours and minutes, so it means {(long)time.TotalMinutes} minutes. "
                + $"Write {SettingUnits.Format(time / 60)} or {SettingUnits.Format(time)}");
    }

    private static bool IsDuration(SettingKey key) => key.Kind.Units is ["ms", ..];
}
