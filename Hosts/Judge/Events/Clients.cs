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
        new("new-client", "a client that can be dialed listens", stage => Listen(stage, "visitor", isHidden: false, seconds: 3)),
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

    private static async Task AskFromBehindNat(Stage stage)
    {
        stage.Network.CreateNat("phone");
        var client = stage.StartClient("phone", hostName: "192.168.1.7");
        var desk = client.System.ActorSelection(await News.OpenDesk(stage, client.Name));
        stage.Network.RunIn(client, () =>
        {
            client.System.ActorOf(Props.Create<News.Subscriber>(desk, client.Name));
            new Node(client.System, isWorker: false).Every(250, _ => Book.Current.Callers.Ask("the desk", desk, new("desk", 0)));
        });
        await stage.Peak(stage.Oldest);
        await stage.Pass(5);
    }

    private static async Task Flap(Stage stage)
    {
        await Listen(stage, "laptop", isHidden: true, seconds: 5);
        stage.Network.Unplug("laptop");
        await stage.Pass(5);
        stage.Network.HealAll();
        await stage.Pass(10);
    }

    private static Task ListenBehindNat(Stage stage)
    {
        stage.Network.CreateNat("screen");
        return ListenForLong(stage, "screen");
    }

    private static Task ListenBehindFilter(Stage stage)
    {
        stage.Network.Treat("kiosk", NewFlows.Drop);
        return ListenForLong(stage, "kiosk");
    }

    // The client gets the reference from another node, so its application never names the front node.
    private static async Task ListenForLong(Stage stage, string name)
    {
        var client = stage.StartClient(name, $"{name}.local");
        var desk = await News.OpenDesk(stage, client.Name, watches: false);
        var registry = stage.Network[stage.Oldest];
        stage.Network.RunIn(registry, () => registry.System.ActorOf(Props.Create<News.Registry>(desk), name));
        var first = client.System.ActorSelection($"{NodeConfig.AddressOf(registry.Name)}/user/{name}");
        stage.Network.RunIn(client, () => client.System.ActorOf(Props.Create<News.Subscriber>(first, client.Name)));
        await stage.Pass(35);
    }

    private static async Task ShareAddress(Stage stage)
    {
        await Listen(stage, "sales", isHidden: true, seconds: 5, hostName: "desktop");
        await Listen(stage, "billing", isHidden: true, seconds: 25, hostName: "desktop");
    }

    private static async Task Listen(Stage stage, string name, bool isHidden, int seconds, string? hostName = null)
    {
        stage.Network.Treat(name, isHidden ? NewFlows.Drop : NewFlows.Pass);
        var client = stage.StartClient(name, hostName ?? name);
        var desk = client.System.ActorSelection(await News.OpenDesk(stage, name));
        stage.Network.RunIn(client, () => client.System.ActorOf(Props.Create<News.Subscriber>(desk, name)));
        await stage.Pass(seconds);
    }
}
