using System.Diagnostics.Metrics;
using Tag = System.Collections.Generic.KeyValuePair<string, object?>;

namespace ActorUdp.Diagnostics;

/// <summary>Publishes the <see cref="MessageReport"/> of each node. Its tables limit the values of the attributes.</summary>
internal static class MessageMetrics
{
    public const string Recipient = "actorudp.recipient";

    private const string Type = "actorudp.message.type";

    /// <param name="meter">The meter.</param>
    /// <param name="read">Returns the report of each node, with the attributes that name the node.</param>
    public static void Create(Meter meter, Func<IEnumerable<(MessageReport Report, Tag[] Node)>> read)
    {
        meter.CreateObservableCounter(
            "actorudp.request.ended",
            OfRequests<long>("actorudp.request.outcome", row =>
            [
                ("answered", row.Total.Answered), ("failed", row.Total.Failed),
                ("timed_out", row.Total.TimedOut), ("cancelled", row.Total.Cancelled),
            ]),
            "{request}", "Calls of Ask that have ended.");
        meter.CreateObservableUpDownCounter(
            "actorudp.request.overdue", Of(report => report.Requests.Select(row => (row.Overdue, TagsOf(row)))),
            "{request}", $"Such calls that have been open for more than {MessageReport.OverdueSeconds} s.");
        meter.CreateObservableGauge(
            "actorudp.request.time",
            OfRequests<double>("actorudp.percentile", row =>
                row.RecentTimes.Count == 0 ? [] : [("50", row.RecentTimes.P50), ("99", row.RecentTimes.P99)]),
            "s", "Time until the answer, over the last 30 to 60 s.");
        OfTraffic("type", Type, report => report.Types);
        OfTraffic("recipient", Recipient, report => report.Recipients);
        OfTraffic("shard", "actorudp.shard", report => report.Shards);
        meter.CreateObservableUpDownCounter(
            "actorudp.type.slow", OfRows(Type, report => report.Types, row => row.IsSlow ? 1 : 0),
            "{type}", "1 if a type of message falls back to Newtonsoft.Json.");
        meter.CreateObservableGauge(
            "actorudp.message.largest", Of<long>(report => [(report.Largest?.Bytes ?? 0, [])]),
            "By", "The largest message that was sent recently.");

        void OfTraffic(string subject, string attribute, Func<MessageReport, TrafficFigures[]> table)
        {
            meter.CreateObservableCounter(
                $"actorudp.{subject}.messages", OfRows(attribute, table, row => row.Messages),
                "{message}", $"Messages to other nodes, by {subject}.");
            meter.CreateObservableCounter(
                $"actorudp.{subject}.io", OfRows(attribute, table, row => row.Bytes), "By", "The size of those messages.");
        }

        Func<IEnumerable<Measurement<long>>> OfRows(
            string attribute, Func<MessageReport, TrafficFigures[]> table, Func<TrafficFigures, long> value) =>
            Of(report => table(report).Select(row => (value(row), (Tag[])[new(attribute, row.Name)])));

        Func<IEnumerable<Measurement<T>>> OfRequests<T>(string attribute, Func<RequestFigures, (string Name, T Value)[]> parts)
            where T : struct => Of(report =>
                from row in report.Requests
                from part in parts(row)
                select (part.Value, (Tag[])[.. TagsOf(row), new(attribute, part.Name)]));

        Func<IEnumerable<Measurement<T>>> Of<T>(Func<MessageReport, IEnumerable<(T Value, Tag[] Tags)>> values)
            where T : struct => () =>
                from node in read()
                from one in values(node.Report)
                select new Measurement<T>(one.Value, node.Node.Concat(one.Tags));
    }

    private static Tag[] TagsOf(RequestFigures row) =>
        [new(Type, row.Type), new(Recipient, row.Recipient), new("actorudp.peer.address", row.Node)];
}
