using ActorUdp.Cli.Processes;

namespace ActorUdp.Specs.Dashboard;

/// <summary>The page in a real browser, while its node in another process gives no data.</summary>
[Trait("Category", "Slow")]
public sealed class FreshnessSpec(Chromium chromium) : IClassFixture<Chromium>
{
    private const string IsDimmed = "getComputedStyle(document.querySelector('main')).opacity < 0.7";

    [BrowserFact(NeedsSignals = true)]
    public async Task The_page_says_that_its_node_is_paused_until_it_continues()
    {
        var port = Ports.Reserve();
        using var node = await StartNode("first", port);
        await using var page = await Open(port);

        node.Pause();
        await AssertNotice(page, since: DateTimeOffset.UtcNow);

        // Both draw the page again.
        await page.Evaluate("document.querySelector('#all').click(); document.dispatchEvent(new Event('visibilitychange'))");
        await page.Until(@"/are ([6-9]|\d\d) s old/.test(document.querySelector('#summary').textContent)");
        Assert.All(await page.Headlines(), headline => Assert.Equal("bad", headline.Level));
        Assert.True(await page.Evaluate<bool>(IsDimmed));

        node.Resume();
        await page.UntilGreen();
        Assert.False(await page.Evaluate<bool>(IsDimmed));
        Assert.Empty(page.Errors);
    }

    [BrowserFact]
    [Trait("Runs", "Audit")]
    public async Task The_page_finds_a_restarted_node_behind_a_relay_whose_connections_stay_open_and_silent()
    {
        using var relay = new TcpProxy();
        using var first = await StartNode("first", relay.NodePort);
        await using var page = await Open(relay.Port);

        relay.SilenceConnections();
        var silentSince = DateTimeOffset.UtcNow;
        first.Kill();
        await AssertNotice(page, silentSince);
        Assert.Equal(["first"], await page.Texts("#node"));
        using var second = await StartNode("second", relay.NodePort);

        await page.UntilGreen();
        Assert.Equal(["second"], await page.Texts("#node"));
        Assert.False(await page.Evaluate<bool>(IsDimmed));
    }

    [BrowserFact]
    public async Task A_click_does_not_remove_the_notice_of_a_closed_connection()
    {
        await using var node = await WebNode.Start();
        await node.Udp.ConnectAsync(node.StartOther("stock").LocalAddress);
        await using var page = await chromium.Open(node.Page);
        await page.UntilGreen();
        await node.Server.StopAsync();
        await page.Until("document.querySelector('#summary').textContent.startsWith('No data')");

        await page.Tab.ClickAsync("#peers tbody button");

        Assert.StartsWith("No data", Assert.Single(await page.Texts("#summary")), StringComparison.Ordinal);
    }

    private static async Task<NodeProcess> StartNode(string name, int port)
    {
        string[] arguments = ["node", "--listen", "127.0.0.1:0", "--name", name, "--dashboard", $"{port}"];
        var node = new NodeProcess(name, NodeProcess.Dotnet("ActorUdp.Cli.dll", arguments), isText: true);
        await node.LineAsync(line => line.Contains("the dashboard is at", StringComparison.Ordinal), TimeSpan.FromMinutes(2));
        return node;
    }

    // The page notes the time itself, so it doesn't matter when this process gets to look.
    private static async Task AssertNotice(OpenPage page, DateTimeOffset since)
    {
        await page.Until($"headlines.length > 0 && {IsDimmed}");
        var notice = (await page.Headlines())[0];
        Assert.Matches(@"^No data from the node\. These figures are \d s old\.", notice.Text);
        Assert.InRange(notice.Time - since.ToUnixTimeMilliseconds(), long.MinValue, 5_000);
    }

    private async Task<OpenPage> Open(int port)
    {
        var page = await chromium.Open($"http://127.0.0.1:{port}/");
        await page.UntilGreen();
        await page.RecordHeadlines();
        return page;
    }
}
