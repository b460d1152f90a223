using System.Net;
using ActorUdp.Specs.MultiProcess.Support;

namespace ActorUdp.Specs.MultiProcess;

/// <summary><c>node --dashboard</c>: the page of ActorUdp.Dashboard, for browsers on the same machine.</summary>
public sealed class DashboardSpec
{
    [UnixFact]
    public async Task A_node_shows_its_peers_to_this_machine_only_and_ends_while_the_page_is_open()
    {
        (var node, var address) = await CommandProcess.Node("--dashboard", "0");
        await using var started = node;
        var announced = await node.Line(line => line.Contains("http://", StringComparison.Ordinal));
        using var client =
            new HttpClient { BaseAddress = new Uri(announced[announced.IndexOf("http://", StringComparison.Ordinal)..]) };

        using var reader = new StreamReader(await client.GetStreamAsync("status"));
        string? line;
        do
        {
            line = await reader.ReadLineAsync();
        }
        while (line?.Contains(address, StringComparison.Ordinal) == false);

        Assert.NotNull(line);
        Assert.Contains("dashboard.js", await client.GetStringAsync("/"), StringComparison.Ordinal);

        // A web site whose name resolves to this machine.
        using var rebound = new HttpRequestMessage(HttpMethod.Get, "/") { Headers = { Host = "example.org" } };
        Assert.Equal(HttpStatusCode.BadRequest, (await client.SendAsync(rebound)).StatusCode);

        Assert.Equal(0, (await node.Stop()).ExitCode);
    }
}
