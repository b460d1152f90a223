using System.Text.Json.Nodes;
using ActorUdp.Cli.Console;
using ActorUdp.Workbench.Bench.Figures;
using ActorUdp.Workbench.Bench.Report;

namespace ActorUdp.Workbench.Bench.Records;

/// <summary>The result of the comparison of records.</summary>
/// <param name="Options">What was measured.</param>
/// <param name="Results">Each transport and format in each part.</param>
internal sealed record RecordReport(BenchOptions Options, IReadOnlyList<RecordResult> Results) : IBenchReport
{
    private IEnumerable<Subject> Rivals => Results.Select(r => r.Transport).Distinct().Where(s => s != Subject.AkkaUdp);

    public JsonObject ToJson() => new()
    {
        ["bench"] = "remote",
        ["seconds"] = Options.Time.TotalSeconds,
        ["records"] = new JsonArray([.. Results.Select(ToJson)]),
    };

    private JsonObject ToJson(RecordResult result)
    {
        var json = result.Figures.ToJson();
        json["part"] = result.Part.Name;
        json["transport"] = NameOf(result.Transport);
        json["format"] = result.Format;
        json["ratios"] = new JsonObject(RatiosOf(result, r => r.Figures.Value));
        json["cpuRatios"] = new JsonObject(RatiosOf(result, r => 1 / Median.Of(r.Figures.Processor)));
        return json;
    }

    public void Print()
    {
        if (Results.Count == 0)
            return;
        Output.Line($"A record ({MessageFormat.RecordSize} bytes with Akka's default serializer) between two processes{(Options.TlsFolder is null ? "" : ", with TLS")}, in turn; medians of {Options.Runs} {(Options.Runs == 1 ? "run" : "runs")} of {Options.Time.TotalSeconds:0.##} s");
        string[] rivals = [.. Rivals.Select(rival => $": {NameOf(rival)}")];
        foreach (var part in Results.GroupBy(r => r.Part))
        {
            ResultTable.Print(
                [part.Key.Title, "format", "median", .. rivals, "CPU µs each", "thread", "collections: sender", "receiver", "paused ms: sender", "receiver"],
                part.Select(ToRow));
        }
        Output.Line("thread: µs for each on the transport's own thread, at the sender and the receiver; known only on Linux");
        Output.Line("collections: of generations 0, 1 and 2 in a run; those of 1 and 2 also count for the younger ones");
    }

    private string[] ToRow(RecordResult result) =>
    [
        NameOf(result.Transport),
        result.Format ?? "its own",
        $"{result.Figures.Value:#,0}",
        .. Rivals.Select(rival => RatioTo(rival, result, r => r.Figures.Value) is { } ratio ? $"{ratio:0.00} ×" : ""),
        $"{Median.Of(result.Figures.Processor):0.0}",
        result.Figures.TransportThread is (> 0 and var sender, var receiver) ? $"{sender:0.00} / {receiver:0.00}" : "",
        Collections(result.Figures.SenderCollector),
        Collections(result.Figures.ReceiverCollector),
        $"{result.Figures.SenderCollector.Pause.TotalMilliseconds:#,0}",
        $"{result.Figures.ReceiverCollector.Pause.TotalMilliseconds:#,0}",
    ];

    private IEnumerable<KeyValuePair<string, JsonNode?>> RatiosOf(RecordResult result, Func<RecordResult, double> figure) =>
        from rival in Rivals
        let ratio = RatioTo(rival, result, figure)
        where ratio is not null
        select KeyValuePair.Create<string, JsonNode?>(NameOf(rival), Math.Round(ratio.Value, 3));

    /// <returns>The ratio of ActorUdp to another transport in the same part. Null: there is nothing to compare.</returns>
    private double? RatioTo(Subject rival, RecordResult result, Func<RecordResult, double> figure) =>
        result.Transport == Subject.AkkaUdp
        && Results.FirstOrDefault(r => r.Part == result.Part && r.Transport == rival) is { } other
            ? figure(result) / figure(other)
            : null;

    public static string NameOf(Subject transport) => transport switch
    {
        Subject.Orleans => "Orleans",
        Subject.ProtoActor => "Proto.Actor",
        Subject.Akka => "DotNetty",
        _ => "ActorUdp",
    };

    private static string Collections(CollectorUse use) => $"{use.Gen0:0} / {use.Gen1:0} / {use.Gen2:0}";
}

/// <summary>The figures of a transport and a format in a part.</summary>
internal sealed record RecordResult(RecordPart Part, SubjectFigures Figures)
{
    public Subject Transport => Figures.Subject;

    /// <summary>The name of the format. Null: that of Orleans.</summary>
    public string? Format => Figures.Format;
}
