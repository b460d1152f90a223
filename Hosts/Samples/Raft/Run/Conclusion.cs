using System.Globalization;
using ActorUdp.Cli.Console;
using ActorUdp.Samples.Raft.Histories;

namespace ActorUdp.Samples.Raft.Run;

/// <summary>Prints the figures, and whether the run was correct.</summary>
internal static class Conclusion
{
    /// <param name="reports">The run with ActorUdp, and optionally the same run with the engine's own transport.</param>
    /// <returns>
    /// Whether ActorUdp caused no violation. A violation is the engine's fault only if the same kind occurred at least as often
    /// in the run with its own transport.
    /// </returns>
    public static bool Print(IReadOnlyList<RunReport> reports)
    {
        Row("", reports, report => report.Name);
        Row("writes", reports, report => string.Create(CultureInfo.InvariantCulture, $"{report.WritesPerSecond:#,0}/s"));
        Row("p99 of writes", reports, report => Human.Duration(report.WriteP99));
        Row("failover", reports, report => Human.Duration(report.Failover));
        Row("rejoin through a snapshot", reports, report => Human.Duration(report.Rejoin));
        Row("elections during the snapshot", reports, report => Human.Count(report.ElectionsDuringSnapshot));
        Row("operations", reports, report => Human.Count(report.Operations));
        Row("lost writes", reports, report => Human.Count(report.LostWrites.Count));
        Row("keys that aren't linearizable", reports, report => Human.Count(report.Violations.Count));

        var isCorrect = true;
        var control = reports.Count > 1 ? reports[1] : null;
        isCorrect &= Check("lost confirmed writes", report => report.LostWrites.Count, report => report.LostWrites);
        isCorrect &= Check("has keys that are not linearizable", report => report.Violations.Count, report => report.Violations);
        isCorrect &= Check("held elections during the snapshot", report => report.ElectionsDuringSnapshot, _ => []);
        return isCorrect;

        bool Check(string problem, Func<RunReport, int> count, Func<RunReport, IReadOnlyList<Operation>> examples)
        {
            var found = count(reports[0]);
            if (found == 0)
                return true;
            var isEngine = control is not null && count(control) >= found;
            var verdict = isEngine ? "This is a fault of the engine, and doesn't count." : "This is not only the engine's fault.";
            var comparison = control is null
                ? "Try --vs grpc to find out whether the engine is the cause."
                : $"With gRPC: {count(control)}. {verdict}";
            Output.Line($"The store {problem}: {found}. {comparison}");
            foreach (var operation in examples(reports[0]).Take(5))
            {
                Output.Line(
                    $"  {operation.Key}: {(operation.IsWrite ? "the write" : "a read")} of "
                        + $"{operation.Value?.ToString(CultureInfo.InvariantCulture) ?? "nothing"} by client {operation.Client}");
            }
            return isEngine;
        }
    }

    private static void Row(string title, IReadOnlyList<RunReport> reports, Func<RunReport, string> value) =>
        Output.Line($"{title,-30}{string.Concat(reports.Select(report => value(report).PadLeft(12)))}");
}
