using System.Globalization;
using ActorUdp.Judge.Runs;

namespace ActorUdp.Judge.Results;

/// <summary>
/// A line of <c>known.txt</c>: where ActorUdp is worse than Akka alone, by how much at most, and why. It also covers cells with
/// further events and circumstances.
/// </summary>
/// <param name="Pattern">Names the cells, or a <see cref="Column"/>.</param>
/// <param name="Factors">
/// The limit of each worse outcome, as a multiple of Akka's figure plus one. It also applies to the worst runs.
/// </param>
/// <param name="Reason">Why it is worse.</param>
internal sealed record KnownCell(string Pattern, Dictionary<Outcome, double> Factors, string Reason)
{
    /// <exception cref="FormatException">The line is invalid.</exception>
    public static KnownCell Parse(string line)
    {
        var invalid = new FormatException($"known.txt has '{line}'; example: */crash+tcp timeouts*1.5 wait*2: the reason");
        if (line.Split(':', 2) is not [var head, { Length: > 1 } reason])
            throw invalid;
        var words = head.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        if (words.Length < 2)
            throw invalid;
        Dictionary<Outcome, double> factors = [];
        foreach (var parts in words[1..].Select(word => word.Split('*')))
        {
            if (parts.Length != 2 || !double.TryParse(parts[1], CultureInfo.InvariantCulture, out var factor)
                || !double.IsFinite(factor))
            {
                throw invalid;
            }
            factors[Outcomes.Parse(parts[0])] = factor;
        }
        return new(words[0], factors, reason.Trim());
    }

    public bool Covers(Fault fault, Comparison comparison) => fault.IsAgainstAkka
        && Factors.TryGetValue(fault.Outcome, out var factor)
        && comparison.Ours[fault.Outcome] <= factor * (comparison.Akka[fault.Outcome] + 1)
        && comparison.OurWorst[fault.Outcome] <= factor * (comparison.AkkasWorst[fault.Outcome] + 1);
}
