using System.Text.RegularExpressions;
using ActorUdp.Specs.FastMessages.Samples;

namespace ActorUdp.Specs.FastMessages;

/// <summary>Decides whether the samples have arrived as they should.</summary>
/// <param name="samples">The catalogue.</param>
/// <param name="log">What the sending node has logged.</param>
internal sealed partial class SampleReport(IReadOnlyList<Sample> samples, string log)
{
    private const string Lost = "not received";

    // Lines about types. Those about lost messages name types, too, but not their format.
    private readonly string[] _reasons =
    [
        .. log.Split('\n')
            .Where(line =>
                line.Contains(typeof(SampleReport).Namespace!, StringComparison.Ordinal)
                && !line.Contains("isn't delivered", StringComparison.Ordinal)
                    && !line.StartsWith("Cause: ", StringComparison.Ordinal)
                    && !line.StartsWith("   at ", StringComparison.Ordinal))
            .Select(line => Prefix().Replace(line, "")),
    ];

    /// <summary>Returns a line for each fault: the sample, what was sent, what arrived, and when.</summary>
    /// <param name="arrivals">How the samples have arrived.</param>
    /// <param name="rounds">How often each was sent.</param>
    public string[] Faults(IEnumerable<Arrival> arrivals, int rounds)
    {
        var bySample = arrivals.ToLookup(arrival => arrival.Sample);
        return
        [
            .. samples.Index().SelectMany(sample => FaultsOf(sample.Item, [.. bySample[sample.Index]], rounds)),
            .. _reasons.CountBy(reason => reason).Where(reason => reason.Value > 1).Select(reason =>
                $"logged {reason.Value} times: {reason.Key}"),
        ];
    }

    private IEnumerable<string> FaultsOf(Sample sample, Arrival[] arrivals, int rounds)
    {
        // Types that the log names have Akka's format, or only some of their messages have it.
        var reason = ReasonOf(sample.Message.GetType());
        var isLikeDotNetty = reason is not null || sample.Message is ILikeDotNetty;
        var problems = arrivals.GroupBy(arrival => ProblemOf(arrival, isLikeDotNetty), arrival => arrival.Round).ToArray();
        if (arrivals.Length != rounds)
            yield return $"{sample.Name}: {arrivals.Length} of {rounds} messages are known";
        if (arrivals.DistinctBy(arrival => arrival.FromSent).Count() > 1)
        {
            yield return $"{sample.Name}: not always the same arrives: "
                + $"{string.Join(" / ", arrivals.Select(arrival => arrival.FromSent).Distinct())}";
        }

        // What DotNetty can't deliver may get lost, but then always.
        if (problems.Length == 1 && problems[0].Key == Lost && arrivals[0].FromDotNetty is null)
            yield break;
        foreach (var problem in problems.Where(problem => problem.Key.Length > 0))
        {
            var times = problem.Count() == rounds
                ? "always"
                : $"times {string.Join(", ", problem.Order().Select(round => round + 1))} of {rounds}";
            yield return $"{sample.Name}: {problem.Key} ({times}){(reason is null ? "" : $". The log says: {reason}")}";
        }
    }

    private static string ProblemOf(Arrival arrival, bool isLikeDotNetty) =>
        !arrival.HasArrived ? Lost
        : arrival.FromSent.Length == 0 || !isLikeDotNetty || arrival.FromDotNetty is null ? arrival.FromSent
        : arrival.FromDotNetty.Length == 0 ? ""
        : $"other than with DotNetty: {arrival.FromDotNetty}";

    /// <summary>
    /// Returns why the type has Akka's format. The log has its full name, or that of the F# union that it is a case of.
    /// </summary>
    private string? ReasonOf(Type type)
    {
        for (var level = type; level is not null && level != typeof(object) && level != typeof(ValueType); level = level.BaseType)
        {
            // No beginning of another name.
            var name = new Regex($@"({Regex.Escape(level.FullName!)}|{Regex.Escape(level.ToString())})(?![\w+`\[]|\.\w)");
            if (Array.Find(_reasons, name.IsMatch) is { } reason)
                return reason;
        }
        return null;
    }

    /// <summary>Level, time, thread and source.</summary>
    [GeneratedRegex(@"^(\[[^\]]*\])+\s*")]
    private static partial Regex Prefix();
}
