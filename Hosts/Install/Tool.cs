using System.Diagnostics;

namespace ActorUdp.Install;

/// <summary>The message says what is wrong, and what to do.</summary>
internal sealed class InstallException(string message) : Exception(message);

/// <summary>Runs other programs. Their stderr is that of this process.</summary>
internal static class Tool
{
    /// <returns>Their stdout.</returns>
    public static (bool HasSucceeded, string Output) Run(string folder, string program, params string[] arguments)
    {
        using var process = Process.Start(
            new ProcessStartInfo(program, arguments) { WorkingDirectory = folder, RedirectStandardOutput = true })!;
        var output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        return (process.ExitCode == 0, output);
    }
}
