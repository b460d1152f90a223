namespace ActorUdp.Specs.Dashboard;

/// <summary>The page in a real browser, if its own node or a peer has no ActorUdp.</summary>
[Trait("Category", "Slow")]
public sealed class WithoutActorUdpSpec(Chromium chromium) : IClassFixture<Chromium>
{
    private const string Remoting = """
        akka { loglevel = OFF, stdout-loglevel = OFF, actor.provider = remote }
        akka.remote.dot-netty.tcp.hostname = 127.0.0.1
        """;

    [BrowserFact]
    public async Task A_node_with_the_provider_of_Akka_is_red()
    {
        using var system = ActorSystem.Create("shop", $"{Remoting}\nakka.remote.dot-netty.tcp.port = 0");
        await using var server = WebNode.NewServer().Build();
        server.MapActorUdp("/actor-udp", system);
        await server.StartAsync();
        await using var page = await chromium.Open($"{server.Urls.Single()}/actor-udp/");
        await page.Until("document.querySelector('#node').textContent === 'shop'");

        var red = (await page.Texts("#summary.bad")).FirstOrDefault();
        Assert.StartsWith("ActorUdp doesn't run on this node.", red, StringComparison.Ordinal);
        Assert.All(await page.Texts(".key:not([hidden]) b"), figure => Assert.Equal("–", figure));
        await page.Tab.GoToAsync(await page.Evaluate<string>("document.querySelector('#summary a').href"));
        Assert.Equal(["ActorUdp doesn't run"], await page.Texts(":target"));
    }

    [BrowserFact]
    public async Task The_figures_of_a_peer_with_DotNetty_are_unknown_and_so_is_its_path_after_its_end()
    {
        const string Provider = "akka.actor.provider = \"ActorUdp.Remote.UdpRemoteActorRefProvider, ActorUdp.Remote\"";
        var system = ActorSystem.Create("shop", $"{Remoting}\n{Provider}\nakka.remote.dot-netty.tcp.port = {Ports.Reserve()}");
        await using var node = await WebNode.Start(system: system);
        using var other = ActorSystem.Create("shop", $"{Remoting}\nakka.remote.dot-netty.tcp.port = {Ports.Reserve()}");
        other.ActorOf<Shop.Clerk>("clerk");
        var address = ((ExtendedActorSystem)other).Provider.DefaultAddress;
        var clerk = await system.ActorSelection($"{address}/user/clerk").ResolveOne(TimeSpan.FromMinutes(1));
        using var sending = new Timer(_ => clerk.Tell(new Pay("ada", Fails: true)), null, 0, 100);
        await using var page = await chromium.Open(node.Page);

        await page.Until("document.querySelector('#peers td.path').textContent === 'Akka.Remote'");
        await page.Until("document.querySelector('#types tbody').textContent.includes('Pay')");
        Assert.Equal(["–", "–", "–", "–", "–"], await page.Texts("#peers td:not(.state, .path)"));
        Assert.All(await page.Texts(".key:not([hidden]) b"), figure => Assert.Equal("–", figure));
        Assert.Equal(["1 peer connected, 1 without ActorUdp"], await page.Texts("#summary"));
        await page.Until("/^Pay[0-9.]+–$/.test(document.querySelector('#types tbody').textContent)");

        await other.Terminate();

        await page.Until("document.querySelector('#peers td.state').textContent !== 'Connected'");
        Assert.Equal(["–"], await page.Texts("#peers td.path"));
    }
}
