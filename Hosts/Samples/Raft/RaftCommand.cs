using System.CommandLine;
using ActorUdp.Cli.Commands;
using ActorUdp.Cli.Console;
using ActorUdp.Cli.Processes;
using ActorUdp.Samples.Raft.Node;
using ActorUdp.Samples.Raft.Run;

namespace ActorUdp.Samples.Raft;

/// <summary><c>actorudp raft</c>: Kahuna, a replicated key-value store, on ActorUdp.</summary>
internal static class RaftCommand
{
    private const int MiB = 1024 * 1024;
    private const int DefaultSeconds = 10;
    private const int DefaultSnapshot = 256;

    // The engine receives at most 512 MiB.
    private const int MaximumSnapshot = 400;

    public static Command Create()
    {
        var seconds = Verb.Number(
            "--seconds", $"How long writes are measured, in seconds. Default: {DefaultSeconds}.", "N", 1, 3600);
        var snapshot = Verb.Number(
            "--snapshot", $"The size of the snapshot in MiB. Default: {DefaultSnapshot}.", "MIB", 1, MaximumSnapshot);
        var kills = Verb.Number(
            "--kills", "How often the replica that rejoins is killed during its snapshot. Default: 0.", "N", 0, 100);
        var versus = new Option<string?>("--vs")
        {
            Description = "Also uses the engine's own transport, and compares both.",
            HelpName = "grpc",
        };
        versus.AcceptOnlyFromAmong("grpc");
        var command = new Command(
            "raft",
            "Runs a key-value store with 8 shards on 3 processes, kills the one that leads most, "
            + "lets another one rejoin through a snapshot, and checks that clients "
            + "saw a linearizable history. Exit code 1 if a confirmed write is lost, the history isn't linearizable, "
            + "or the snapshot causes an election.")
        {
            seconds, snapshot, kills, versus,
        };
        command.Runs(json: null, async (parsed, interrupted) =>
        {
            var options = new RunOptions(
                IsGrpc: false,
                TimeSpan.FromSeconds(parsed.GetValue(seconds) ?? DefaultSeconds),
                (long)(parsed.GetValue(snapshot) ?? DefaultSnapshot) * MiB,
                parsed.GetValue(kills) ?? 0);
            var reports = new List<RunReport>();
            foreach (var isGrpc in parsed.GetValue(versus) is null ? [false] : new[] { false, true })
                reports.Add(await RunAsync(options with { IsGrpc = isGrpc }, interrupted));
            return Conclusion.Print(reports) ? ExitCode.Success : ExitCode.Failure;
        });
        return command;
    }

    /// <summary>Creates the command of a replica's process. It is hidden, because <c>actorudp raft</c> starts it.</summary>
    public static Command CreateNode()
    {
        var addresses =
            new Option<string[]>("--address") { Arity = ArgumentArity.OneOrMore, AllowMultipleArgumentsPerToken = true };
        var index = new Option<int>("--index");
        var folder = new Option<string>("--folder") { Required = true };
        var grpc = new Option<bool>("--grpc");
        var stop = new Option<bool>("--stop-in-snapshot");
        var command = new Command("raft-node") { addresses, index, folder, grpc, stop };
        command.Hidden = true;
        command.Runs(json: null, async (parsed, _) =>
        {
            await StoreNode.RunAsync(
                parsed.GetValue(addresses)!, parsed.GetValue(index),
                parsed.GetValue(folder)!, parsed.GetValue(grpc), parsed.GetValue(stop));
            return ExitCode.Success;
        });
        return command;
    }

    private static async Task<RunReport> RunAsync(RunOptions options, CancellationToken cancelled)
    {
        try
        {
            return await new RaftRun(options, cancelled).RunAsync();
        }
        catch (NodeProcessException e)
        {
            throw new CommandException($"{options.Name}: {e.Message}", ExitCode.Failure, e);
        }
    }
}
