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

    /// <summary>A value in HOCON. Also accepts what .NET writes: <c>True</c>, <c>CurrentUser</c> and <c>00:00:00.5</c>.</summary>
    public static string ToHocon(SettingKind kind, string text)
    {
        if (kind.IsList && text.Length == 0)
            return "[]";
        if (!kind.IsText && text.Equals(SettingKind.Auto, StringComparison.OrdinalIgnoreCase))
            return SettingKind.Auto;
        var duration = TimeSpan.TryParseExact(text, "c", CultureInfo.InvariantCulture, out var time) ? SettingUnits.Format(time) : text;
        return SettingKind.Quote(new[] { text, duration, ToKebabCase(text) }.FirstOrDefault(one => kind.Parse(one) is not null) ?? text);
    }

    public static string ToHocon(IEnumerable<string> items) => $"[{string.Join(", ", items.Select(SettingKind.Quote))}]";
}
