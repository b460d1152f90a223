using System.Globalization;
using System.Text;
using System.Text.Json;
using ActorUdp.Sockets;

namespace ActorUdp.Configuration;

/// <summary>
/// Reads, checks and writes the values of a key. Integers and sizes are always <see cref="long"/> here, even if their property is
/// an <see cref="int"/>.
/// </summary>
/// <param name="Allowed">The allowed values, worded to follow "must be".</param>
/// <param name="Parse">Parses a text. Returns null if it has the wrong format.</param>
/// <param name="IsAllowed">Whether a value is in range.</param>
/// <param name="Format">Writes a value as in HOCON.</param>
/// <param name="IsSecret">Whether values must not be logged.</param>
/// <param name="IsList">Whether values are lists.</param>
internal sealed record SettingKind(
    string Allowed, Func<string, object?> Parse, Func<object, bool> IsAllowed,
    Func<object, string> Format, bool IsSecret = false, bool IsList = false)
{
    /// <summary>The value of a key that leaves the choice to the node.</summary>
    public const string Auto = "auto";

    private const int MaximumNameBytes = 255;
    private const int MaximumHostLength = 253;
    private const int MinimumSecretLength = 16;

    private static readonly CultureInfo _culture = CultureInfo.InvariantCulture;

    /// <summary>The unit of numbers without one, a usual unit, and others. Empty if values have no unit.</summary>
    public IReadOnlyList<string> Units { get; init; } = [];

    /// <summary>The largest value, if values have a unit.</summary>
    public string? Largest { get; init; }

    /// <summary>Whether <see cref="Auto"/> can be an ordinary value, such as a name.</summary>
    public bool IsText { get; private init; }

    /// <summary>The kind that a property's type and attribute describe.</summary>
    public static SettingKind Of(Type type, SettingAttribute setting) => setting switch
    {
        TextSettingAttribute { Kind: TextKind.Name } text => Name(text.EmptyMeans),
        TextSettingAttribute { Kind: TextKind.Host } text => Host("a host name or an IP address", text.EmptyMeans, IsHost),
        TextSettingAttribute { Kind: TextKind.HostOrSocket } text =>
            Host("a host name, an IP address or unix:/path", text.EmptyMeans, value => IsHost(value) || IsSocket(value)),
        TextSettingAttribute { Kind: TextKind.Path } text =>
            Text($"a path, or empty for {text.EmptyMeans}", value => !value.Contains('\0')),
        TextSettingAttribute { Kind: TextKind.Password } text =>
            Text($"text, or empty for {text.EmptyMeans}", _ => true, isSecret: true),
        TextSettingAttribute { Kind: TextKind.Names } text => Names(text.EmptyMeans!),
        TextSettingAttribute text => Secret(text.EmptyMeans!),
        _ when Nullable.GetUnderlyingType(type) is { } chosen => OrAuto(Of(chosen, setting)),
        _ when type == typeof(bool) => Boolean(),
        _ when type.IsEnum => OneOf(type),
        { MayBeOff: true } => OrOff(Duration(setting.Minimum!, setting.Maximum!)),
        _ when type == typeof(TimeSpan) => Duration(setting.Minimum!, setting.Maximum!),
        _ when type == typeof(double) => Number(setting.Minimum!, setting.Maximum!),
        _ when char.IsLetter(setting.Minimum![^1]) => Size(setting.Minimum, setting.Maximum!),
        _ => Integer(setting.Minimum, setting.Maximum!, setting.IsPowerOfTwo),
    };

    public static SettingKind Duration(string minimum, string maximum) =>
        Range<TimeSpan>(
            "a duration", minimum, maximum,
            text => SettingUnits.TryParseDuration(text, out var value) ? value : null, SettingUnits.Format) with
        {
            Units = ["ms", "s", "m", "h", "d"],
            Largest = maximum,
        };

    public static SettingKind Size(string minimum, string maximum) =>
        Range<long>(
            "a size", minimum, maximum, text => SettingUnits.TryParseSize(text, out var value) ? value : null,
            SettingUnits.Format) with
        {
            Units = ["B", "MiB", "MB", "KiB", "kB"],
            Largest = maximum,
        };

    public static SettingKind Boolean() => new(
        "on or off",
        text => text is "on" or "yes" or "true" ? true : text is "off" or "no" or "false" ? false : null,
        _ => true,
        value => (bool)value ? "on" : "off");

    /// <summary>Reads a value. Returns null if it has the wrong type or format.</summary>
    public object? Read(HoconValue value)
    {
        if (!IsList)
            return SettingText.Read(value) is { } text ? Parse(IsText ? text : text.Trim()) : null;

        // IsArray is false for an empty one.
        if (value.IsString() || value.IsObject())
            return null;
        string?[] items = [.. value.GetArray().Select(SettingText.Read)];
        return items.Contains(null) ? null : new TextList(items!);
    }

    /// <summary>Writes a value so that <see cref="Read"/> returns it unchanged.</summary>
    public HoconValue Write(object value) => value switch
    {
        TextList list => SettingText.Chosen(list),
        string text => SettingText.Chosen(text),
        _ => SettingText.Chosen(Format(value)),
    };

    /// <summary>Says that the unit of a value is missing, unknown, or one of several. Null: that isn't the problem.</summary>
    public string? FindUnitProblem(string text)
    {
        if (Units is not [var assumed, var usual, ..])
            return null;
        if (Parse($"{text} {usual}") is { } value)
        {
            return IsAllowed(value)
                ? $"The unit is missing, so {text} means {text} {assumed}. Write for example {text} {usual}"
                : null;
        }
        var unit = text.Trim().TrimStart("0123456789. ".ToCharArray());
        var isNumberAndWord = unit.Length < text.Trim().Length && unit.Length > 0 && unit.All(char.IsLetter);
        if (isNumberAndWord && Parse($"1 {unit}") is null)
            return $"There is no unit {unit}. Write one of {string.Join(", ", Units)}";
        var hasSeveralParts = unit is not ['-', ..] && unit.Any(char.IsDigit);
        if (!hasSeveralParts || Parse(text) is not null)
            return null;
        var example = $"90 {usual}";
        if (!IsAllowed(Parse(example)!))
            example = Largest;
        return $"Write one number and one unit, for example {example}";
    }

    /// <summary>Any text that passes a check.</summary>
    public static SettingKind Text(string allowed, Func<string, bool> isAllowed, bool isSecret = false) =>
        new(allowed, text => text, value => isAllowed((string)value), value => Quote((string)value), isSecret) { IsText = true };

    /// <summary>Writes a text as a quoted HOCON string.</summary>
    public static string Quote(string text)
    {
        var quoted = new StringBuilder("\"");
        foreach (var c in text)
        {
            _ = c is '"' or '\\' ? quoted.Append('\\').Append(c)
                : char.IsControl(c) ? quoted.Append(_culture, $"\\u{(int)c:x4}")
                : quoted.Append(c);
        }
        return quoted.Append('"').ToString();
    }

    /// <summary>The text of a value for messages.</summary>
    public string Masked(string text) => IsSecret && text.Length > 0 ? "(secret)" : SecretText.Mask(text);

    private static SettingKind OrOff(SettingKind duration) => duration with
    {
        Allowed = $"off, or {duration.Allowed}",
        Parse = text => Boolean().Parse(text) is false ? TimeSpan.Zero : duration.Parse(text),
        IsAllowed = value => TimeSpan.Zero.Equals(value) || duration.IsAllowed(value),
        Format = value => TimeSpan.Zero.Equals(value) ? "off" : duration.Format(value),
    };

    private static SettingKind OrAuto(SettingKind chosen) => chosen with
    {
        Allowed = chosen.Allowed.Contains(" or ", StringComparison.Ordinal)
            ? $"{Auto}, {chosen.Allowed}"
            : $"{Auto}, or {chosen.Allowed}",
        Parse = text => text == Auto ? Auto : chosen.Parse(text),
        IsAllowed = value => value is Auto || chosen.IsAllowed(value),
        Format = value => value is Auto ? Auto : chosen.Format(value),
    };

    private static SettingKind Host(string what, string? emptyMeans, Func<string, bool> isAllowed) => Text(
        $"{what}, without a port, {OrEmpty(emptyMeans)}", value => value.Length == 0 ? emptyMeans is not null : isAllowed(value));

    private static SettingKind Integer(string minimum, string maximum, bool isPowerOfTwo)
    {
        var range = Range<long>(
            isPowerOfTwo ? "a power of two" : "an integer",
            minimum,
            maximum,
            text => long.TryParse(text, NumberStyles.AllowLeadingSign, _culture, out var value) ? value : null,
            value => value.ToString(_culture));
        return isPowerOfTwo ? range with { IsAllowed = value => range.IsAllowed(value) && long.IsPow2((long)value) } : range;
    }

    private static SettingKind Number(string minimum, string maximum) => Range<double>(
        "a number",
        minimum,
        maximum,
        text => double.TryParse(text, NumberStyles.Float, _culture, out var value) ? value : null,
        value => value.ToString(_culture));

    private static SettingKind Name(string? emptyMeans) => Text(
        $"text of at most {MaximumNameBytes} bytes in UTF-8 without control characters, {OrEmpty(emptyMeans)}",
        value => (value.Length > 0 || emptyMeans is not null)
            && Encoding.UTF8.GetByteCount(value) <= MaximumNameBytes && !value.Any(char.IsControl));

    private static SettingKind Names(string emptyMeans) => new(
        $"a list of texts such as [\"a\", \"b\"], or [] for {emptyMeans}",
        _ => null,
        value => ((TextList)value).All(name => name.Length > 0 && !name.Any(char.IsControl)),
        value => $"[{string.Join(", ", ((TextList)value).Select(Quote))}]",
        IsList: true);

    private static SettingKind Secret(string emptyMeans) => Text(
        $"text of at least {MinimumSecretLength} characters, {OrEmpty(emptyMeans)}",
        value => value.Length is 0 or >= MinimumSecretLength,
        isSecret: true);

    private static SettingKind OneOf(Type type)
    {
        var values = Enum.GetValues(type).Cast<object>().ToDictionary(NameOf);
        return new SettingKind(
            string.Join(" or ", values.Keys),
            values.GetValueOrDefault,
            values.ContainsValue,
            NameOf);

        static string NameOf(object value) => JsonNamingPolicy.KebabCaseLower.ConvertName(value.ToString()!);
    }

    private static SettingKind Range<T>(
        string what, string minimum, string maximum, Func<string, T?> parse, Func<T, string> format)
        where T : struct, IComparable<T>
    {
        var lowest = parse(minimum)!.Value;
        var highest = parse(maximum)!.Value;
        return new SettingKind(
            $"{what} from {minimum} to {maximum}",
            text => parse(text),
            value => ((T)value).CompareTo(lowest) >= 0 && ((T)value).CompareTo(highest) <= 0,
            value => format((T)value));
    }

    private static string OrEmpty(string? meaning) => meaning is null ? "not empty" : $"or empty for {meaning}";

    // An IPv6 address contains colons. In any other text, a colon separates a port, which is a separate setting.
    public static bool IsHost(string value) => System.Net.IPAddress.TryParse(value, out _)
        ? !value.StartsWith('[')
        : value.Length <= MaximumHostLength && Uri.CheckHostName(value) == UriHostNameType.Dns;

    private static bool IsSocket(string value) =>
        UnixEndPoint.IsUnix(value) && UnixEndPoint.IsPath(value[UnixEndPoint.Prefix.Length..]);
}
