using System.CommandLine;
using System.Text.Json;
using ActorUdp.Cli.Console;
using ActorUdp.Cli.Processes;
using ActorUdp.Harness;
using ActorUdp.Simulation.Scoring;
using ActorUdp.Workbench.Bench;
using ActorUdp.Workbench.Lab.Messages;

namespace ActorUdp.Workbench.Lab.TcpModel;

/// <summary><c>actorudp lab tcp-model</c>: compares the scoreboard's model of TCP with the kernel's CUBIC.</summary>
internal static class TcpModelVerb
{
    private const int DefaultSeeds = 10;
    private const double Tolerance = 1.5;

    private static readonly string[] _columns = ["seed", "path", "rate", "senders' share", "slowest/fastest", "dropped, %"];

    public static Command Create()
    {
        var first = Verb.Number("--first", "The first seed. Default: 0.", "N", 0, int.MaxValue);
        var seeds = Verb.Number("--seeds", $"The number of paths. Each takes 25 s. Default: {DefaultSeeds}.", "N", 1, 1_000);
        var markdown = LabCommand.MarkdownOption();
        var verb = new BenchVerb(
            "tcp-model", "Runs paths of `simulate --scoreboard in-place-of-tcp` with the model of TCP, and with the kernel's. "
                + "The exit code is 1 if a rate or share is more than a third below the other one.",
            AkkaMeasurement.Defaults) { first, seeds, markdown };
        verb.Validators.Add(LabCommand.CheckSubcommand);
        return verb.Does(session => LabCommand.RunAsync(session, say =>
        {
            var parsed = session.Parsed;
            List<Comparison> results = [];
            foreach (var seed in Enumerable.Range(parsed.GetValue(first) ?? 0, parsed.GetValue(seeds) ?? DefaultSeeds))
            {
                session.Cancelled.ThrowIfCancellationRequested();
                var path = new DrawnPath(new Trial(null, seed));
                say($"{path} …");
                results.Add(new(seed, $"{path}", path.Play(), WithKernel(seed)));
            }
            var agrees = results.TrueForAll(result => result.Agrees);
            if (session.IsJson)
                Output.Json(JsonResult.Of(new { Status = agrees ? "Ok" : "Failed", Paths = results }));
            else
                Print(results, parsed.GetValue(markdown));
            return Task.FromResult(agrees);
        }));
    }

    private static Shares WithKernel(int seed)
    {
        var program = NodeProcess.ProgramOf<KernelPath>(KernelPath.VerbName, $"{seed}");
        var call = new ToolCall("unshare", ["--net", program.FileName, .. program.ArgumentList]);
        return JsonSerializer.Deserialize<Shares>(call.Run())!;
    }

    private static void Print(List<Comparison> results, bool isMarkdown)
    {
        ResultTable.Print(_columns, results.Select(result => (string[])
        [
            $"{result.Seed}", result.Path + (result.Agrees ? "" : ": DIFFERS"), result.Both(RateOf), result.Both(ShareOf),
            result.Both(shares => shares.Evenness), result.Both(shares => shares.Dropped),
        ]), isMarkdown);
        Output.Note("each pair: the model / the kernel");
    }

    private static double RateOf(Shares shares) => shares.Senders + shares.Neighbours;

    private static double ShareOf(Shares shares) => shares.Senders / RateOf(shares);

    private sealed record Comparison(int Seed, string Path, Shares Model, Shares Kernel)
    {
        public bool Agrees => AgreesIn(RateOf) && AgreesIn(ShareOf);

        public string Both(Func<Shares, double> figure) => $"{figure(Model):0.00} / {figure(Kernel):0.00}";

        private bool AgreesIn(Func<Shares, double> figure) => figure(Model) / figure(Kernel) is >= 1 / Tolerance and <= Tolerance;
    }
}
