using System.Diagnostics;
using ActorUdp.Cli.Console;

namespace ActorUdp.Workbench.Bench;

/// <summary>The program in Hosts/OrleansBench. It is built together with this one.</summary>
internal static class OrleansProgram
{
    private const string Name = "ActorUdp.OrleansBench";

    /// <summary>Returns the path of one of its assemblies.</summary>
    public static string FileOf(string assembly)
    {
        // The folders of all programs are next to each other: PROGRAM/release.
        var own = new DirectoryInfo(Path.TrimEndingDirectorySeparator(AppContext.BaseDirectory));
        return Path.Combine(own.Parent!.Parent!.FullName, Name, own.Name, $"{assembly}.dll");
    }

    /// <exception cref="CommandException">It doesn't exist.</exception>
    public static ProcessStartInfo Start()
    {
        var program = FileOf(Name);
        if (!File.Exists(program))
            throw new CommandException($"{program} doesn't exist; build Hosts/OrleansBench first, or choose parts without Orleans");
        var host = Environment.ProcessPath!;
        var isDotnet = Path.GetFileNameWithoutExtension(host).Equals("dotnet", StringComparison.OrdinalIgnoreCase);
        return new ProcessStartInfo(isDotnet ? host : "dotnet") { ArgumentList = { program } };
    }
}
