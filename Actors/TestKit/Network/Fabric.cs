using System.Net;
using System.Net.Sockets;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Simulation.Network;

namespace ActorUdp.TestKit.Network;

/// <summary>
/// The hosts of a simulated network, and the links between them. The owner provides the clock, and calls
/// <see cref="DeliverNext"/> when datagrams are due. Thread-safe, except that only one thread at a time may call
/// <see cref="DeliverNext"/>.
/// </summary>
/// <param name="seed">Determines all random events.</param>
/// <param name="clock">Returns the current time.</param>
/// <param name="arriving">
/// Called after each datagram that is sent, with the next arrival time on its link. The lock is held.
/// </param>
internal sealed class Fabric(int seed, Func<MonotonicNanos> clock, Action<MonotonicNanos> arriving)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, SimulatedHost> _byName = new(StringComparer.OrdinalIgnoreCase);
    private readonly Dictionary<IPAddress, SimulatedHost> _byAddress = [];
    private readonly Dictionary<IPAddress, FlowTable> _nats = [];
    private readonly Dictionary<(SimulatedHost From, SimulatedHost To), DirectedLink> _links = [];

    // The links with datagrams in transit, by their next arrival. An entry with another time is stale.
    private readonly PriorityQueue<DirectedLink, (long Arrival, (int, int) Rank)> _busy = new();
    private readonly List<SimulatedSocket> _touched = [];
    private readonly List<(byte[] Datagram, Flight Flight)> _arrived = [];
    private LinkConditions _conditionsOfNewLinks = LinkConditions.Perfect;
    private long _unroutable;

    public DatagramTrace Trace { get; } = new(clock());

    public int Seed => seed;

    /// <summary>Whether any process has used TCP.</summary>
    public bool CarriesTcp { get; set; }

    public Func<SentDatagram, bool>? DropsUdp { get; set; }

    public Func<SentDatagram, bool>? DropsTcp { get; set; }

    public required TimeProvider Timers { get; init; }

    public SimulatedNameServer Names => LazyInitializer.EnsureInitialized(ref field, () => new(this));

    public SimulatedIdleConnections IdleConnections => LazyInitializer.EnsureInitialized(ref field, () => new(this));

    /// <summary>Datagrams sent to an address that no node has.</summary>
    public long Unroutable => Interlocked.Read(ref _unroutable);

    /// <summary>When the next datagram arrives at any host. Null if none is in transit.</summary>
    public MonotonicNanos? NextArrival
    {
        get
        {
            lock (_lock)
                return Earliest()?.Link.NextArrival;
        }
    }

    public IReadOnlyList<SimulatedHost> Hosts
    {
        get
        {
            lock (_lock)
                return [.. _byName.Values.OrderBy(h => h.Index)];
        }
    }

    public SimulatedHost? FindHost(string name)
    {
        lock (_lock)
            return _byName.GetValueOrDefault(name);
    }

    /// <summary>Puts hosts behind a new NAT, or behind a stateful firewall.</summary>
    public FlowTable Hide(SimulatedHost[] names, bool translates)
    {
        lock (_lock)
        {
            if (Array.Find(names, host => host.Flows is not null) is { } hidden)
            {
                throw new ArgumentException(
                    $"'{hidden.Name}' is already behind a NAT; a node can only be behind one.", nameof(names));
            }
            var number = _nats.Count + 1;
            var address = new IPAddress([100, 64, (byte)(number >> 8), (byte)number]);
            var flows = _nats[address] = new FlowTable(translates ? address : null);
            Array.ForEach(names, host => host.Flows = flows);
            return flows;
        }
    }

    public void Masquerade(SimulatedHost host, SimulatedHost source, bool isOnlyTcp)
    {
        lock (_lock)
            host.Masquerade = (_nats[source.Address] = new FlowTable(source.Address), isOnlyTcp);
    }

    public void Change(FlowTable flows, Action<FlowTable> change)
    {
        lock (_lock)
            change(flows);
    }

    /// <summary>Returns the host with a name, and creates it if necessary. The first host has the address 10.0.0.1.</summary>
    public SimulatedHost HostOf(string name)
    {
        lock (_lock)
        {
            if (_byName.TryGetValue(name, out var known))
                return known;
            var number = _byName.Count + 1;
            var host = new SimulatedHost(
                _byName.Count, name, new IPAddress([10, (byte)(number >> 16), (byte)(number >> 8), (byte)number]));
            _byName.Add(name, host);
            _byAddress.Add(host.Address, host);
            return host;
        }
    }

    /// <exception cref="SocketException">The port is taken, or there is no free one.</exception>
    public IPEndPoint Take(SimulatedHost host, int port, SimulatedSocket socket)
    {
        lock (_lock)
            return host.Take(port, socket);
    }

    public void Release(SimulatedSocket socket)
    {
        lock (_lock)
            socket.Host.Release(socket);
    }

    public void Send(SimulatedSocket sender, IPEndPoint to, ReadOnlySpan<byte> datagram, int position, int batchLength)
    {
        lock (_lock)
        {
            if (IPAddress.IsLoopback(to.Address))
                to = new IPEndPoint(sender.Host.Address, to.Port);
            var from = sender.LocalEndPoint;
            if (_nats.Count > 0 && !TryTranslate(sender, ref from, ref to))
            {
                Trace.Add(clock(), sender.Name, to.ToString(), datagram, DatagramFate.CutOff);
                return;
            }
            if (!_byAddress.TryGetValue(to.Address, out var host))
            {
                Interlocked.Increment(ref _unroutable);
                Trace.Add(clock(), sender.Name, to.ToString(), datagram, DatagramFate.Unroutable);
                return;
            }
            var sent = new SentDatagram(sender.Host.Name, from.Port, host.Name, to.Port, datagram.Length, position, batchLength);
            if (sender.IsTcp ? DropsTcp?.Invoke(sent) == true : IsUdpDropped(sender.Host, host, sent))
            {
                Trace.Add(clock(), sender.Name, NameOf(to), datagram, DatagramFate.CutOff);
            }
            else if (!LinkOf(sender.Host, host).Rejects)
            {
                Carry(
                    LinkOf(sender.Host, host),
                    datagram,
                    new Flight(sender, to, IsRefusal: false) { From = from == sender.LocalEndPoint ? null : from });
            }
            else if (sender.Remote is not null)
            {
                Carry(LinkOf(sender.Host, sender.Host), [], new Flight(sender, sender.LocalEndPoint, IsRefusal: true));
            }
        }
    }

    /// <summary>Delivers the datagrams that have arrived on the link with the earliest arrival.</summary>
    /// <returns>False if nothing has arrived.</returns>
    public bool DeliverNext()
    {
        lock (_lock)
        {
            var now = clock();
            if (Earliest() is not { } link || link.Link.NextArrival > now)
                return false;
            while (link.Link.TryReceive(now, out var datagram, out var flight))
                _arrived.Add((datagram, flight));
            OnNextArrivalChanged(link);
        }
        foreach ((var datagram, var flight) in _arrived)
            Deliver(datagram, flight);
        _arrived.Clear();
        foreach (var socket in _touched)
            socket.EndBatch();
        _touched.Clear();
        return true;
    }

    /// <summary>Changes the conditions of links.</summary>
    public void Change(IEnumerable<(SimulatedHost From, SimulatedHost To)> ways, Func<LinkConditions, LinkConditions> change)
    {
        lock (_lock)
        {
            foreach ((var from, var to) in ways)
            {
                var link = LinkOf(from, to).Link;
                link.Conditions = change(link.Conditions);
            }
        }
    }

    /// <summary>Changes the conditions of all links between different hosts, including links that are created later.</summary>
    public void ChangeAll(Func<LinkConditions, LinkConditions> change)
    {
        lock (_lock)
        {
            _conditionsOfNewLinks = change(_conditionsOfNewLinks);
            foreach (var link in _links.Values.Where(l => l.From != l.To))
                link.Link.Conditions = change(link.Link.Conditions);
        }
    }

    /// <summary>Disconnects a host from all others, including hosts that are created later.</summary>
    public void Isolate(SimulatedHost host)
    {
        lock (_lock)
        {
            host.IsIsolated = true;
            foreach (var other in _byName.Values.Where(h => h != host))
            {
                LinkOf(host, other).Cut(true);
                LinkOf(other, host).Cut(true);
            }
        }
    }

    /// <summary>Whether a firewall answers everything from one host to another as if nobody listened.</summary>
    public bool Rejects(SimulatedHost from, SimulatedHost to)
    {
        lock (_lock)
            return LinkOf(from, to).Rejects;
    }

    public void Reject(SimulatedHost from, SimulatedHost to)
    {
        lock (_lock)
            LinkOf(from, to).Rejects = true;
    }

    /// <summary>Ends all cuts and isolations.</summary>
    public void HealAll()
    {
        lock (_lock)
        {
            foreach (var host in _byName.Values)
                host.Heal();
            foreach (var link in _links.Values)
                link.Rejects = false;
            ChangeAll(c => c with { IsCut = false });
        }
    }

    public LinkConditions ConditionsOf(SimulatedHost from, SimulatedHost to)
    {
        lock (_lock)
            return LinkOf(from, to).Link.Conditions;
    }

    public LinkCounters CountersOf(SimulatedHost from, SimulatedHost to)
    {
        lock (_lock)
            return LinkOf(from, to).Link.Counters;
    }

    private bool IsUdpDropped(SimulatedHost from, SimulatedHost to, in SentDatagram datagram)
    {
        if (from == to)
            return false;
        return from.BlocksUdp || to.BlocksUdp || DropsUdp?.Invoke(datagram) == true;
    }

    /// <summary>Passes a datagram through the NATs of its sender and its receiver. Returns false if one drops it.</summary>
    private bool TryTranslate(SimulatedSocket socket, ref IPEndPoint from, ref IPEndPoint to)
    {
        var sender = socket.Host;
        if (socket.Remote is not null && sender.Masquerade is var (masquerade, isOnlyTcp) && (socket.IsTcp || !isOnlyTcp))
            from = masquerade.Leave(from, to) ?? from;
        if (_byAddress.ContainsKey(to.Address))
            to = _nats.GetValueOrDefault(to.Address)?.Enter(from, to) ?? to;
        var target = _byAddress.TryGetValue(to.Address, out var host) ? host.Flows : _nats.GetValueOrDefault(to.Address);
        if (host is not null && target == sender.Flows)
            return true;
        if ((sender.Flows is { } own ? own.Leave(from, to) : from) is not { } source
            || (target is null ? to : target.Enter(source, to)) is not { } destination)
        {
            return false;
        }
        (from, to) = (source, destination);
        return true;
    }

    private DirectedLink? Earliest()
    {
        for (; _busy.TryPeek(out var link, out var entry); _busy.Dequeue())
        {
            if (link.Link.NextArrival?.Value == entry.Arrival)
                return link;
        }
        return null;
    }

    private void OnNextArrivalChanged(DirectedLink link)
    {
        if (link.Link.NextArrival is { } arrival)
            _busy.Enqueue(link, (arrival.Value, link.Rank));
    }

    private DirectedLink LinkOf(SimulatedHost from, SimulatedHost to)
    {
        if (!_links.TryGetValue((from, to), out var link))
        {
            link = new DirectedLink(from, to, seed);
            if (from != to)
            {
                link.Link.Conditions =
                    _conditionsOfNewLinks with { IsCut = _conditionsOfNewLinks.IsCut || from.IsIsolated || to.IsIsolated };
            }
            _links.Add((from, to), link);
        }
        return link;
    }

    // The lock is held.
    private void Carry(DirectedLink way, ReadOnlySpan<byte> datagram, in Flight flight)
    {
        var now = clock();
        var link = way.Link;
        var (before, next) = (link.Counters, link.NextArrival);
        link.Send(datagram, flight, now);
        if (link.NextArrival != next)
            OnNextArrivalChanged(way);
        var after = link.Counters;
        if (!flight.IsRefusal)
        {
            var fate = after.CutOff > before.CutOff ? DatagramFate.CutOff
                : after.TooLarge > before.TooLarge ? DatagramFate.TooLarge
                : after.Lost > before.Lost ? DatagramFate.Lost
                : after.Overflowed > before.Overflowed ? DatagramFate.Overflowed
                : DatagramFate.Sent;
            Trace.Add(now, flight.Sender.Name, NameOf(flight.To), datagram, fate);
        }
        if (link.NextArrival is { } arrival)
            arriving(arrival);
    }

    private void Deliver(byte[] datagram, in Flight flight)
    {
        if (flight.IsRefusal)
        {
            flight.Sender.Refuse();
            return;
        }
        SimulatedSocket? socket;
        lock (_lock)
        {
            var host = _byAddress[flight.To.Address];
            socket = host.Find(flight.Sender.IsTcp, flight.To.Port, flight.From ?? flight.Sender.LocalEndPoint);
            var isDial = !flight.Sender.IsTcp && socket?.Remote is null && host != flight.Sender.Host;
            if (isDial && host.NewFlows == NewFlows.Drop)
            {
                Trace.Add(clock(), flight.Sender.Name, NameOf(flight.To), datagram, DatagramFate.CutOff);
                return;
            }
            if (isDial && host.NewFlows == NewFlows.Refuse)
                socket = null;
            Trace.Add(
                clock(), flight.Sender.Name, NameOf(flight.To), datagram,
                socket is null ? DatagramFate.Refused : DatagramFate.Delivered);
            if (socket is null && flight.Sender.Remote is not null)
            {
                // The refusal travels back over the link, like ICMP. Only connected sockets report it.
                Carry(LinkOf(host, flight.Sender.Host), [], flight with { To = flight.Sender.LocalEndPoint, IsRefusal = true });
            }
        }
        if (socket is null)
            return;
        socket.Receive(datagram, flight.From?.Serialize() ?? flight.Sender.Address);
        if (!_touched.Contains(socket))
            _touched.Add(socket);
    }

    private string NameOf(IPEndPoint endPoint) => $"{_byAddress[endPoint.Address].Name}:{endPoint.Port}";
}

