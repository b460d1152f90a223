using ActorUdp.Judge.Runs;
using ActorUdp.TestKit.Network;

namespace ActorUdp.Judge.Events;

/// <summary>Nodes outside the cluster subscribe to the news of the front node, which watches them.</summary>
internal static class Clients
{
    private const string ShortTimeouts = "actor-udp { give-up-timeout = 8 s, idle-timeout = 15 s }";

    public static Event[] All { get; } =
    [
        new("hidden-client", "a client behind NAT asks and listens", AskFromBehindNat) { IsColumn = true },
        new("new-client", "a client that can be dialed listens",
            cluster => Listen(cluster, "visitor", isHidden: false, seconds: 3)),
        new("client-flap", "the interface of a hidden listener is down for 5 s", Flap),
        new("idle-client", "a client behind NAT only listens, for longer than the idle timeout", ListenBehindNat)
        {
            Settings = ShortTimeouts,
        },
        new("filtered-client", "the same, but a firewall drops all datagrams for the client's port", ListenBehindFilter)
        {
            Settings = ShortTimeouts,
        },
        new("two-clients", "two hidden applications have the same host and port", ShareAddress),
    ];

    private static async Task AskFromBehindNat(RunningCluster cluster)
    {
        cluster.Network.CreateNat("phone");
        var client = cluster.StartClient("phone", hostName: "192.168.1.7");
        var desk = client.System.ActorSelection(await News.OpenDesk(cluster, client.Name));
        cluster.Network.RunIn(client, () =>
        {
            client.System.ActorOf(Props.Create<News.Subscriber>(desk, client.Name));
            new Node(client.System, isWorker: false).Every(250, _ => Jobs.Recorder.Callers.Ask("the desk", desk, new("desk", 0)));
        });
        await cluster.Peak(cluster.Oldest);
        await cluster.Pass(5);
    }

    private static async Task Flap(RunningCluster cluster)
    {
        await Listen(cluster, "laptop", isHidden: true, seconds: 5);
        cluster.Network.Unplug("laptop");
        await cluster.Pass(5);
        cluster.Network.HealAll();
        await cluster.Pass(10);
    }

    private static Task ListenBehindNat(RunningCluster cluster)
    {
        cluster.Network.CreateNat("screen");
        return ListenForLong(cluster, "screen");
    }

    private static Task ListenBehindFilter(RunningCluster cluster)
    {
        cluster.Network.Treat("kiosk", NewFlows.Drop);
        return ListenForLong(cluster, "kiosk");
    }

    // The client gets the reference from another node, so its application never names the front node.
    private static async Task ListenForLong(RunningCluster cluster, string name)
    {
        var client = cluster.StartClient(name, $"{name}.local");
        var desk = await News.OpenDesk(cluster, client.Name, watches: false);
        var registry = cluster.Network[cluster.Oldest];
        cluster.Network.RunIn(registry, () => registry.System.ActorOf(Props.Create<News.Registry>(desk), name));
        var first = client.System.ActorSelection($"{NodeConfig.AddressOf(registry.Name)}/user/{name}");
        cluster.Network.RunIn(client, () => client.System.ActorOf(Props.Create<News.Subscriber>(first, client.Name)));
        await cluster.Pass(35);
    }

    private static async Task ShareAddress(RunningCluster cluster)
    {
        await Listen(cluster, "sales", isHidden: true, seconds: 5, hostName: "desktop");
        await Listen(cluster, "billing", isHidden: true, seconds: 25, hostName: "desktop");
    }

    private static async Task Listen(RunningCluster cluster, string name, bool isHidden, int seconds, string? hostName = null)
    {
        cluster.Network.Treat(name, isHidden ? NewFlows.Drop : NewFlows.Pass);
        var client = cluster.StartClient(name, hostName ?? name);
        var desk = client.System.ActorSelection(await News.OpenDesk(cluster, name));
        cluster.Network.RunIn(client, () => client.System.ActorOf(Props.Create<News.Subscriber>(desk, name)));
        await cluster.Pass(seconds);
    }
}
