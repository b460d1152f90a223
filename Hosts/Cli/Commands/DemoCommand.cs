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
        var tls = new Option<bool>("--tls")
        {
            Description = "Shows TLS instead: which certificates a cluster refuses, and how it gets new ones while it works.",
        };
        var command = new Command("demo", Description) { tls, json };
        command.SetAction(parsed => Verb.RunAsync(parsed.GetValue(json), async interrupt =>
        {
            var isJson = parsed.GetValue(json);
            var report = new DemoReport(isJson ? TextWriter.Null : System.Console.Out);
            if (parsed.GetValue(tls))
            {
                using var run = new TlsDemo(report, interrupt.Token);
                await run.RunAsync();
            }
            else
            {
                using var run = new DemoRun(report, interrupt.Token);
                await run.RunAsync();
            }
            if (isJson)
                Output.Json(report.ToJson());
            return ExitCode.Success;
        }));
        return command;
    }
}
