using ActorUdp.Simulation.Network;
using ActorUdp.TestKit.Network;

namespace ActorUdp.TestKit;

public sealed partial class SimulatedNetwork
{
    /// <summary>The latest datagrams since <see cref="StartTrace"/>, the oldest first.</summary>
    public IReadOnlyList<TracedDatagram> Trace => _fabric.Trace.Copy();

    /// <summary>Datagrams sent to an address that no node has. They are lost without an error, as in a real network.</summary>
    public long Unroutable => _fabric.Unroutable;

    /// <summary>Resolves the names of nodes. It can be slow, or wrong.</summary>
    public SimulatedNameServer NameServer => _fabric.Names;

    /// <summary>Controls the link between two nodes, in both directions.</summary>
    /// <param name="one">A node's name.</param>
    /// <param name="other">Another node's name.</param>
    /// <exception cref="ArgumentException">There is no such node, or both names are the same.</exception>
    public LinkControl Between(string one, string other)
    {
        (var a, var b) = Two(one, other);
        return new LinkControl(change => _fabric.Change([(a, b), (b, a)], change));
    }

    /// <summary>Controls the link from one node to another, in this direction only.</summary>
    /// <param name="from">A node's name.</param>
    /// <param name="to">Another node's name.</param>
    /// <exception cref="ArgumentException">There is no such node, or both names are the same.</exception>
    public LinkControl OneWay(string from, string to)
    {
        (var a, var b) = Two(from, to);
        return new LinkControl(change => _fabric.Change([(a, b)], change));
    }

    /// <summary>
    /// Controls the links between all nodes, including nodes that are created later. Nodes can always reach themselves.
    /// </summary>
    public LinkControl Everywhere() => new(_fabric.ChangeAll);

    /// <summary>
    /// Disconnects a node from all others, including nodes that are created later, until <see cref="HealAll"/>.
    /// </summary>
    /// <param name="name">The node's name.</param>
    /// <exception cref="ArgumentException">There is no such node.</exception>
    public void Isolate(string name)
    {
        _fabric.Isolate(Known(name));
        Story.Add($"{name} loses its network");
    }

    /// <summary>
    /// Splits the network. Nodes of different groups can't reach each other until <see cref="HealAll"/>. Nodes without a group
    /// can reach all others.
    /// </summary>
    /// <param name="groups">At least two groups of names, for example <c>Partition(["a"], ["b", "c"])</c>.</param>
    /// <exception cref="ArgumentException">
    /// There is no such node, or it is in two groups, or there are fewer than two groups.
    /// </exception>
    public void Partition(params string[][] groups)
    {
        ArgumentNullException.ThrowIfNull(groups);
        if (groups.Length < 2)
        {
            throw new ArgumentException(
                "A partition has at least two groups: Partition([\"a\"], [\"b\", \"c\"]).", nameof(groups));
        }
        SimulatedHost[][] hosts = [.. groups.Select(g => g.Select(Known).ToArray())];
        if (hosts.SelectMany(g => g).GroupBy(h => h).FirstOrDefault(g => g.Count() > 1) is { } twice)
        {
            throw new ArgumentException(
                $"'{twice.Key.Name}' occurs more than once in the groups; each node can be in one group only.", nameof(groups));
        }
        IEnumerable<(SimulatedHost, SimulatedHost)> ways =
            from one in hosts
            from other in hosts
            where one != other
            from a in one
            from b in other
            select (a, b);
        _fabric.Change([.. ways], c => c with { IsCut = true });
        Story.Add($"a partition separates {string.Join(" from ", groups.Select(group => string.Join(", ", group)))}");
    }

    /// <summary>
    /// Puts nodes behind a new NAT, also after they restart. They reach each other directly. <see cref="HealAll"/> doesn't
    /// remove it.
    /// </summary>
    /// <param name="names">The names of the nodes. They may be created later.</param>
    /// <exception cref="ArgumentException">A name can't be used as a host name, or its node is already behind a NAT.</exception>
    public SimulatedNat CreateNat(params string[] names) => Hide(names, translates: true);

    /// <summary>
    /// Drops all UDP from and to a node, like a firewall. With <c>ActorUdpVirtualClock</c>, Akka's messages then use simulated
    /// TCP. <see cref="HealAll"/> doesn't end it.
    /// </summary>
    /// <param name="name">The node's name. The node may be created later.</param>
    /// <param name="isBlocked">False lets UDP pass again.</param>
    /// <exception cref="ArgumentException">The name can't be used as a host name.</exception>
    public void BlockUdp(string name, bool isBlocked = true)
    {
        ThrowIfBadName(name);
        _fabric.HostOf(name).BlocksUdp = isBlocked;
        Story.Add(isBlocked ? $"UDP is blocked at {name}" : $"UDP passes at {name}");
    }

    /// <summary>Drops chosen UDP datagrams between nodes, as a faulty driver or a firewall does. TCP passes.</summary>
    /// <param name="drops">
    /// Returns true for a datagram that is dropped. It gets one datagram at a time, and must not change the network. It replaces
    /// the last function. Null: all datagrams pass again.
    /// </param>
    public void DropUdp(Func<SentDatagram, bool>? drops) => _fabric.DropsUdp = drops;