/// <summary>The latest datagrams, up to a maximum number. Records nothing before <see cref="Start"/>. Thread-safe.</summary>
internal sealed class DatagramTrace(MonotonicNanos start)
{
    private readonly Lock _lock = new();
    private readonly Queue<TracedDatagram> _entries = new();
    private int _capacity;

    public void Start(int capacity)
    {
        lock (_lock)
        {
            _capacity = capacity;
            while (_entries.Count > capacity)
                _entries.Dequeue();
        }
    }

    public IReadOnlyList<TracedDatagram> Copy()
    {
        lock (_lock)
            return [.. _entries];
    }

    public void Add(MonotonicNanos now, string from, string to, ReadOnlySpan<byte> datagram, DatagramFate fate)
    {
        if (Volatile.Read(ref _capacity) == 0)
            return;
        var kind = PacketHeader.Read(datagram, out var header) == Verdict.Ok ? header.Type.ToString() : "?";
        var entry = new TracedDatagram(now - start, from, to, kind, datagram.Length, fate);
        lock (_lock)
        {
            if (_entries.Count == _capacity)
                _entries.Dequeue();
            _entries.Enqueue(entry);
        }
    }
}

/// <summary>The link from one host to another, in this direction only. Guarded by the fabric's lock.</summary>
internal sealed class DirectedLink(SimulatedHost from, SimulatedHost to, int seed)
{
    public SimulatedHost From => from;

    public SimulatedHost To => to;

    public Link<Flight> Link { get; } = new(Chance.Of(seed, $"{from.Name}>{to.Name}"));

    public bool Rejects { get; set; }

    public void Cut(bool isCut) => Link.Conditions = Link.Conditions with { IsCut = isCut };

    /// <summary>Orders datagrams that arrive on several links at the same time. The order is the same in every run.</summary>
    public (int From, int To) Rank => (from.Index, to.Index);
}
