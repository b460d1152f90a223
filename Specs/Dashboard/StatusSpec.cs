using System.Text.Json.Nodes;
using ActorUdp.Hosting;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace ActorUdp.Specs.Dashboard;

public sealed class StatusSpec
{
    [Fact]
    public async Task Shows_a_peer_that_shuts_down_without_an_error()
    {
        await using var node = await WebNode.Start();
        var other = node.StartOther("stock");
        await node.Udp.ConnectAsync(other.LocalAddress);
        using var page = await node.OpenStatus();
        var address = other.LocalAddress.HostAndPort;

        // The first round trip may only be measured after the handshake.
        var row = await page.Peer(address, peer => (string?)peer[2] == "connected" && (long?)peer[5] > 0);
        Assert.Equal(("stock", "UDP"), ((string?)row[1], (string?)row[4]));
        Assert.All([row[5], row[6], row[8]], value => Assert.True((long)value! > 0, $"{row}"));

        await other.Core.Services.System.Terminate();
        row = await page.Peer(address, "left");
        Assert.NotEqual("", (string?)row[3]);

        // A page that is opened later shows earlier events.
        using var later = await node.OpenStatus();
        JsonNode events = await later.Until("events", events => events.AsArray().Count > 1);
        Assert.Equal((address, "Outgoing connection open", "good"), Fields(events.AsArray()[^1]!));
        Assert.Equal((address, "Outgoing connection closed by the peer (Shutdown)", "info"), Fields(events.AsArray()[^2]!));
        Assert.DoesNotContain(events.AsArray(), happened => (string?)happened!["level"] is "error" or "warning");
    }

    [Fact]
    public async Task Names_of_peers_cannot_contain_markup()
    {
        await using var node = await WebNode.Start();
        var hostile = node.StartOther("</script>\u2028<b>");
        await hostile.ConnectAsync(node.Udp.LocalAddress);
        using var page = await node.OpenStatus();

        var row = await page.Peer(hostile.LocalAddress.HostAndPort, "connected");

        Assert.Equal("</script>\u2028<b>", (string?)row[1]);
        Assert.DoesNotContain('<', page.Text);
        Assert.DoesNotContain('\u2028', page.Text);
    }

    [Fact]
    public async Task Open_pages_share_their_snapshots()
    {
        await using var node = await WebNode.Start();
        using StatusReader first = await node.OpenStatus(), second = await node.OpenStatus();

        List<long> times = [];
        for (var i = 0; i < 3; i++)
        {
            times.Add((long)(await first.Next("peers"))!["time"]!);
            times.Add((long)(await second.Next("peers"))!["time"]!);
        }
        Assert.All(times.GroupBy(time => time / 1000), second => Assert.Single(second.Distinct()));
    }

    [Fact]
    public async Task A_new_page_gets_the_last_five_minutes()
    {
        var time = new FakeTimeProvider(DateTimeOffset.MinValue);
        await using var node = await WebNode.Start(time: time);
        var other = node.StartOther("stock");
        await node.Udp.ConnectAsync(other.LocalAddress);
        for (var i = 0; i < 100; i++)
            time.Advance(TimeSpan.FromSeconds(5));

        using var page = await node.OpenStatus();

        // The last sample has the time of the snapshot that follows.
        var history = (await page.Next("history"))!.AsArray();
        Assert.Equal(Enumerable.Range(40, 60).Select(i => i * 5000), history.Select(sample => (int)sample!["time"]!));
        Assert.Equal(500_000, (int)(await page.Next("peers"))!["time"]!);
        Assert.All(history, sample => Assert.Equal(other.LocalAddress.HostAndPort, (string?)sample!["peers"]![0]![0]));
    }

    [Fact]
    public async Task A_repeated_event_does_not_displace_others()
    {
        await using var node = await WebNode.Start();
        var peer = PeerAddress.Parse("10.0.0.7:9000");
        using var page = await node.OpenStatus();

        node.System.EventStream.Publish(new MessagesUndelivered(peer, 3, 100, UndeliveredReason.GaveUp));
        for (var i = 0; i < 1000; i++)
            node.System.EventStream.Publish(new MessageDropped(peer, MessageDropReason.UnknownRecipient, "nobody"));
        JsonNode events = await page.Until(
            "events", events => events.AsArray() is [{ } latest, ..] && (int)latest["count"]! == 1000);
        Assert.Equal(2, events.AsArray().Count);
        Assert.Equal(("10.0.0.7:9000", "3 messages undelivered (GaveUp)", "error"), Fields(events[1]!));
    }

