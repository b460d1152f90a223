using ActorUdp.Judge.Runs;

namespace ActorUdp.Judge.Results;

/// <summary>
/// A line of <c>known.txt</c>: where ActorUdp is worse than Akka alone, in which outcomes, and why. It also covers cells with
/// further events and circumstances.
/// </summary>
internal sealed record KnownCell(string Pattern, Outcome[] Worse, string Reason)
{
    public static KnownCell[] Read() => [.. Files.LinesOf("known.txt").Select(Parse)];

    /// <exception cref="FormatException">The line is invalid.</exception>
    public static KnownCell Parse(string line)
    {
        if (line.Split(':', 2) is not [var head, { Length: > 1 } reason]
            || head.Split(' ', StringSplitOptions.RemoveEmptyEntries) is not [var pattern, _, ..] words)
        {
            throw new FormatException($"known.txt has '{line}'; example: */crash+tcp timeouts wait: the reason");
        }
        return new(pattern, [.. words[1..].Select(Outcomes.Parse)], reason.Trim());
    }

    /// <summary>Whether a pattern such as <c>*/crash+tcp</c> names a cell.</summary>
    public static bool Matches(string pattern, Cell cell)
    {
        var parts = pattern.Split('/', ',', '+');
        var names = cell.Events.Select(one => one.Name).Concat(cell.Circumstances.Select(one => one.Name)).Append("*");
        return (parts[0] == "*" || parts[0] == cell.Application.Name) && !parts[1..].Except(names).Any();
    }

    public bool Covers(Cell cell, Fault fault) => fault.IsAgainstAkka && Worse.Contains(fault.Outcome) && Matches(Pattern, cell);
}