    /// <summary>
    /// Lets each UDP send of a node fail with <c>ENOBUFS</c>, as when its system has no buffers left. TCP works.
    /// <see cref="HealAll"/> doesn't end it.
    /// </summary>
    /// <param name="name">The node's name. The node may be created later.</param>
    /// <param name="fails">False lets the sends work again.</param>
    /// <exception cref="ArgumentException">The name can't be used as a host name.</exception>
    public void FailUdpSends(string name, bool fails = true)
    {
        ThrowIfBadName(name);
        _fabric.HostOf(name).FailsUdpSends = fails;
        Story.Add(fails ? $"the UDP sends of {name} fail" : $"the UDP sends of {name} work");
    }

    /// <summary>
    /// Gives a node sockets that send each datagram singly, as on Windows and macOS. <c>batch-io = off</c> does the same.
    /// </summary>
    /// <param name="name">The node's name. It applies to the nodes of that name that are created later.</param>
    /// <exception cref="ArgumentException">The name can't be used as a host name.</exception>
    public void RemoveBatches(string name)
    {
        ThrowIfBadName(name);
        _fabric.HostOf(name).LacksBatches = true;
    }

    /// <summary>Resets the open connections of a node's Akka remoting, as a proxy does when it restarts. New ones work.</summary>
    /// <param name="name">The node's name.</param>
    /// <exception cref="ArgumentException">There is no such node.</exception>
    public void ResetTcp(string name)
    {
        if (Known(name).Tcp is not { } machine)
            return;
        Story.Add($"the TCP connections of {name} are reset");
        _time.Alone(() =>
        {
            lock (machine.Lock)
                machine.ResetAll();
        });
    }

    /// <summary>
    /// Ends all black holes, partitions and isolations. Other conditions, such as loss and delay, remain until
    /// <c>Everywhere().Reset()</c>.
    /// </summary>
    public void HealAll()
    {
        _fabric.HealAll();
        Story.Add("the network heals");
    }

    /// <summary>
    /// Returns counters of the datagrams from one node to another. They include the ICMP messages about closed ports.
    /// </summary>
    /// <param name="from">A node's name.</param>
    /// <param name="to">A node's name.</param>
    /// <exception cref="ArgumentException">There is no such node.</exception>
    public LinkCounters Traffic(string from, string to) => _fabric.CountersOf(Known(from), Known(to));

    /// <summary>Returns the current conditions of the link from one node to another.</summary>
    /// <param name="from">A node's name.</param>
    /// <param name="to">A node's name.</param>
    /// <exception cref="ArgumentException">There is no such node.</exception>
    public LinkConditions Conditions(string from, string to) => _fabric.ConditionsOf(Known(from), Known(to));

    /// <summary>Starts to record datagrams in <see cref="Trace"/>.</summary>
    /// <param name="capacity">The maximum number of entries. Older ones are forgotten.</param>
    /// <exception cref="ArgumentOutOfRangeException">The capacity is not positive.</exception>
    public void StartTrace(int capacity = 100_000)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(capacity, 0);
        _fabric.Trace.Start(capacity);
    }

    /// <summary>
    /// Gives one node a false proof that another one has ended: its idle connection is closed, and a firewall rejects what it
    /// sends there until <see cref="HealAll"/>.
    /// </summary>
    internal void ForgeEnd(string watcher, string watched)
    {
        Reject(watcher, watched);
        _fabric.IdleConnections.Forge(Known(watcher), Known(watched));
    }

    /// <summary>A firewall rejects what one node sends to another, until <see cref="HealAll"/>.</summary>
    internal void Reject(string from, string to) => _fabric.Reject(Known(from), Known(to));

    /// <summary>Like <see cref="CreateNat"/>, but the nodes keep their addresses.</summary>
    internal SimulatedNat CreateFirewall(params string[] names) => Hide(names, translates: false);

    /// <summary>Decides what happens when others dial a node. It doesn't have to exist yet.</summary>
    internal void Treat(string name, NewFlows dials) => _fabric.HostOf(name).NewFlows = dials;

    /// <summary>Like <see cref="Isolate"/>, but the node's system knows that its interface is down.</summary>
    internal void Unplug(string name)
    {
        Isolate(name);
        Known(name).IsUnplugged = true;
    }

    /// <summary>The dials of a node come from the address of another one, as on a machine with two addresses.</summary>
    /// <remarks>If only TCP does, that host is the node's proxy.</remarks>
    internal void Masquerade(string name, string source, bool isOnlyTcp = false) =>
        _fabric.Masquerade(_fabric.HostOf(name), _fabric.HostOf(source), isOnlyTcp);

    /// <summary>A firewall drops some segments of TCP.</summary>
    internal void DropTcp(Func<SentDatagram, bool> drops) => _fabric.DropsTcp = drops;

    private SimulatedNat Hide(string[] names, bool translates)
    {
        ArgumentNullException.ThrowIfNull(names);
        Array.ForEach(names, ThrowIfBadName);
        return new(_fabric, _fabric.Hide([.. names.Select(_fabric.HostOf)], translates));
    }

    private (SimulatedHost One, SimulatedHost Other) Two(string one, string other)
    {
        (var a, var b) = (Known(one), Known(other));
        return a != b
            ? (a, b)
            : throw new ArgumentException($"Both names are '{one}'; a link connects two different nodes.", nameof(other));
    }
}
