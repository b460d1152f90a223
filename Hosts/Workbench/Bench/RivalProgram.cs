using System.Diagnostics;
using ActorUdp.Cli.Console;
using ActorUdp.Cli.Processes;

namespace ActorUdp.Workbench.Bench;

/// <summary>A program that runs another framework for the bench. It is built together with this one.</summary>
/// <param name="Folder">Its folder in Hosts.</param>
internal sealed record RivalProgram(string Folder)
{
    public static RivalProgram Orleans { get; } = new("OrleansBench");

    public static RivalProgram ProtoActor { get; } = new("ProtoActorBench");

    private string Name => $"ActorUdp.{Folder}";

    /// <returns>Null if the transport runs in this program.</returns>
    public static RivalProgram? Of(Subject subject) =>
        subject switch { Subject.Orleans => Orleans, Subject.ProtoActor => ProtoActor, _ => null };

    /// <summary>Returns the path of one of its assemblies.</summary>
    public string FileOf(string assembly)
    {
        // The folders of all programs are next to each other: PROGRAM/release.
        var own = new DirectoryInfo(Path.TrimEndingDirectorySeparator(AppContext.BaseDirectory));
        return Path.Combine(own.Parent!.Parent!.FullName, Name, own.Name, $"{assembly}.dll");
    }

    /// <exception cref="CommandException">It doesn't exist.</exception>
    public ProcessStartInfo Start()
    {
        var program = FileOf(Name);
        if (!File.Exists(program))
            throw new CommandException($"{program} doesn't exist; build Hosts/{Folder} first, or choose other parts");
        return NodeProcess.Dotnet(program);
    }
}
