namespace ActorUdp.Specs.Compatibility;

/// <summary>Programs that were written against a release (Program/). That they compile with today's packages is the first promise.</summary>
public class ProgramsSpec
{
    private static readonly string[] _topics = ["a cluster with Akka.Hosting", "channels", "streams", "replicas", "TestKit", "a dashboard"];

    [Fact]
    public async Task They_run_with_todays_packages() =>
        await RunAsync(NodesProcess.Of(await Builds.Today), "A program for earlier releases that was compiled with today's packages doesn't work");

    [Theory]
    [MemberData(nameof(Builds.Releases), MemberType = typeof(Builds))]
    public async Task They_run_with_todays_assemblies_without_being_compiled_again(string version)
    {
        using var process = new NodesProcess(await Builds.ReplaceAssembliesAsync(version));
        await RunAsync(process, $"A program that was compiled with {version} doesn't work with today's assemblies");
    }

    private static async Task RunAsync(NodesProcess process, string problem)
    {
        List<string> problems = [];
        foreach (var topic in _topics)
        {
            using var folder = new TempFolder();
            try
            {
                await process.DoAsync("run", topic, folder.Path);
            }
            catch (NodeException e)
            {
                problems.Add($"{problem}: {topic}: {e.Message}");
            }
        }
        Assert.True(problems.Count == 0, string.Join('\n', problems));
    }
}
