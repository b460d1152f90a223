using System.Globalization;
using ActorUdp.Remote.Messages;
using ActorUdp.Remote.Settings;

namespace ActorUdp.Specs.Remote;

/// <summary>Processes with little memory, such as small containers.</summary>
public sealed class SmallHeapSpec
{
    private const string UdpOnly = """
        akka.remote.enabled-transports = ["akka.remote.actor-udp"]
        akka.remote.actor-udp {
          transport-class = "ActorUdp.Remote.UdpAddressTransport, ActorUdp.Remote"
          hostname = "127.0.0.1", port = 0, connection-timeout = 2 m
        }
        """;

    [Theory]
    [InlineData(192)]
    [InlineData(512)]
    [InlineData(16_384)]
    public void Messages_for_a_node_that_does_not_respond_leave_a_third_of_the_memory(long heap)
    {
        var available = heap << 20;

        var settings = RemoteDefaults.For(RemoteDefaults.WaitingFor(available));

        Assert.InRange(settings.OverflowQueue + (settings.OrdinaryLanes * settings.OrdinarySendQueue), 0, available * 2 / 3);
        Assert.Null(Record.Exception(() => settings.ToConfig()));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_memory_of_a_backlog_returns()
    {
        const int Messages = 50_000;
        var firewall = new Firewall { IsClosed = true };
        await using RemoteNode a = RemoteNode.Start("a", settings: UdpOnly, firewall: firewall),
            b = RemoteNode.Start("b", settings: UdpOnly);
        b.Probe("target");
        var target = (UdpActorRef)a.Provider.ResolveActorRef($"{b.Address}/system/target");
        for (var i = 0; i < Messages; i++)
            target.Tell(i);
        var lane = target.Peer.OverflowQueue;
        await Eventually.Holds(() => lane.Capacity >= Messages, () => "The messages don't wait.");

        firewall.IsClosed = false;

        await Eventually.Holds(() => lane.Capacity < Messages / 10, () => $"The lane keeps memory for {lane.Capacity} messages.");
    }

    [Fact]
    public async Task Waiting_messages_count_their_bytes_and_the_rest_become_dead_letters()
    {
        const string Small = $"{UdpOnly}\nactor-udp.send-queue.overflow = 1 MiB\nakka.remote.flush-wait-on-shutdown = 100 ms";
        await using RemoteNode a = RemoteNode.Start("a", settings: Small, firewall: new Firewall { IsClosed = true }),
            b = RemoteNode.Start("b", settings: UdpOnly);
        var deadLetters = a.Subscribe(typeof(DeadLetter));
        var target = a.Provider.ResolveActorRef($"{b.Address}/user");

        for (var i = 0; i < 200; i++)
            target.Tell($"{i}".PadRight(10_000));

        var first = await deadLetters.ExpectMsgAsync<DeadLetter>(TimeSpan.FromSeconds(60));
        Assert.InRange(int.Parse((string)first.Message, CultureInfo.InvariantCulture), 100, 103);
    }

    [Fact]
    public void The_limit_follows_the_heap() =>
        Assert.InRange(RemoteDefaults.MaximumWaiting, 1 << 20, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 2);
}
