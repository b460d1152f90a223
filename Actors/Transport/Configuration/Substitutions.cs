namespace ActorUdp.Configuration;

/// <summary>
/// Follows substitutions (<c>${path}</c>). They let many paths lead to one value, so code that visits values must visit each one
/// only once.
/// </summary>
internal static class Substitutions
{
    /// <summary>
    /// Describes the first substitution that Akka.NET accepts but can't resolve, or returns null. Reading it would give a wrong
    /// value or overflow the stack.
    /// </summary>
    public static string? FindProblem(HoconValue root)
    {
        // False: the search is still inside the value.
        Dictionary<HoconValue, bool> isChecked = new(ReferenceEqualityComparer.Instance);
        Stack<(HoconValue Value, bool IsEnd)> open = new([(root, false)]);
        while (open.TryPop(out var next))
        {
            var value = next.Value;
            if (next.IsEnd)
            {
                isChecked[value] = true;
                continue;
            }
            if (!isChecked.TryAdd(value, false))
            {
                if (isChecked[value])
                    continue;

                // Akka.NET resolves optional ones to the root.
                return value == root
                    ? "Akka.NET doesn't support optional substitutions: ${?…}"
                    : "a substitution refers to itself";
            }
            open.Push((value, true));
            foreach (var part in value.Values.SelectMany(PartsOf).Reverse())
                open.Push((part, false));
        }
        return null;
    }

    /// <summary>
    /// Like <see cref="HoconValue.GetObject"/>, whose time doubles with each substitution that refers to another one. No
    /// substitution may refer to itself.
    /// </summary>
    public static HoconObject? SectionOf(HoconValue value)
    {
        var first = value.Values.FirstOrDefault();
        while (first is HoconSubstitution substitution)
            first = substitution.ResolvedValue?.Values.FirstOrDefault();
        return first as HoconObject;
    }

    private static IEnumerable<HoconValue> PartsOf(IHoconElement element) => element switch
    {
        HoconSubstitution { ResolvedValue: { } resolved } => [resolved],
        HoconObject section => section.Items.Values,
        HoconArray array => array,
        _ => [],
    };
}
