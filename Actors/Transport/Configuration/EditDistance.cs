namespace ActorUdp.Configuration;

/// <summary>Compares words, to suggest a correction for a misspelt one.</summary>
internal static class EditDistance
{
    private const int LongestWord = 100;

    /// <summary>
    /// The candidate with the fewest differences from a word. Null if more than a third of the word (at least 2 characters) would
    /// have to change.
    /// </summary>
    public static string? Nearest(string word, IEnumerable<string> candidates)
    {
        if (word.Length > LongestWord)
            return null;
        string? nearest = null;
        var best = Math.Max(2, word.Length / 3) + 1;
        foreach (var candidate in candidates)
        {
            if (Math.Abs(word.Length - candidate.Length) >= best)
                continue;
            var distance = Between(word, candidate);
            if (distance >= best)
                continue;
            best = distance;
            nearest = candidate;
        }
        return nearest;
    }

    /// <summary>
    /// The number of insertions, deletions, replacements and swaps of adjacent characters that turn one word into the other
    /// (optimal string alignment distance).
    /// </summary>
    public static int Between(string from, string to)
    {
        var distance = new int[from.Length + 1, to.Length + 1];
        for (var i = 0; i <= from.Length; i++)
        {
            for (var j = 0; j <= to.Length; j++)
                distance[i, j] = Math.Min(i, j) == 0 ? Math.Max(i, j) : Cheapest(distance, from, to, i, j);
        }
        return distance[from.Length, to.Length];
    }

    private static int Cheapest(int[,] distance, string from, string to, int i, int j)
    {
        var replaced = distance[i - 1, j - 1] + (from[i - 1] == to[j - 1] ? 0 : 1);
        var cheapest = Math.Min(replaced, Math.Min(distance[i - 1, j], distance[i, j - 1]) + 1);
        var swapped = i > 1 && j > 1 && from[i - 1] == to[j - 2] && from[i - 2] == to[j - 1];
        return swapped ? Math.Min(cheapest, distance[i - 2, j - 2] + 1) : cheapest;
    }
}
