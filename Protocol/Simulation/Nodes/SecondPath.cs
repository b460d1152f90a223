using ActorUdp.Protocol;
using ActorUdp.Simulation.Worlds;

namespace ActorUdp.Simulation.Nodes;

/// <summary>The second path of an outbound connection, like <c>TcpSecondPath</c> in the transport.</summary>
internal sealed class SecondPath(SenderLink link) : ISecondPath
{
    /// <summary>How long it takes to find out whether a path works.</summary>
    private const long AttemptTime = 5 * MonotonicNanos.PerMillisecond;

    /// <summary>The socket, if datagrams use this path.</summary>
    public SimulatedSocket? Socket { get; private set; }

    public RouteFacts Facts => new() { AllowsSecondPath = link.Node.Place.Plan.HasSecondPath };

    public bool AllowsUdp => true;

    public bool IsClosed => !World.Network.IsOpen(link.Target.OnSecondPath);

    private World World => link.Node.World;

    private bool IsUdpOpen => World.Network.IsOpen(link.Target)
        && !World.Network.HasFirewall(link.Node.Place.Address.Machine, link.Target.Machine)
        && !World.Network.HasFirewall(link.Target.Machine, link.Node.Place.Address.Machine);

    public void Try() => After(now =>
    {
        if (IsClosed)
        {
            link.Turn.Routing.OnMissing(link.Connection, isRefused: false, now);
        }
        else if (link.Turn.Routing.OnFound(link.Connection, now))
        {
            var address = new Address(link.Node.Place.Address.Machine, World.NewPort());
            Socket?.Close();
            Socket = new SimulatedSocket(link.Node, link, address.OnSecondPath, link.Target.OnSecondPath).Open();
            link.Connection.OnPathChanged(now);
        }
    });

    public void ProbeUdp() => After(now => _ = IsUdpOpen && link.Turn.Routing.Route.Fire(RouteInput.UdpAnswered, now));

    public void Leave()
    {
        Socket?.Close();
        Socket = null;
    }

    private void After(Action<MonotonicNanos> finish) =>
        World.Clock.At(World.Clock.NowNanos + AttemptTime, () => link.Request(turn => turn.Post(finish)));
}
