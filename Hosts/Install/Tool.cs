using CliWrap;
using CliWrap.Buffered;

namespace ActorUdp.Install;

/// <summary>Runs other programs. Their stderr is also that of this process.</summary>
internal static class Tool
{
    public static BufferedCommandResult Run(string folder, string program, params string[] arguments) => new Command(program)
        .WithArguments(arguments)
        .WithWorkingDirectory(folder)
        .WithValidation(CommandResultValidation.None)
        .WithStandardErrorPipe(PipeTarget.ToDelegate(line => Console.Error.WriteLine(line)))
        .ExecuteBufferedAsync().GetAwaiter().GetResult();
}
