using System.Text.Json.Nodes;
using ActorUdp.Workbench.Bench.Rates;
using ActorUdp.Workbench.Bench.Records;
using ActorUdp.Workbench.Bench.Remote;
using ActorUdp.Workbench.Bench.Subjects;
using Shop;

namespace ActorUdp.Workbench.Bench.ManyPeers;

/// <summary>The node of <see cref="ClusterBench"/>. It sends to <see cref="PeerNodes"/>.</summary>
internal sealed class MeasuredNode(BenchOptions options) : RemoteSystem(options, new NodePlace()), ISendingEnd
{
    // A message that takes so long counts as lost, and the run fails.
    private static readonly TimeSpan _limit = TimeSpan.FromMinutes(1);

    private IActorRef[] _peers = [];

    /// <param name="addresses">See <see cref="PeerNodes.Address"/>.</param>
    /// <param name="options">The transport and its settings.</param>
    public static async Task<MeasuredNode> ConnectAsync(string addresses, BenchOptions options)
    {
        var node = new MeasuredNode(options);
        node._peers = await Task.WhenAll(addresses.Split(' ').Select(
            address => node.System.ActorSelection($"{address}/user/{PeerNodes.ActorName}").ResolveOne(_limit)));
        return node;
    }

    /// <summary>Sends the operations of a <see cref="ClusterPart"/> when they are due.</summary>
    /// <returns>The times of the answers. The peers have those of a broadcast.</returns>
    public async Task<JsonObject> PaceAsync(JsonObject command)
    {
        var part = (string)command["part"]!;
        if (part == ClusterPart.Thin.Name)
            return await Timetable.AskAsync(command, AskOne);
        if (part == ClusterPart.Gather.Name)
            return await Timetable.AskAsync(command, _ => AskAll());
        await Timetable.SendAsync(command, TellAll);
        return [];
    }

    private static Order NewOrder() => Order.Create(OrderNumber.Of(0));

    private Task<Order> AskOne(int number) => _peers[number % _peers.Length].Ask<Order>(NewOrder(), _limit);

    private Task<byte[][]> AskAll() => Task.WhenAll(_peers.Select(peer => peer.Ask<byte[]>(PeerNodes.Request, _limit)));

    private void TellAll()
    {
        var news = new PeerNodes.News(NewOrder());
        foreach (var peer in _peers)
            peer.Tell(news, ActorRefs.NoSender);
    }
}
