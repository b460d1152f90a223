using ActorUdp.TestKit;
using Microsoft.Extensions.Time.Testing;

namespace ActorUdp.Specs.Dashboard;

/// <summary>The page in a real browser.</summary>
[Trait("Category", "Slow")]
public sealed class BrowserSpec(Chromium chromium) : IClassFixture<Chromium>
{
    private const string HostileName = "<img src=x onerror=alert(1)>";

    [BrowserFact]
    public async Task Shows_three_peers_and_their_traffic()
    {
        await using var node = await WebNode.Start();
        UdpTransport[] others = [node.StartOther("stock"), node.StartOther("billing"), node.StartOther(HostileName)];
        await Task.WhenAll(others.Select(other => node.Udp.ConnectAsync(other.LocalAddress)));
        await using var page = await chromium.Open(node.Page);

        await page.Until("document.querySelector('#summary').textContent === '3 peers connected'");
        Assert.Equal(
            others.Select(other => other.LocalAddress.HostAndPort + other.NodeName).Order(),
            (await page.Texts("#peers tbody th")).Order());

        // The charts of one peer show its traffic. Their scale is 1 KiB/s without any.
        await page.Evaluate("document.querySelector('tbody button').click()");
        var peer = Assert.Single(await page.Texts("#subject"));
        Assert.Equal(SendResult.Accepted, node.Udp.Open(peer, ChannelKind.Ordinary, "nobody").TrySend(new byte[100_000]));
        await page.Until("/Throughput\\d{2,} KiB/.test(document.querySelector('figcaption').textContent)");
        await page.Until("document.querySelector('path.line').getAttribute('d').split('L').length > 3");
        Assert.Empty(page.Errors);
    }

    [BrowserFact]
    public async Task The_charts_show_what_happened_before_the_page_was_opened()
    {
        var time = new FakeTimeProvider(DateTimeOffset.MinValue);
        await using var node = await WebNode.Start(time: time);
        UdpTransport[] others = [node.StartOther("stock"), node.StartOther("billing")];
        for (var i = 0; i < 60; i++)
        {
            foreach (var other in others)
            {
                other.RegisterEcho();
                await node.Udp.Ask(other.LocalAddress, "echo", new string('x', i * 1000));
            }
            time.Advance(TimeSpan.FromSeconds(5));
        }
        await using var page = await chromium.Open(node.Page);

        // No time passes while the page is open.
        await page.Until("document.querySelector('#summary').textContent === '2 peers connected'");
        Assert.Equal(["last 5 min"], await page.Texts("#moment"));
        Assert.All(await Lines(), points => Assert.InRange(points, 55, 60));
        await page.Evaluate("document.querySelector('tbody button').click()");
        Assert.All((await Lines()).Where(points => points > 1), points => Assert.InRange(points, 55, 60));
        Assert.Empty(page.Errors);

        Task<int[]> Lines() => page.Evaluate<int[]>(
            "[...document.querySelectorAll('path.line')].map(line => line.getAttribute('d').split('L').length)");
    }

    [BrowserFact]
    [Trait("Runs", "Audit")]
    public async Task Shows_two_hundred_peers_on_a_phone()
    {
        const int Count = 200;
        await using var node = await WebNode.Start();

        // One node is reachable at many addresses of this machine. Each is a peer with a connection of its own.
        var port = node.StartOther("stock", host: "0.0.0.0").LocalAddress.Port;
        await Task.WhenAll(Enumerable.Range(1, Count).Select(number => node.Udp.ConnectAsync($"127.0.1.{number}:{port}")));
        await using var page = await chromium.Open(node.Page, width: 500);

        await page.Until($"document.querySelector('#summary').textContent === '{Count} peers connected'");
        Assert.Equal(Enumerable.Range(1, Count).Select(number => $"127.0.1.{number}:{port}"),
            await page.Texts("#peers tbody th button"));
        Assert.Equal(500, await page.Evaluate<int>("innerWidth"));
        Assert.True(
            await page.Evaluate<bool>("document.documentElement.scrollWidth <= innerWidth"),
            "The page is wider than the window.");
        Assert.Empty(page.Errors);
    }

