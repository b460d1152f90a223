namespace ActorUdp.Specs.Compatibility;

/// <summary>Names that monitoring depends on: metrics and their attributes, traces, the dashboard's routes, alerts.</summary>
public class NamesSpec
{
    [Fact]
    public async Task Names_of_the_last_release_still_exist()
    {
        var release = await Builds.Last;

        var missing = (await Names(release)).Except(await Names(await Builds.Today));

        IntendedBreaks.Listed.AssertOnly(Check.Name, missing, $"Monitoring of {release} uses names that don't exist any more");
    }

    private static async Task<IEnumerable<string>> Names(Build build)
    {
        var output = await Builds.RunAsync("dotnet", Path.Combine(build.Program, Build.ProgramName), "names");
        var alerts = Path.Combine(build.Source, "Hosts", "Samples", "Monitoring", "alerts.yml");
        return output.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .Concat(
                File.ReadAllLines(alerts).Where(line => line.Contains("- alert:", StringComparison.Ordinal)).Select(line =>
                    line.Trim()));
    }
}
