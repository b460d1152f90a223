using System.CommandLine;
using ActorUdp.Workbench.Bench;
using ActorUdp.Workbench.Bench.Failover;
using ActorUdp.Workbench.Compare;
using ActorUdp.Workbench.Fuzz;
using ActorUdp.Workbench.Lab;
using ActorUdp.Workbench.Lab.Subjects;
using ActorUdp.Workbench.Numbers;
using ActorUdp.Workbench.Parity;
using ActorUdp.Workbench.Parity.Nodes;
using ActorUdp.Workbench.Simulate;
using ActorUdp.Workbench.Soak;

namespace ActorUdp.Workbench;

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
        ProcessVerb.Create(BenchNode.VerbName, () => new BenchNode().RunAsync()),
        ProcessVerb.Create(FailoverNode.VerbName, () => new FailoverNode().RunAsync()),
        ProcessVerb.Create(LabHost.VerbName, () => new LabHost().RunAsync()),
        LabCommand.CreateForwarder(),
        ProcessVerb.Create(NumberNode.VerbName, NumberNode.RunAsync),
        ProcessVerb.Create(ParityNode.VerbName, ParityNode.RunAsync),
        ProcessVerb.Create(SoakClient.VerbName, SoakClient.RunAsync),
    ];
}
