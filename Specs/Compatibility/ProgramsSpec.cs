namespace ActorUdp.Specs.Compatibility;

/// <summary>Programs that were written for the last release (Program/). They also compile with today's packages.</summary>
public class ProgramsSpec
{
    private static readonly string[] _topics =
        ["a cluster with Akka.Hosting", "channels", "streams", "replicas", "TestKit", "a dashboard"];

    /// <summary>If a break is intended, the program takes the step of the changelog.</summary>
    [Fact]
    [Trait("Runs", "Audit")]
    public async Task They_run_with_todays_packages() => Assert.Empty(await FailuresAsync(NodesProcess.Of(await Builds.Today)));

    [Fact]
    public async Task They_run_with_todays_assemblies_without_being_compiled_again()
    {
        using var process = new NodesProcess(await Builds.ReplaceAssembliesAsync());

        var failures = await FailuresAsync(process);

        IntendedBreaks.Listed.AssertOnly(Check.Program, failures, $"Programs that were compiled with {await Builds.Last} fail");
    }

    private static async Task<List<string>> FailuresAsync(NodesProcess process)
    {
        List<string> failures = [];
        foreach (var topic in _topics)
        {
            using var folder = new TempFolder();
            try
            {
                await process.DoAsync("run", topic, folder.Path);
            }
            catch (NodeException e)
            {
                failures.Add($"{topic}: {e.Message}");
            }
        }
        return failures;
    }
}
