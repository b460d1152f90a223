using ActorUdp.Specs.MultiProcess.Support;

namespace ActorUdp.Specs.MultiProcess;

/// <summary>Verbs that have nothing to clean up.</summary>
public sealed class SignalSpec
{
    [Fact]
    public async Task A_check_that_waits_for_its_input_ends_at_a_signal()
    {
        using var folder = new TempFolder();
        await using var check = CommandProcess.Run("check", folder["missing.conf"], "-");
        await check.HasOutput;

        (var exitCode, _) = await check.Stop();

        Assert.NotEqual(0, exitCode);
    }
}