    [BrowserFact]
    public async Task Shows_the_members_of_a_cluster()
    {
        await using var network = new SimulatedNetwork(seed: 1, SimulatedTime.Virtual);
        foreach (var name in (string[])["a", "b", "c", "d", "e"])
        {
            network.CreateNode(name, $$"""
                akka.actor.provider = cluster
                akka.cluster { seed-nodes = ["akka.tcp://shop@a:9000"], roles = [orders, "{{HostileName}}"], app-version = 1.2.3 }
                actor-udp { fast-failover = on, busy-node-patience = 60 s }
                """);
        }
        await network.Until(
            () => network["a"].Udp.Core.Services.Remoting!.Members.Count(member => member is { Status: "Up", Failover: "ready" })
                == 5,
            TimeSpan.FromMinutes(1));

        // Until all members monitor each other.
        await network.Advance(TimeSpan.FromSeconds(10));
        var node = await WebNode.Start(system: network["a"].System);
        await using var server = node.Server;
        await using var page = await chromium.Open(node.Page);
        await page.Until("document.querySelectorAll('#members tbody tr').length === 5");
        Assert.Equal(
            ["a:9000this node", "Responsive", "Up", $"{HostileName}, orders", "1.2.3", "ready"],
            await page.Texts("#members tbody tr:first-child > *"));

        network.Block("c");
        network.Isolate("e");
        await network.Advance(TimeSpan.FromSeconds(8));
        await using var end = new Ending(network);

        // Akka's failure detector has no fixed time.
        await network.Until(
            () => Akka.Cluster.Cluster.Get(network["a"].System).State.Unreachable.Count > 0, TimeSpan.FromMinutes(1));

        // An earlier snapshot may have the same summary.
        await page.Until("document.querySelector('#members .high') !== null");
        await page.Until(
            "/@e:9000. That node is silent.*@c:9000 answers, but/.test(document.querySelector('#summary.bad').textContent)");
        Assert.Equal(["Responsive", "Responsive", "Busy", "Responsive", "Silent"], await page.Texts("#members .state"));
        Assert.Equal(["Up, unreachable"], await page.Texts("#members .high"));
        Assert.Equal("waits for c:9000", (await page.Texts("#members .failover")).Last());
        Assert.Empty(page.Errors);
    }

    [BrowserFact]
    public async Task The_headline_names_the_recipient_that_does_not_answer()
    {
        await using var network = new SimulatedNetwork(seed: 1, SimulatedTime.Virtual);
        var asker = network.CreateNode("a", "akka.actor.provider = remote").System;
        var other = (ExtendedActorSystem)network.CreateNode("b", "akka.actor.provider = remote").System;
        var region = $"{other.Provider.DefaultAddress}/system/sharding/{Uri.EscapeDataString(HostileName)}";
        _ = asker.ActorSelection(region).Ask("secret content", Timeout.InfiniteTimeSpan);
        await network.Advance(TimeSpan.FromSeconds(6));
        var node = await WebNode.Start(system: asker);
        await using var server = node.Server;
        await using var page = await chromium.Open(node.Page);

        await page.Until("document.querySelector('#summary').className === 'bad'");
        Assert.Equal([$"Requests to {HostileName} at b:9000: 1 open for more than 5 s."], await page.Texts("#summary"));
        Assert.Equal([HostileName, "String", "b:9000"], await page.Texts("#requests td:not(.number)"));
        Assert.Equal(["1"], await page.Texts("#requests td:last-child"));
        Assert.DoesNotContain("secret content", await page.Tab.GetContentAsync(), StringComparison.Ordinal);

        await page.Tab.GoToAsync(await page.Evaluate<string>("document.querySelector('#summary a').href"));
        Assert.Equal(["An Ask gets no answer"], await page.Texts(":target"));
        Assert.Empty(page.Errors);
    }

    [BrowserFact]
    public async Task Problems_beyond_the_first_of_their_kind_can_be_unfolded()
    {
        await using var network = new SimulatedNetwork(seed: 1, SimulatedTime.Virtual);
        var asker = network.CreateNode("a", "akka.actor.provider = remote").System;
        for (var number = 1; number <= 6; number++)
            _ = asker.ActorSelection($"/user/desk{number}").Ask("hello");
        await network.Advance(TimeSpan.FromSeconds(6));
        var node = await WebNode.Start(system: asker);
        await using var server = node.Server;
        await using var page = await chromium.Open(node.Page);

        await page.Until("document.querySelector('#more summary').textContent === '3 more problems'");

        Assert.Equal(
            Enumerable.Range(1, 6).Select(number => $"Requests to /user/desk{number}: 1 open for more than 5 s."),
            await page.Texts("header a"));
        Assert.Empty(page.Errors);
    }

    // In virtual time, a node that is blocked or cut off would wait long for its orderly shutdown.
    private sealed class Ending(SimulatedNetwork network) : IAsyncDisposable
    {
        public async ValueTask DisposeAsync()
        {
            network.Resume("c");
            foreach (var member in network.Nodes)
                await network.Crash(member.Name);
        }
    }
}
