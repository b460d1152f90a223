using System.Text.Json;
using System.Text.Json.Nodes;
using ActorUdp.Diagnostics;

namespace ActorUdp.Dashboard;

/// <summary>Writes the most important rows of a <see cref="MessageReport"/> for the page.</summary>
internal static class StatisticsJson
{
    // Traffic has so many rows with the most bytes, and so many with the most messages.
    private const int RequestRows = 12, TrafficRows = 4;

    public static void Write(Utf8JsonWriter json, MessageReport report, Problem[] problems) => new JsonObject
    {
        // For programs that read the status. The page also needs the problems without statistics.
        ["findings"] = Of(problems),
        ["requests"] = Of(report.Requests),
        ["types"] = Of(report.Types),
        ["recipients"] = Of(report.Recipients),
        ["shards"] = Of(report.Shards),
        ["largest"] = report.Largest is { Bytes: > 0 } one ? new JsonArray(one.Type, one.Recipient, one.Bytes) : null,
        ["sampledOneIn"] = report.SampledOneIn,
    }.WriteTo(json);

    public static JsonArray Of(IEnumerable<Problem> problems) =>
        ArrayOf(
            problems, problem => [problem.Level, problem.PrivateText ?? problem.Text, $"{PageFiles.Manual}#{problem.Section}"]);

    private static JsonArray Of(RequestFigures[] all)
    {
        RequestFigures[] active = [.. all.Where(row => row.Recent.All + row.Overdue > 0)];
        var shown = active.Where(row => row.Type != MessageReport.Others)
            .OrderByDescending(row => (row.Overdue + row.Recent.All - row.Recent.Answered, row.Recent.All)).Take(RequestRows)
            .OrderBy(row => $"{row.Recipient} {row.Type} {row.Node}", StringComparer.Ordinal).ToList();
        if (active.Except(shown).ToArray() is [_, ..] rest)
        {
            shown.Add(new("", MessageReport.Others, "")
            {
                Rate = rest.Sum(row => row.Rate),
                Overdue = rest.Sum(row => row.Overdue),
                Recent = new(
                    0, rest.Sum(row => row.Recent.Failed), rest.Sum(row => row.Recent.TimedOut),
                    rest.Sum(row => row.Recent.Cancelled)),
            });
        }
        return ArrayOf(shown, row =>
        {
            var (times, ended) = (row.Rate + row.Overdue > 0 ? row.TimesNow : row.RecentTimes, row.Recent);
            return
            [
                row.Recipient, row.Type, row.Node, row.Rate, Known(times.P50), Known(times.P99),
                ended.Failed, ended.TimedOut, ended.Cancelled, row.Overdue,
            ];
        });
    }

    private static JsonArray Of(TrafficFigures[] all)
    {
        TrafficFigures[] active = [.. all.Where(row => row.MessageRate > 0)];
        var named = active.Where(row => row.Name != MessageReport.Others).ToArray();
        var shown = named.OrderByDescending(row => row.ByteRate).Take(TrafficRows)
            .Union(named.OrderByDescending(row => row.MessageRate).Take(TrafficRows)).ToList();
        if (active.Except(shown).ToArray() is [_, ..] rest)
        {
            shown.Add(new(MessageReport.Others, 0, 0, rest.Sum(row => row.MessageRate), rest.Sum(row => row.ByteRate))
            {
                LacksSizes = rest.Any(row => row.LacksSizes),
            });
        }
        return ArrayOf(shown, row => [row.Name, row.MessageRate, row.ByteRate, row.IsSlow, row.LacksSizes]);
    }

    // Without an answer, there is no time.
    private static double? Known(double seconds) => seconds > 0 ? seconds : null;

    private static JsonArray ArrayOf<T>(IEnumerable<T> rows, Func<T, JsonNode?[]> cells) =>
        new([.. rows.Select(row => new JsonArray(cells(row)))]);
}
