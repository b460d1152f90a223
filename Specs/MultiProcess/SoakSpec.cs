using System.Text;
using System.Text.Json.Nodes;
using ActorUdp.Specs.MultiProcess.Support;

namespace ActorUdp.Specs.MultiProcess;

[Collection(Heavy.Name)]
[Trait("Subject", "Tools")]
public sealed class SoakSpec
{
    /// <summary>
    /// All kinds of faults in 15 s, over UDP and a unix socket. This is too short to judge the growth of processes.
    /// </summary>
    [UnixFact]
    public async Task A_short_soak_is_clean_and_leaves_its_plot_and_figures()
    {
        using var folder = new TempFolder();
        var output = folder["soak"];
        await using var soak = CommandProcess.Run("soak", "--tls", "--minutes", "0.25", "--seed", "3", "--json", "--out", output);
        (var exitCode, var printed) = await soak.End(TimeSpan.FromMinutes(5));

        var json = Encoding.UTF8.GetString(printed);
        Assert.True(exitCode == 0, json + soak.Errors);
        var messages = JsonNode.Parse(json)!["messages"]!;
        Assert.True((long)messages["delivered"]! > 1_000, json);
        var clients = JsonNode.Parse(json)!["clients"]!;
        Assert.True((int)clients["answered"]! > 0 && (int)clients["killed"]! > 0 && (int)clients["started"]! >= 20, json);
        foreach (var wrong in (string[])["doubled", "outOfOrder", "damaged", "lostInSilence", "reportedWithoutCause"])
            Assert.Equal(0, (long)messages[wrong]!);
        Assert.True((int)JsonNode.Parse(json)!["faults"]!["kill"]! >= 1, json);
        Assert.Contains("</svg>", File.ReadAllText(Path.Combine(output, "soak.svg")), StringComparison.Ordinal);
        Assert.True(File.ReadAllLines(Path.Combine(output, "samples.csv")).Length > 3);
        Assert.False(Directory.Exists(Path.Combine(output, "ledgers")));
    }
}
