using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Simulation.Network;
using ActorUdp.Simulation.Nodes;
using ActorUdp.Simulation.Worlds;

namespace ActorUdp.Simulation.Runs;

/// <summary>
/// Draws who can dial whom, between two connected nodes. A node that can't be dialed must get its messages over its own flow. A
/// dial that reaches another node than it names must fail.
/// </summary>
/// <param name="world">The world, without faults.</param>
/// <param name="client">A connection over UDP.</param>
/// <param name="random">The random numbers.</param>
internal sealed class ReachPhase(World world, SenderLink client, Random random)
{
    private const int Rounds = 4;

    private SimulatedNode Server => client.Account.Current.Receiver!;

    // A client with a new port is found at its next heartbeat. The server's probe timeout may have grown to a second by then.
    private TimeSpan Limit => TimeSpan.FromSeconds(8) + (3 * client.Node.Settings.HeartbeatInterval);

    public void Run()
    {
        switch (random.Next(5))
        {
            case 0 when Server.Identity.Address.Length > 0:
                DialInVain("a second name", new(Address: "second-name:1"));
                break;
            case 1 when client.Node.Identity.Address is [_, ..] own && Server.Identity.Address is [_, ..] other && own != other:
                DialInVain("a reused address", new(Address: own));
                break;
            case 2:
                DialInVain("the address in the datagrams of another process", new(Uid: client.Node.NewId()));
                break;
            case > 2 when !client.Node.Place.Plan.SharesSocket:
                AnswerOverFlow();
                break;
        }
    }

    private void DialInVain(string what, Addressee addressee)
    {
        world.Trace?.Note($"{client.Node} reaches {Server} through {what}");
        var link = Open(new(client.Node, client.Name, client.TargetPlace), addressee);
        link.Send(LaneIds.Control, 100);
        if (world.RunUntil(() => link.Connection.RemoteUid != 0, TimeSpan.FromSeconds(0.1 + random.NextDouble())))
            throw new SimulationException($"{link} has connected through {what}");
        End(link);
    }

    private void AnswerOverFlow()
    {
        var (server, hidden) = (Server, client.Node.Place);
        var flow = (ReceiverLink)server.Connections.Find(client.Connection.RemoteConnectionId)!;
        var (from, to) = (server.Place.Address.Machine, flow.Path.Machine);
        if (flow.Path.IsOnSecondPath || from == to)
            return;
        world.Trace?.Note($"{server} can't dial {client.Node}, and uses its flow");
        world.Network.SetHidden(hidden.Address, from, isHidden: true);
        var conditions = world.Network.ConditionsOf(from, to);
        var link = Open(new(server, hidden.Address, hidden.Index, flow), new(Uid: client.Node.Uid, IsOverFlow: true));
        for (var round = 0; round < Rounds; round++)
        {
            var delivered = link.Account.Delivered + link.Account.Reported;
            if (!world.RunUntil(() => link.Send(LaneIds.FirstOrdinary, random.Next(100, 5_000)) == SendResult.Accepted, Limit))
                throw new SimulationException($"{link} accepts no message over the flow: {link.Connection.Stats}");
            if (random.Next(2) == 0)
                client.Rebind();
            world.Network.SetConditions(from, to, conditions with { Loss = LossModel.Random(0.1 * random.Next(2)) });
            world.Run(TimeSpan.FromMilliseconds(20));
            world.Network.SetConditions(from, to, conditions);

            // With a short give-up timeout, the message may be reported instead.
            if (!world.RunUntil(
                () => link.Connection.IsDrained && link.Account.Delivered + link.Account.Reported > delivered, Limit))
            {
                throw new SimulationException($"{link} delivers nothing over the flow: {link.Connection.Stats}");
            }
        }
        if (link.Account.Reported > 0 && server.Settings.GiveUpTimeout > Limit)
            throw new SimulationException($"{link} has lost messages over the flow: {link.Connection.Stats}");
        End(link);
        world.Network.SetHidden(hidden.Address, from, isHidden: false);
    }

    private static SenderLink Open(SenderLink link, Addressee addressee)
    {
        link.Connection.Addressee = addressee;
        link.Wake();
        return link;
    }

    private void End(SenderLink link)
    {
        link.Request(turn => turn.Drop(UndeliveredReason.Closed));
        if (!world.RunUntil(() => link.IsOver, Limit))
            throw new SimulationException($"{link} doesn't end");
    }
}
