using System.CommandLine;
using ActorUdp.Cli.Clusters;
using ActorUdp.Cli.Console;
using ActorUdp.Workbench.Bench;
using ActorUdp.Workbench.Compare;
using ActorUdp.Workbench.Fuzz;
using ActorUdp.Workbench.Heaps;
using ActorUdp.Workbench.Lab;
using ActorUdp.Workbench.Lab.Forwarding;
using ActorUdp.Workbench.Lab.TcpModel;
using ActorUdp.Workbench.Numbers;
using ActorUdp.Workbench.Parity;
using ActorUdp.Workbench.Parity.Nodes;
using ActorUdp.Workbench.Simulate;
using ActorUdp.Workbench.Soak;

namespace ActorUdp.Workbench;

/// <summary>Hidden verbs, which run the processes of other verbs.</summary>
internal static class ProcessVerb
{
    /// <param name="name">The name of the verb.</param>
    /// <param name="run">Runs the process to its end.</param>
    public static Command Create(string name, Func<Task> run)
    {
        var command = new Command(name) { Hidden = true };
        command.Runs(json: null, async (_, _) =>
        {
            await run().ConfigureAwait(false);
            return ExitCode.Success;
        });
        return command;
    }
}

/// <summary>
/// The verbs for contributors. The scripts <c>actorudp</c> and <c>actorudp.cmd</c> find them by the names of their files:
/// VERB/VERBCommand.cs.
/// </summary>
internal static class WorkbenchVerbs
{
    public static Command[] Create() =>
    [
        CompareCommand.Create(),
        BenchCommand.Create(),
        SimulateCommand.Create(),
        FuzzCommand.Create(),
        LabCommand.Create(),
        ParityCommand.Create(),
        SoakCommand.Create(),
    ];

    /// <summary>Hidden verbs, which run the processes of the others.</summary>
    public static Command[] CreateHidden() =>
    [
        MemberNode.CreateVerb<BenchNode>(),
        TunForwarder.Create(),
        ProcessVerb.Create(HeapNodes.VerbName, HeapNodes.RunAsync),
        KernelPath.Create(),
        ProcessVerb.Create(NumberNode.VerbName, NumberNode.RunAsync),
        ProcessVerb.Create(ParityNode.VerbName, ParityNode.RunAsync),
        ProcessVerb.Create(SoakClient.VerbName, SoakClient.RunAsync),
    ];
}
