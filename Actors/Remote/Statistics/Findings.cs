using ActorUdp.Diagnostics;

namespace ActorUdp.Remote.Statistics;

/// <summary>Finds problems in the statistics of a node.</summary>
internal static class Findings
{
    // A difference below that of a busy machine says little about a node.
    private const int LeastAnswers = AnswerTimes.Enough, SlowFactor = 4;
    private const double LeastDelay = 0.002;

    // In seconds. Shorter delays come and go.
    private const double LeastBacklog = 1;

    // In a quiet cluster, some entity always has most of the bytes. So has the recipient of a single large message.
    private const double HotShare = 2 / 3.0, LeastByteRate = 10_000, LeastMessageRate = 1;

    /// <summary>The most important findings first.</summary>
    public static Problem[] In(MessageReport report)
    {
        var recipients = report.Requests.GroupBy(row => row.Recipient)
            .OrderByDescending(rows => rows.Sum(row => row.Stuck + row.Recent.TimedOut))
            .ThenBy(rows => rows.Key, StringComparer.Ordinal).ToArray();
        var failing = report.Failing.OrderBy(one => one.Recipient, StringComparer.Ordinal)
            .ThenBy(one => one.Type, StringComparer.Ordinal);
        var hot = report.HotEntities.OrderBy(entity => entity.Name, StringComparer.Ordinal);
        Problem?[] all =
        [
            .. recipients.Select(Unanswered), .. failing.Select(Failing), .. recipients.Select(Backlog),
            .. recipients.Select(SlowNode), .. hot.Select(Hot), Heavy(report),
        ];
        return [.. all.OfType<Problem>()];
    }

    // A refusal is an answer. It is bad if 1 % of the requests get none.
    private static Problem? Unanswered(IGrouping<string, RequestFigures> rows)
    {
        (long Count, string What)[] counts =
        [
            (rows.Sum(row => row.Stuck), $"open for more than {MessageReport.OverdueSeconds} s"),
            (rows.Sum(row => row.Recent.TimedOut), "timed out"),
            (rows.Sum(GivenUp), "cancelled"),
        ];
        if (counts.Where(one => one.Count > 0).Select(one => $"{one.Count} {one.What}").ToArray() is not [_, ..] parts)
            return null;
        var nodes = rows.Where(row => row.Stuck + row.Recent.TimedOut + GivenUp(row) > 0).Select(row => row.Node).Distinct();
        var where = nodes.ToArray() is [not (MessageReport.Others or MessageReport.ThisNode) and var only] ? $" at {only}" : "";
        var isBad = 100 * counts.Sum(one => one.Count) >= rows.Sum(row => row.Recent.All);
        var text = $"Requests to {rows.Key}{where}: {string.Join(", ", parts)}.";
        return Problem.BadOrNote(isBad, NodeProblemKind.RequestsUnanswered, text) with { Recipient = rows.Key };
    }

    // Callers also cancel some requests when all is well. If they cancel most, their tokens are their timeouts.
    private static long GivenUp(RequestFigures row) =>
        AreMostCancelled(row.Now) || AreMostCancelled(row.Recent) ? row.Recent.Cancelled : 0;

    private static bool AreMostCancelled(Outcomes ended) => ended.Cancelled >= LeastAnswers && 2 * ended.Cancelled > ended.All;

    // Only the application knows whether a refusal does harm, so this is never red.
    private static Problem Failing(FailingRequests requests)
    {
        var text = $"Requests of type {requests.Type} to {requests.Recipient} fail much more often than before: "
            + $"{100 * requests.Share:0} % instead of {100 * requests.UsualShare:0} %.";
        return Problem.Note(NodeProblemKind.RequestsFail, text) with { Recipient = requests.Recipient };
    }

