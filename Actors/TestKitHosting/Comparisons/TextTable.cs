namespace ActorUdp.TestKit.Comparisons;

/// <summary>Writes the result of a comparison for a console.</summary>
internal static class TextTable
{
    public static string Of(ComparisonResult result)
    {
        List<string[]> rows = [];
        foreach (var ofFault in result.Cells.GroupBy(cell => cell.Fault))
        {
            rows.Add([Words.HeadingOf(result.Runs.First(run => run.Fault == ofFault.Key)), .. result.Columns]);
            foreach (var cells in ofFault.GroupBy(cell => cell.Outcome))
                rows.Add([$"  {Words.Of(cells.Key)}", Words.FigureOf(cells.First()), .. cells.Skip(1).Select(WithVerdict)]);
            rows.Add([]);
        }

        int[] widths = [.. rows[0].Select((_, column) => rows.Max(row => row.ElementAtOrDefault(column)?.Length ?? 0))];
        var lines = rows.Select(row => string.Join("   ", row.Select((text, column) => text.PadRight(widths[column]))).TrimEnd());
        var warnings = result.Warnings.Select(warning => $"Warning: {warning}");
        return string.Join('\n', [.. SummaryOf(result), "", .. lines, .. Words.ExplanationOf(result), .. warnings]);
    }

    private static IEnumerable<string> SummaryOf(ComparisonResult result) => result.Columns.Skip(1).SelectMany(column => Words
        .DifferencesOf(result, column)
        .Select(cell => $"  {Words.DifferenceOf(result, cell)}")
        .Prepend(Words.SummaryOf(result, column)));

    // Capitals make both kinds of difference stand out.
    private static string WithVerdict(ComparisonCell cell)
    {
        var verdict = Words.VerdictOf(cell);
        return $"{Words.FigureOf(cell)}: "
            + $"{(cell.Verdict == ComparisonVerdict.NoDifference ? verdict : verdict.ToUpperInvariant())}";
    }
}
