namespace ActorUdp.Configuration;

/// <summary>
/// Characters that look like others, such as the quotation marks of word processors and web pages.
/// HOCON treats them as ordinary text.
/// </summary>
internal static class Typography
{
    private const string Quotes = "“”„‟«»‘’‚‛";
    private const string Dashes = "‐‑‒–—―−";
    private const string Invisible = "\uFEFF\u200B\u200C\u200D\u200E\u200F\u2060\u00AD";

    /// <summary>Says what to do if a key, a host name or a number contains such a character. Returns null if not.</summary>
    public static string? FindIn(string text)
    {
        foreach (var c in text)
        {
            if (!char.IsAscii(c) && Describe(c) is { } advice)
                return advice;
        }
        return null;
    }

    /// <summary>
    /// Says what to do if such a character begins or ends a text, in which others may be intended. Returns null if not.
    /// </summary>
    public static string? FindAround(string text)
    {
        if (text is ['\'', _, .., '\''])
            return "' is no quotation mark in HOCON. Use \" instead";
        if (text.Length == 0)
            return null;
        return AtEnd(text[0]) ?? AtEnd(text[^1])
            ?? (text.Contains('\uFFFD', StringComparison.Ordinal) ? Describe('\uFFFD') : null);

        static string? AtEnd(char c) => char.IsAscii(c) || Dashes.Contains(c, StringComparison.Ordinal) ? null : Describe(c);
    }

    /// <summary>Whether HOCON has another character for this one.</summary>
    public static bool IsQuote(char c) => Quotes.Contains(c, StringComparison.Ordinal);

    /// <summary>Whether this is a space that separates a value from its unit for readers, but not in HOCON.</summary>
    public static bool IsSpace(char c) => c > '\x7F' && char.IsWhiteSpace(c);

    /// <summary>Says what to do about a character. Returns null if it is an ordinary one.</summary>
    public static string? Describe(char c) =>
        IsQuote(c) ? $"{c} (U+{(int)c:X4}) is no quotation mark in HOCON. Use \" instead"
        : Dashes.Contains(c, StringComparison.Ordinal) ? $"{c} (U+{(int)c:X4}) is a dash. Use the hyphen - instead"
        : IsSpace(c) ? $"it contains a special space (U+{(int)c:X4}). Replace it with an ordinary one"
        : Invisible.Contains(c, StringComparison.Ordinal) ? $"it contains an invisible character (U+{(int)c:X4}). Delete it"
        : c == '\uFFFD' ? "it contains a character that isn't UTF-8. Save the file as UTF-8"
        : null;
}
