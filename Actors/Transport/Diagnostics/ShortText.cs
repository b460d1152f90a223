using System.Globalization;
using System.Text;

namespace ActorUdp.Diagnostics;

/// <summary>Makes a short line of a name that another node may have chosen.</summary>
internal static class ShortText
{
    private const int MaximumLength = 100;

    public static string Of(string name) => name.Length <= MaximumLength && !name.AsSpan().ContainsAnyExceptInRange(' ', '~')
        ? name
        : string.Concat(name.EnumerateRunes().Take(MaximumLength).Select(letter => IsInvisible(letter) ? "?" : $"{letter}"));

    public static string Of(Type type) => Of(
        type.IsConstructedGenericType ? $"{type.Name.Split('`')[0]}<{string.Join(", ", type.GenericTypeArguments.Select(Of))}>" : type.Name);

    private static bool IsInvisible(Rune letter) => Rune.GetUnicodeCategory(letter)
        is UnicodeCategory.Control or UnicodeCategory.Format or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator;
}
