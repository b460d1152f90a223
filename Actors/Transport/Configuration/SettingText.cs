namespace ActorUdp.Configuration;

/// <summary>
/// Writes and reads texts in HOCON without changing them. Akka's own methods trim a text, and take the text "null" for no value.
/// When Akka merges configurations, it replaces values, but keeps their elements. So the elements carry the marks.
/// </summary>
internal static class SettingText
{
    /// <summary>A value from code, or from .NET's configuration.</summary>
    public static HoconValue Chosen(string text) => new Quoted(new ChosenText { Value = text });

    /// <inheritdoc cref="Chosen(string)"/>
    public static HoconValue Chosen(IEnumerable<string> items)
    {
        var array = new HoconArray();
        array.AddRange(items.Select(Chosen));
        return new([array]);
    }

    /// <summary>A value of <see cref="UdpSettings.DefaultConfig"/>.</summary>
    /// <param name="text">What programs read.</param>
    /// <param name="written">What akka.hocon says.</param>
    public static HoconValue OfReference(string text, string written) => new Printed(new ReferenceText { Value = text }, written);

    /// <summary>An empty list of <see cref="UdpSettings.DefaultConfig"/>.</summary>
    public static HoconValue EmptyListOfReference() => new([new ReferenceList()]);

    public static bool IsChosen(HoconValue value) => value.Values is [ChosenText];

    public static bool IsOfReference(HoconValue value) => value.Values is [ReferenceText or ReferenceList];

    /// <returns>Null for a section, a list, or HOCON's <c>null</c>.</returns>
    public static string? Read(HoconValue value)
    {
        if (!value.IsString())
            return null;
        if (!IsChosen(value) && value.GetString() is null)
            return null;

        // The parser adds the spaces behind a value as an element of their own.
        var parts = value.Values;
        if (parts is [_, .., HoconLiteral last] && string.IsNullOrWhiteSpace(last.Value))
            parts = parts[..^1];
        return string.Concat(
            parts.Select(part => part is HoconSubstitution other ? Read(other.ResolvedValue) : part.GetString()));
    }

    /// <summary>Whether a value says nothing: an empty text, an empty list, or <c>auto</c>.</summary>
    public static bool IsBlank(HoconValue value) => value.IsString()
        ? Read(value) is "" or SettingKind.Auto
        : !value.IsObject() && !value.IsArray();

    /// <summary>A configuration with values at their paths.</summary>
    public static Config ToConfig(IEnumerable<(string Path, HoconValue Value)> values)
    {
        var root = new HoconValue([new HoconObject()]);
        foreach (var (path, value) in values)
        {
            var names = path.Split('.');
            var section = root.GetObject();
            foreach (var name in names[..^1])
            {
                section.Items.TryAdd(name, new([new HoconObject()]));
                section = section.Items[name].GetObject();
            }
            section.Items[names[^1]] = value;
        }
        return root.ToConfig();
    }

    private sealed class ChosenText : HoconLiteral;

    private sealed class ReferenceText : HoconLiteral;

    private sealed class ReferenceList : HoconArray;

    /// <summary>Akka prints texts in a form that it can't always read.</summary>
    private class Printed(HoconLiteral text, string written) : HoconValue([text])
    {
        public override string ToString(int indent) => written;
    }

    private sealed class Quoted(HoconLiteral text) : Printed(text, SettingKind.Quote(text.Value));
}
