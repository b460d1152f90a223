using ActorUdp.Cli.Console;

namespace ActorUdp.Platforms;

/// <summary>
/// Checks that the command's output notices when its reader has gone. Otherwise, it would confirm lines that nobody gets.
/// </summary>
internal static class ClosedPipe
{
    // Much more than a pipe holds.
    private const int Lines = 100_000;

    /// <returns>The exit code: 0 if a write has failed.</returns>
    public static int Write()
    {
        using var output = StandardOutput.Open();
        try
        {
            for (var line = 0; line < Lines; line++)
                output.Write("a line that is long enough to fill the pipe soon\n"u8);
            return 1;
        }
        catch (IOException)
        {
            return 0;
        }
    }
}
