namespace ActorUdp.Diagnostics;

/// <summary>
/// Counts problems for their metric. A series stays when its problem has ended, with the value 0, because an exporter may
/// otherwise repeat its last value. Thread-safe.
/// </summary>
internal sealed class ProblemSeries
{
    private readonly LabelValues _recipients = new(maximum: 450);

    private readonly HashSet<Key> _known =
    [
        .. Enum.GetValues<NodeProblemKind>().Select(kind => KeyOf(Problem.Note(kind, ""), "")),
        .. Enum.GetValues<NodeProblemKind>().Select(kind => KeyOf(Problem.Bad(kind, ""), "")),
    ];

    public (Key Key, long Count)[] Count(IEnumerable<Problem> problems)
    {
        var current = problems.ToLookup(
            problem => KeyOf(problem, problem.Recipient is "" ? "" : _recipients.Of(problem.Recipient)));
        lock (_known)
        {
            _known.UnionWith(current.Select(group => group.Key));
            return [.. _known.Select(key => (key, current[key].LongCount()))];
        }
    }

    private static Key KeyOf(Problem problem, string recipient) => new(problem.Kind, problem.Level, recipient);

    internal sealed record Key(NodeProblemKind Kind, string Level, string Recipient);
}
