using System.CommandLine;
using ActorUdp.Cli.Console;
using ActorUdp.Cli.Demo;

namespace ActorUdp.Cli.Commands;

/// <summary><c>actorudp demo</c>: an Akka cluster over ActorUdp.</summary>
internal static class DemoCommand
{
    public static Command Create()
    {
        var json = Verb.Json();
        const string Description =
            "Runs a cluster of three processes, replaces a DotNetty node, kills a node, and compares the speed with DotNetty.";
        var command = new Command("demo", Description) { json };
        command.Runs(json, async (parsed, interrupted) =>
        {
            var isJson = parsed.GetValue(json);
            var report = new DemoReport(isJson ? TextWriter.Null : System.Console.Out);
            using (var run = new DemoRun(report, interrupted))
                await run.RunAsync();
            if (isJson)
                Output.Json(report.ToJson());
            return ExitCode.Success;
        });
        return command;
    }
}