    [Fact]
    public void Peers_cannot_fill_the_page_with_long_texts()
    {
        using var system = ActorSystem.Create("spec");
        var events = new RecentEvents(system);

        for (var i = 0; i < RecentEvents.Capacity; i++)
        {
            events.Add(
                new MessageDropped(
                    PeerAddress.Parse("10.0.0.7:9000"), MessageDropReason.UnknownType, i + new string('<', 60_000)),
                DateTime.UtcNow);
        }

        // Each of these characters takes six in JSON.
        Assert.InRange(events.Write().Length, 1, RecentEvents.Capacity * RecentEvents.MaximumText * 7);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Shows_how_messages_to_nodes_without_ActorUdp_travel()
    {
        using var dotNetty = ActorSystem.Create("shop", ConfigurationFactory.ParseString("""
            akka { loglevel = OFF, stdout-loglevel = OFF, actor.provider = remote }
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
            """));
        var address = ((ExtendedActorSystem)dotNetty).Provider.DefaultAddress;
        var builder = WebNode.NewServer();
        builder.Services.AddAkka("shop", akka => akka.WithRemoting("127.0.0.1", Ports.Reserve()).WithActorUdp()
            .AddHocon("akka { loglevel = OFF, stdout-loglevel = OFF }", HoconAddMode.Append));
        await using var server = builder.Build();
        server.MapActorUdp();
        await server.StartAsync();

        await server.Services.GetRequiredService<ActorSystem>()
            .ActorSelection(new RootActorPath(address) / "user").ResolveOne(TimeSpan.FromSeconds(60));

        using var client = new HttpClient { BaseAddress = new Uri(server.Urls.Single()) };
        using var page = new StatusReader(await client.GetAsync("actor-udp/status", HttpCompletionOption.ResponseHeadersRead));
        var row = await page.Peer($"{address.Host}:{address.Port}", "connected");
        Assert.Equal("Akka.Remote", (string?)row[4]);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Says_that_the_actor_system_has_shut_down(bool isOpenBefore)
    {
        await using var node = await WebNode.Start();
        using var before = isOpenBefore ? await node.OpenStatus() : null;
        await node.System.Terminate();

        using var page = before ?? await node.OpenStatus();

        await page.Until("peers", status => (bool)status["isStopped"]!);
    }

    [Fact]
    public async Task Works_for_an_actor_system_that_ended_before_the_web_server_started()
    {
        var system = ActorSystem.Create("spec");
        await system.Terminate();

        Assert.True((bool)(await FirstStatus(system))["isStopped"]!);
    }

    [Fact]
    public async Task Works_if_ActorUdp_could_not_start()
    {
        using var system = ActorSystem.Create("spec", "akka { loglevel = OFF, stdout-loglevel = OFF }\nactor-udp.port = many");
        Assert.ThrowsAny<Exception>(() => UdpTransport.Get(system));

        var status = await FirstStatus(system);

        Assert.Equal((false, null), ((bool)status["isStopped"]!, (string?)status["address"]));
    }

    private static async Task<JsonNode> FirstStatus(ActorSystem system)
    {
        await using var server = WebNode.NewServer().Build();
        server.MapActorUdp("/actor-udp", system);
        await server.StartAsync();
        using var client = new HttpClient { BaseAddress = new Uri(server.Urls.Single()) };
        var response = await client.GetAsync("actor-udp/status", HttpCompletionOption.ResponseHeadersRead);
        using var page = new StatusReader(response.EnsureSuccessStatusCode());
        return (await page.Next("peers"))!;
    }

    private static (string? Peer, string? Text, string? Level) Fields(JsonNode happened) =>
        ((string?)happened["peer"], (string?)happened["text"], (string?)happened["level"]);
}
