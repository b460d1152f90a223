using System.Text.RegularExpressions;

namespace ActorUdp.Configuration;

/// <summary>Recognizes the text of a shared secret, so that no configuration or message contains one.</summary>
internal static partial class SecretText
{
    public const string Prefix = "actorudp-secret-";

    public static bool IsIn(string? text) => text?.Contains(Prefix, StringComparison.Ordinal) == true && Pattern().IsMatch(text);

    public static string Mask(string text) => IsIn(text) ? Pattern().Replace(text, "(secret)") : text;

    // Longer than what follows in the name of a file.
    [GeneratedRegex(Prefix + "[A-Za-z0-9_-]{64,}")]
    private static partial Regex Pattern();
}
