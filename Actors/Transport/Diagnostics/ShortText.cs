using System.Globalization;
using System.Text;

namespace ActorUdp.Diagnostics;

/// <summary>Makes a short line of a name that another node may have chosen.</summary>
internal static class ShortText
{
    private const int MaximumLength = 100;

    // Persian words and many emoji need them.
    private const char NonJoiner = '\u200C', Joiner = '\u200D';

    /// <summary>A name that is too long ends with an ellipsis.</summary>
    public static string Of(string name)
    {
        if (name.Length <= MaximumLength && !name.AsSpan().ContainsAnyExceptInRange(' ', '~'))
            return name;
        string[] letters = [.. name.EnumerateRunes().Take(MaximumLength + 1).Select(Visible)];
        return letters.Length <= MaximumLength ? string.Concat(letters) : $"{string.Concat(letters[..(MaximumLength - 1)])}…";
    }

    public static string Of(Type type) => Of(type, static plain => plain.Name);

    /// <param name="type">The type.</param>
    /// <param name="nameOf">Names a type that is neither generic nor an array.</param>
    public static string Of(Type type, Func<Type, string> nameOf)
    {
        if (type.IsArray)
            return Of($"{Of(type.GetElementType()!, nameOf)}[{new string(',', type.GetArrayRank() - 1)}]");
        if (!type.IsConstructedGenericType)
            return Of(nameOf(type));
        return Of($"{type.Name.Split('`')[0]}<{string.Join(", ", ArgumentsOf(type, nameOf))}>");
    }

    private static IEnumerable<string> ArgumentsOf(Type type, Func<Type, string> nameOf) =>
        type.GenericTypeArguments.Select(argument => Of(argument, nameOf));

    private static string Visible(Rune letter) => IsInvisible(letter) ? "?" : $"{letter}";

    private static bool IsInvisible(Rune letter) => letter.Value is not (NonJoiner or Joiner) && Rune.GetUnicodeCategory(letter)
        is UnicodeCategory.Control or UnicodeCategory.Format or UnicodeCategory.LineSeparator
            or UnicodeCategory.ParagraphSeparator;
}
