using ActorUdp.Diagnostics;

namespace ActorUdp.Dashboard;

/// <summary>A sentence for the page's headline. It is bad if 1 % of a recipient's requests get no answer.</summary>
internal sealed record Finding(string Text, bool IsBad = false);

/// <summary>Says what stands out in the statistics of a node.</summary>
internal static class Findings
{
    private const int Maximum = 3;

    // A difference below that of a busy machine says little about a node.
    private const int LeastAnswers = AnswerTimes.Enough, SlowFactor = 4;
    private const double LeastDelay = 0.002;

    // In a quiet cluster, some entity always has most of the bytes.
    private const double HotShare = 2 / 3.0, LeastByteRate = 10_000;

    /// <summary>The most important findings first.</summary>
    public static Finding[] In(MessageReport report)
    {
        var recipients = report.Requests.GroupBy(row => row.Recipient)
            .OrderByDescending(rows => rows.Sum(row => row.Overdue + row.Recent.TimedOut))
            .ThenBy(rows => rows.Key, StringComparer.Ordinal).ToArray();
        Finding?[] all = [.. recipients.Select(Unanswered), .. recipients.Select(SlowNode), HotEntity(report)];
        return [.. all.OfType<Finding>().Take(Maximum)];
    }

    private static Finding? Unanswered(IGrouping<string, RequestFigures> rows)
    {
        // Applications also cancel and refuse some requests when all is well.
        long Many(long count) => 10 * count >= Math.Max(rows.Sum(row => row.Recent.All), 10 * LeastAnswers) ? count : 0;
        (long Count, string What)[] problems =
        [
            (rows.Sum(row => row.Overdue), $"open for more than {MessageReport.OverdueSeconds} s"),
            (rows.Sum(row => row.Recent.TimedOut), "timed out"),
            (Many(rows.Sum(row => row.Recent.Cancelled)), "cancelled"),
            (Many(rows.Sum(row => row.Recent.Failed)), "failed"),
        ];
        if (problems.Where(one => one.Count > 0).Select(one => $"{one.Count} {one.What}").ToArray() is not [_, ..] parts)
            return null;
        var nodes = rows.Where(row => row.Overdue > 0 || row.Recent.All > row.Recent.Answered).Select(row => row.Node).Distinct();
        var where = nodes.ToArray() is [not (MessageReport.Others or MessageReport.ThisNode) and var only] ? $" at {only}" : "";
        var isBad = 100 * problems.Sum(one => one.Count) >= rows.Sum(row => row.Recent.All);
        return new($"Requests to {rows.Key}{where}: {string.Join(", ", parts)}", isBad);
    }

    // Only equal requests are compared. Those that stay on this node need no network, so they are no measure for others.
    private static Finding? SlowNode(IGrouping<string, RequestFigures> rows) => (
        from row in rows
        where row.TimesNow.Count >= LeastAnswers
        let others = rows.Where(other => other.Type == row.Type && other.Node != row.Node
            && other is { Node: not MessageReport.ThisNode, TimesNow.Count: >= LeastAnswers }).ToArray()
        where others.Length > 0
        let usual = others.Select(other => other.TimesNow.P50).Order().ElementAt(others.Length / 2)
        where row.TimesNow.P50 >= Math.Max(SlowFactor * usual, usual + LeastDelay)

        // After a single pause, some of its answers are as fast as usual.
        where row.TimesNow.P10 >= SlowFactor / 2 * usual
        let factor = row.TimesNow.P50 / usual
        orderby factor descending
        let node = row.Node == MessageReport.ThisNode ? "This node" : row.Node
        select new Finding($"{node} answers requests to {rows.Key} {factor:0} times more slowly than other nodes"))
        .FirstOrDefault();

    private static Finding? HotEntity(MessageReport report) => (
        from direction in new[] { (Verb: "sends", Rows: report.Entities), (Verb: "receives", Rows: report.ReceivedEntities) }
        from row in direction.Rows
        where row.Name != MessageReport.Others && row.ByteRate >= LeastByteRate
        let share = row.ByteRate / direction.Rows.Sum(other => other.ByteRate)

        // An application may have only one entity.
        where share >= HotShare && direction.Rows.Count(other => other.Messages > 0) > 1
        orderby row.ByteRate descending
        select new Finding(
            $"The entity {row.Name} has {Math.Floor(100 * share)} % of the bytes that this node {direction.Verb} for entities"))
        .FirstOrDefault();
}
