using System.CommandLine;
using ActorUdp.Cli.Console;
using ActorUdp.Security;

namespace ActorUdp.Cli.Commands;

/// <summary><c>actorudp secret</c>: prints a new secret, and nothing else.</summary>
internal static class SecretCommand
{
    public static Command Create()
    {
        var command = new Command("secret", "Prints a new secret for a cluster. Save it in the file actor-udp.tls.secret-file.");
        command.Runs(json: null, _ =>
        {
            Output.Line(Secret.Create());
            return ExitCode.Success;
        });
        return command;
    }
}
