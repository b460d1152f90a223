using System.Text.RegularExpressions;

namespace ActorUdp.Specs.Compatibility;

/// <summary>Each key, allowed value and unit of the last release's akka.hocon, also in appsettings.json.</summary>
public partial class SettingsSpec
{
    private static readonly string[] _units =
    [
        .. "ns us micros ms millis milliseconds s second seconds m minutes h hours d days".Split(' '),
        .. "B bytes b kB MB GB K k KiB M m MiB G g GiB T TiB".Split(' '),
    ];

    private static readonly string[] _numbers =
        ["0", "1", "2", "4", "10", "64", "100", "250", "1000", "1200", "30000", "100000", "0.01", "0.5", "1.5"];

    [Fact]
    public async Task Settings_of_the_last_release_mean_the_same()
    {
        var release = await Builds.Last;
        using var folder = new TempFolder();
        var reference = await File.ReadAllTextAsync(Path.Combine(release.Source, "akka.hocon"));
        await File.WriteAllLinesAsync(folder["settings"], Settings(reference));

        var before = await Effects(release, folder["settings"]);
        var now = await Effects(await Builds.Today, folder["settings"]);

        string[] accepted = [.. before.Keys.Where(setting => before[setting] != "rejected")];
        Assert.NotEmpty(accepted);
        var changed = accepted
            .Where(setting => now[setting] != before[setting])
            .Select(setting => $"{setting} -> {now[setting]} (was {before[setting]})");
        IntendedBreaks.Listed.AssertOnly(Check.Setting, changed, $"Settings of {release} have another meaning");
    }

    private static async Task<Dictionary<string, string>> Effects(Build build, string file)
    {
        var output = await Builds.RunAsync("dotnet", Path.Combine(build.Program, Build.ProgramName), "settings", file);
        return output.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .Select(line => line.Split(" -> ", 2))
            .ToDictionary(parts => parts[0], parts => parts[1]);
    }

    /// <summary>Lines "KEY = VALUE" with many values for each key. The release decides which of them are allowed.</summary>
    private static IEnumerable<string> Settings(string reference)
    {
        List<string> path = [], words = [];

        // A key that has no default value follows two slashes.
        foreach (var line in reference.Split('\n').Select(line => line.Trim().TrimStart('/', ' ')))
        {
            if (line.StartsWith('#'))
            {
                words.AddRange(Word().Matches(line).Select(match => match.Value));
            }
            else if (line == "}" && path.Count > 0)
            {
                path.RemoveAt(path.Count - 1);
            }
            else if (line.EndsWith('{'))
            {
                path.Add(line[..^1].Trim());
                words.Clear();
            }
            else if (line.Split(" = ", 2) is [var name, var standard])
            {
                var key = string.Join('.', path.Skip(1).Append(name));
                var quantities =
                    _units.SelectMany(unit => new[] { $"1 {unit}", $"2.5 {unit}", $"200 {unit}" }).Append("00:00:02");
                foreach (var value in words.Concat(_numbers).Concat(quantities).Append(standard).Distinct())
                    yield return $"{key} = {value}";
                words.Clear();
            }
        }
    }

    [GeneratedRegex("[a-z][a-z0-9-]+")]
    private static partial Regex Word();
}
