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
    private IEnumerable<string> Rivals => Results.Where(r => !r.IsOwn).Select(r => r.Name).Distinct();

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
        json["transport"] = result.Name;
        json["format"] = result.Format;
        json["ratios"] = RatiosOf(result, f => f.Values, ratio => ratio.Value);
        json["standardErrors"] = RatiosOf(result, f => f.Values, ratio => ratio.Error);
        json["cpuRatios"] = RatiosOf(result, f => [.. f.Processor.Select(each => 1 / each)], ratio => ratio.Value);
        return json;
    }

    public void Print()
    {
        if (Results.Count == 0)
            return;
        Output.Line(
            $"A record ({MessageFormat.RecordSize} bytes with Akka's default serializer) between two "
                + $"processes{(Options.TlsFolder is null ? "" : ", with TLS")}, in turn; "
                + $"{Options.Runs} {(Options.Runs == 1 ? "run" : "runs")} of {Options.Time.TotalSeconds:0.##} s");
        string[] rivals = [.. Rivals.Select(rival => $": {rival}")];
        foreach (var part in Results.GroupBy(r => r.Part))
        {
            ResultTable.Print(
                [
                    part.Key.Title, "format", "mean", .. rivals, "CPU µs each", "thread",
                    "collections: sender", "receiver", "paused ms: sender", "receiver",
                ],
                part.Select(ToRow));
        }
        if (Results.Any(result => result is { Transport: Subject.Akka, Format: "own" }))
            Output.Line("own, own-parallel: a serializer of the application, compared with DotNetty with the same serializer");
        Output.Line("±: the standard error of a ratio");
        Output.Line("thread: µs for each on the transport's own thread, at the sender and the receiver; known only on Linux");
        Output.Line("collections: of generations 0, 1 and 2 in a run; those of 1 and 2 also count for the younger ones");
    }

    private string[] ToRow(RecordResult result) =>
    [
        result.Name,
        result.Format ?? "its own",
        $"{result.Figures.Values.Average():#,0}",
        .. Rivals.Select(rival => $"{RatioTo(rival, result, f => f.Values)}"),
        $"{Median.Of(result.Figures.Processor):0.0}",
        result.Figures.TransportThread is (> 0 and var sender, var receiver) ? $"{sender:0.00} / {receiver:0.00}" : "",
        Collections(result.Figures.SenderCollector),
        Collections(result.Figures.ReceiverCollector),
        $"{result.Figures.SenderCollector.Pause.TotalMilliseconds:#,0}",
        $"{result.Figures.ReceiverCollector.Pause.TotalMilliseconds:#,0}",
    ];

    private JsonObject RatiosOf(
        RecordResult result, Func<SubjectFigures, IReadOnlyList<double>> runs, Func<Ratio, double?> number) =>
        new(
            from rival in Rivals
            let ratio = RatioTo(rival, result, runs)
            where ratio is not null
            select KeyValuePair.Create<string, JsonNode?>(rival, number(ratio.Value) is { } value ? Math.Round(value, 3) : null));

    /// <returns>The ratio of ActorUdp to another transport in the same part. Null: there is nothing to compare.</returns>
    private Ratio? RatioTo(string rival, RecordResult result, Func<SubjectFigures, IReadOnlyList<double>> runs) =>
        result.IsOwn
        && Results.FirstOrDefault(
            other => other.Part == result.Part && other.Name == rival && IsRival(other, result)) is { } found
            ? Ratio.Of(runs(result.Figures), runs(found.Figures))
            : null;

    private static bool IsRival(RecordResult other, RecordResult own)
    {
        if (other.Figures.Release is not null)
            return other.Format == own.Format;
        if (other.Transport != Subject.Akka || own.Part.Format is not null)
            return true;
        return other.Format == MessageFormat.Of(own.Format!).RivalName;
    }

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

    /// <summary>The transport's name, or the version of a release.</summary>
    public string Name => Figures.Release?.Name ?? RecordReport.NameOf(Transport);

    /// <summary>Whether it is what the others are compared with.</summary>
    public bool IsOwn => Transport == Subject.AkkaUdp && Figures.Release is null;

    /// <summary>The name of the format. Null: that of Orleans.</summary>
    public string? Format => Figures.Format;
}
