using ActorUdp.Simulation.Network;
using ActorUdp.Simulation.Nodes;

namespace ActorUdp.Simulation.Worlds;

/// <summary>Source and target of a datagram, or of an ICMP "port unreachable" message.</summary>
internal readonly record struct DatagramRoute(Address Source, Address Target, bool IsPortUnreachable);

/// <summary>The network between all machines: one link for each pair and direction, and the open sockets.</summary>
internal sealed class Fabric
{
    private readonly World _world;
    private readonly VirtualLink<DatagramRoute>[,] _links;
    private readonly LinkConditions[,] _conditions;
    private readonly int[,] _cuts;
    private readonly int[,] _mtuLimits;
    private readonly int[,] _pathMtu;
    private readonly int[,] _firewalls;
    private readonly Dictionary<Address, SimulatedSocket> _sockets = [];
    private readonly HashSet<(Address Hidden, int From)> _hidden = [];
    private readonly bool _reportsClosedPorts;

    public Fabric(World world, int machines, bool reportsClosedPorts, Random random)
    {
        _world = world;
        _reportsClosedPorts = reportsClosedPorts;
        _links = new VirtualLink<DatagramRoute>[machines, machines];
        _conditions = new LinkConditions[machines, machines];
        _cuts = new int[machines, machines];
        _mtuLimits = new int[machines, machines];
        _pathMtu = new int[machines, machines];
        _firewalls = new int[machines, machines];
        for (var from = 0; from < machines; from++)
        {
            for (var to = 0; to < machines; to++)
            {
                _links[from, to] = new VirtualLink<DatagramRoute>(world.Clock, new Random(random.Next()), Arrive);
                _conditions[from, to] = LinkConditions.Perfect;
                _mtuLimits[from, to] = _pathMtu[from, to] = int.MaxValue;
            }
        }
        Recorder = new Recorder(new Random(random.Next()));
    }

    public int Machines => _links.GetLength(0);

    /// <summary>Earlier datagrams for the Replay fault.</summary>
    public Recorder Recorder { get; }

    public IEnumerable<VirtualLink<DatagramRoute>> Links => _links.Cast<VirtualLink<DatagramRoute>>();

    public VirtualLink<DatagramRoute> LinkBetween(int from, int to) => _links[from, to];

    public void Open(SimulatedSocket socket)
    {
        if (!_sockets.TryAdd(socket.Address, socket))
            throw new InvalidOperationException($"Two sockets are bound to {socket.Address}.");
    }

    public void Close(SimulatedSocket socket) => _sockets.Remove(socket.Address);

    public bool IsOpen(Address address) => _sockets.ContainsKey(address);

    /// <summary>Sends a datagram. The link may lose, delay or change it.</summary>
    public void Send(Address source, Address target, ReadOnlySpan<byte> datagram)
    {
        _world.Counters.DatagramsSent++;
        Recorder.Record(source, target, datagram);
        Pass(new DatagramRoute(source, target, false), datagram);
    }

    /// <summary>Sends a datagram that no node sent now: a recorded or a forged one.</summary>
    public void Replay(Address source, Address target, ReadOnlySpan<byte> datagram) =>
        Pass(new DatagramRoute(source, target, false), datagram);

    public LinkConditions ConditionsOf(int from, int to) => _conditions[from, to];

    public void SetConditions(int from, int to, LinkConditions conditions)
    {
        _conditions[from, to] = conditions;
        Apply(from, to);
    }

    public void Cut(int from, int to, bool isCut)
    {
        _cuts[from, to] += isCut ? 1 : -1;
        Apply(from, to);
    }

    /// <summary>Closes or opens a firewall that lets only the second path pass.</summary>
    public void SetFirewall(int from, int to, bool isClosed) => _firewalls[from, to] += isClosed ? 1 : -1;

    /// <summary>Whether a firewall drops datagrams over UDP.</summary>
    public bool HasFirewall(int from, int to) => _firewalls[from, to] > 0;

    /// <summary>Starts or stops dropping what one machine sends to a port, as a NAT does. Its other flows pass.</summary>
    public void SetHidden(Address listener, int from, bool isHidden) =>
        _ = isHidden ? _hidden.Add((listener, from)) : _hidden.Remove((listener, from));

    /// <summary>Sets the limit of an MtuDrop fault. <see cref="Heal"/> removes it.</summary>
    public void SetMtu(int from, int to, int mtu)
    {
        _mtuLimits[from, to] = mtu;
        Apply(from, to);
    }

    /// <summary>Sets the MTU of the path. It is a property of the path, so <see cref="Heal"/> keeps it.</summary>
    public void SetPathMtu(int from, int to, int mtu)
    {
        _pathMtu[from, to] = mtu;
        Apply(from, to);
    }

    public int MtuOf(int from, int to) => _links[from, to].Conditions.Mtu;

    /// <summary>Ends all faults of the network. Datagrams in transit still arrive.</summary>
    /// <param name="drawConditions">Returns the new conditions of one link.</param>
    public void Heal(Func<LinkConditions> drawConditions)
    {
        for (var from = 0; from < Machines; from++)
        {
            for (var to = 0; to < Machines; to++)
            {
                _cuts[from, to] = _firewalls[from, to] = 0;
                _mtuLimits[from, to] = int.MaxValue;
                SetConditions(from, to, drawConditions());
            }
        }
    }

    /// <summary>Starts or stops dropping everything that a socket sends to a target.</summary>
    public void SetBlocked(SimulatedSocket socket, Address target, bool isBlocked)
    {
        var link = _links[socket.Address.Machine, target.Machine];
        link.Drops = isBlocked ? (_, route) => route.Source == socket.Address && route.Target == target : null;
    }

    private void Apply(int from, int to) => _links[from, to].Conditions = _conditions[from, to] with
    {
        IsCut = _cuts[from, to] > 0,
        Mtu = Math.Min(_mtuLimits[from, to], _pathMtu[from, to]),
    };

    private void Pass(in DatagramRoute route, ReadOnlySpan<byte> datagram)
    {
        if (HasFirewall(route.Source.Machine, route.Target.Machine) && !route.Source.IsOnSecondPath)
            return;
        if (_hidden.Count > 0 && _hidden.Contains((route.Target, route.Source.Machine)))
            return;
        var link = _links[route.Source.Machine, route.Target.Machine];
        if (_world.Trace is not { } trace)
        {
            link.Send(datagram, route);
            return;
        }
        var before = link.Counters;
        link.Send(datagram, route);
        trace.Sent(route, datagram, before, link.Counters);
    }

    private void Arrive(byte[] datagram, DatagramRoute route)
    {
        if (_sockets.TryGetValue(route.Target, out var socket))
        {
            if (route.IsPortUnreachable)
                socket.OnRefused(route.Source);
            else
                socket.OnDatagram(datagram, route.Source);
        }
        else if (_reportsClosedPorts && !route.IsPortUnreachable)
        {
            Pass(new DatagramRoute(route.Target, route.Source, true), [0]);
        }
    }
}
