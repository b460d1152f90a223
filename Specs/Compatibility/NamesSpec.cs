namespace ActorUdp.Specs.Compatibility;

/// <summary>Names that monitoring depends on: metrics and their attributes, traces, the dashboard's routes, alerts.</summary>
public class NamesSpec
{
    private static readonly Lazy<Task<IEnumerable<string>>> _today = new(async () => await Names(await Builds.Today));

    [Theory]
    [MemberData(nameof(Builds.Releases), MemberType = typeof(Builds))]
    public async Task Names_of_a_release_still_exist(string version)
    {
        HashSet<string> today = [.. await _today.Value];
        string[] missing = [.. (await Names(await Builds.Release(version))).Where(name => !today.Contains(name))];
        Assert.True(missing.Length == 0, $"Monitoring of {version} uses names that don't exist any more:\n{string.Join('\n', missing)}");
    }

    private static async Task<IEnumerable<string>> Names(Build build)
    {
        var output = await Builds.RunAsync("dotnet", Path.Combine(build.Program, Build.ProgramName), "names");
        var alerts = Path.Combine(build.Source, "Hosts", "Samples", "Monitoring", "alerts.yml");
        return output.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .Concat(File.ReadAllLines(alerts).Where(line => line.Contains("- alert:", StringComparison.Ordinal)).Select(line => line.Trim()));
    }
}
