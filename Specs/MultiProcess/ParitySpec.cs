using System.Text;
using ActorUdp.Specs.MultiProcess.Support;
using ActorUdp.Workbench.Parity;

namespace ActorUdp.Specs.MultiProcess;

[Trait("Subject", "Tools")]
public sealed class ParitySpec
{
    [Fact]
    public async Task Seeds_that_have_not_finished_within_the_limit_fail_and_are_named()
    {
        await using var parity = CommandProcess.Run("parity", "--fixed", "--jobs", "1", "--minutes", "0.2");
        (var exitCode, var output) = await parity.End();

        var text = Encoding.UTF8.GetString(output);
        Assert.True(exitCode == 1, text + parity.Errors);
        var unfinished = FixedSeeds.All.Where(
            seed => !parity.Text.Contains($"seed {seed}: no difference", StringComparison.Ordinal));
        Assert.Contains($"FAILED: not finished: {string.Join(", ", unfinished)}", text, StringComparison.Ordinal);
    }
}
