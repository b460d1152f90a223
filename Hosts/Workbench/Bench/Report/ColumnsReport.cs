using System.Text.Json;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Console;

namespace ActorUdp.Workbench.Bench.Report;

/// <summary>A result whose table shows parts of its JSON side by side. Each of their numbers is a row.</summary>
/// <param name="Title">What was measured, and the units.</param>
/// <param name="Result">The result for <c>--json</c>.</param>
/// <param name="Columns">The headings, and objects with the same properties.</param>
internal sealed record ColumnsReport(string Title, object Result, params (string Name, object Figures)[] Columns) : IBenchReport
{
    /// <summary>A line below the table.</summary>
    public string Note { get; init; } = "";

    public JsonObject ToJson() => JsonResult.Of(Result);

    public void Print()
    {
        JsonObject[] columns = [.. Columns.Select(column => JsonResult.Of(column.Figures))];
        Output.Line(Title);
        ResultTable.Print(
            ["", .. Columns.Select(column => column.Name)],
            from row in columns[0]
            where row.Value?.GetValueKind() == JsonValueKind.Number
            select (string[])
            [
                JsonResult.WordsOf(row.Key),
                .. columns.Select(column => (double)column[row.Key]!)
                    .Select(value => value < 100 ? $"{value:0.##}" : $"{value:#,0}"),
            ]);
        if (Note.Length > 0)
            Output.Line(Note);
    }
}
