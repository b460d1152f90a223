using System.Globalization;
using System.Text.Json;

namespace ActorUdp.Configuration;

/// <summary>Reads names and values as the configuration of .NET has them.</summary>
internal static class DotNetSpelling
{
    /// <summary>The same text for <c>MaximumMessageSize</c> and <c>maximum-message-size</c>.</summary>
    public static string Simplify(string name) =>
        name.Replace("-", "", StringComparison.Ordinal).Replace("_", "", StringComparison.Ordinal).ToLowerInvariant();

    public static string ToKebabCase(string text) => JsonNamingPolicy.KebabCaseLower.ConvertName(text);

    /// <summary>The usual spelling of a key in .NET.</summary>
    public static string ToPascalCase(string name) => string.Join(':', name.Split('.').Select(
        part => string.Concat(part.Split('-').Select(word => $"{char.ToUpperInvariant(word[0])}{word[1..]}"))));

    /// <summary>A value in HOCON. Also accepts what .NET writes: <c>True</c>, <c>CurrentUser</c> and <c>00:00:00.5</c>.</summary>
    public static HoconValue ToHocon(SettingKind kind, string text)
    {
        if (kind.IsText)
            return SettingText.Chosen(text);
        if (kind.IsList && text.Length == 0)
            return SettingText.Chosen([]);
        if (text.Equals(SettingKind.Auto, StringComparison.OrdinalIgnoreCase))
            return SettingText.Chosen(SettingKind.Auto);
        var duration = TimeSpan.TryParseExact(text, "c", CultureInfo.InvariantCulture, out var time)
            ? SettingUnits.Format(time)
            : text;
        string[] spellings = [text, duration, ToKebabCase(text)];
        return SettingText.Chosen(spellings.FirstOrDefault(one => kind.Parse(one.Trim()) is not null, text));
    }
}