    // Even the fast answers are slower than the usual ones were, and those had risen, too.
    // Work that always takes long looks different.
    private static Problem? Backlog(IGrouping<string, RequestFigures> rows) => (
        from row in rows
        where row.TimesNow is { Count: >= LeastAnswers, P10: >= LeastBacklog }
        where row.TimesNow.P10 > row.RecentTimes.P50 && row.RecentTimes.P50 > row.RecentTimes.P10
            && row.RecentTimes.P50 >= LeastBacklog / 2
        orderby row.TimesNow.P50 descending
        let text = $"Answers of {rows.Key} take longer and longer, now {row.TimesNow.P50:0} s."
        select Problem.Note(NodeProblemKind.BacklogGrows, text) with { Recipient = rows.Key })
        .FirstOrDefault();

    // Only equal requests are compared. Those that stay on this node need no network, so they are no measure for others.
    private static Problem? SlowNode(IGrouping<string, RequestFigures> rows) => (
        from row in rows
        where row.TimesNow.Count >= LeastAnswers
        let others = rows.Where(other => other.Type == row.Type && other.Node != row.Node
            && other is { Node: not MessageReport.ThisNode, TimesNow.Count: >= LeastAnswers }).ToArray()
        where others.Length > 0
        let typical = others.OrderBy(other => other.TimesNow.P50).ElementAt(others.Length / 2)
        let usual = typical.TimesNow.P50
        where row.TimesNow.P50 >= Math.Max(SlowFactor * usual, usual + LeastDelay)

        // After a single pause, some of its answers are as fast as usual.
        where row.TimesNow.P10 >= SlowFactor / 2 * usual

        // On a busy machine, a few slow answers in a row are chance. At a low rate, only the longer period has enough.
        where IsProvenSlower(row.TimesNow, typical.TimesNow) || IsProvenSlower(row.RecentTimes, typical.RecentTimes)
        let factor = row.TimesNow.P50 / usual
        orderby factor descending
        let node = row.Node == MessageReport.ThisNode ? "This node" : row.Node
        select Problem.Note(
            NodeProblemKind.NodeSlow, $"{node} answers requests to {rows.Key} {factor:0} times more slowly than other nodes."))
        .FirstOrDefault();

    // Whether there is a time that one node's answers exceed more often than the other's, beyond what chance explains.
    private static bool IsProvenSlower(AnswerTimes slow, AnswerTimes other)
    {
        (double Time, double Above)[] ofSlow = [(slow.P10, 0.9), (slow.P50, 0.5)];
        (double Time, double Above)[] ofOther = [(other.P50, 0.5), (other.P99, 0.01)];
        return (
            from high in ofSlow
            from low in ofOther
            where high.Time > low.Time
            where new Share(high.Above * slow.Count, slow.Count).AtLeast > new Share(low.Above * other.Count, other.Count).AtMost
            select high).Any();
    }

    private static Problem Hot(HotEntity entity) =>
        OfEntity(entity.Name, $"gets {100 * entity.Share:0} % of the messages that this node passes to {entity.Type}.");

    private static Problem OfEntity(string name, string rest) =>
        Problem.Note(NodeProblemKind.EntityHot, $"One entity {rest}") with { PrivateText = $"The entity {name} {rest}" };

    // An entity with few but large messages.
    private static Problem? Heavy(MessageReport report) => (
        from direction in new[] { (Verb: "sends", Rows: report.Entities), (Verb: "receives", Rows: report.ReceivedEntities) }
        from row in direction.Rows
        where row is { Name: not MessageReport.Others, ByteRate: >= LeastByteRate, MessageRate: >= LeastMessageRate }
        where !Array.Exists(report.HotEntities, hot => hot.Name == row.Name)
        let share = row.ByteRate / direction.Rows.Sum(other => other.ByteRate)

        // An application may have only one entity.
        where share >= HotShare && direction.Rows.Count(other => other.Messages > 0) > 1
        orderby row.ByteRate descending
        let rest = $"has {Math.Floor(100 * share)} % of the bytes that this node {direction.Verb} for entities."
        select OfEntity(row.Name, rest))
        .FirstOrDefault();
}
