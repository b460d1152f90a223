using System.Net.Sockets;
using ActorUdp.Protocol;
using ActorUdp.Sockets;
using ActorUdp.TestKit.Network;
using ActorUdp.TestKit.Persistence;
using ActorUdp.TestKit.Rewritten;
using ActorUdp.TestKit.Search;
using ActorUdp.TestKit.Time;

namespace ActorUdp.TestKit;

/// <summary>
/// A simulated network for specs. It connects several actor systems in one process without sockets. Links can lose, delay and
/// damage datagrams, and nodes can crash. Time can be real or virtual. Random events depend only on the seed. Thread-safe,
/// except that only one call at a time may advance virtual time.
/// </summary>
/// <remarks>Every node has an IPv4 address (10.0.0.1 is the first) and a name that resolves to it on all nodes.</remarks>
/// <example>
/// <code>
/// await using var network = new SimulatedNetwork(seed: 1, SimulatedTime.Virtual);
/// foreach (var name in new[] { "a", "b", "c" })
///     network.CreateNode(name, "akka.actor.provider = cluster", system => { system.ActorOf&lt;Desk>("desk"); });
/// await network.Advance(TimeSpan.FromSeconds(10));
///
/// await network.Crash("b");
/// var desk = network["a"].System.ActorSelection("/user/desk");
/// var answer = await network.Until(desk.Ask&lt;string>("open?"), TimeSpan.FromMinutes(1));
/// </code>
/// </example>
public sealed partial class SimulatedNetwork : IAsyncDisposable, IDisposable
{
    /// <summary>The default UDP port of nodes: 9000.</summary>
    public const int DefaultPort = 9000;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, bool> _akkaAlone = new(StringComparer.OrdinalIgnoreCase);
    private readonly NetworkTime _time;
    private readonly Fabric _fabric;
    private readonly TimeSpan _realTimeLimit;
    private readonly MonotonicNanos _beginning;
    private bool _disposed;

    /// <summary>Creates a network without nodes.</summary>
    /// <param name="seed">Determines all random events, such as losses.</param>
    /// <param name="time">How time passes.</param>
    /// <param name="patience">
    /// The maximum real time until actors have handled their messages, and until systems have ended. Null: 30 s.
    /// </param>
    /// <exception cref="ArgumentOutOfRangeException">The real-time limit is not positive.</exception>
    public SimulatedNetwork(int seed = 1, SimulatedTime time = SimulatedTime.Real, TimeSpan? patience = null)
    {
        _realTimeLimit = patience ?? TimeSpan.FromSeconds(30);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(_realTimeLimit, TimeSpan.Zero, nameof(patience));
        Time = time;
        _time = time == SimulatedTime.Virtual ? new VirtualTime(_realTimeLimit, seed) { Warnings = Noted } : new RealTime();
        _beginning = _time.Now;
        _fabric = new Fabric(seed, () => _time.Now, _time.Arriving) { Timers = _time.Provider };
        _time.Fabric = _fabric;
        Clock = (_time as VirtualTime)?.Turns.Clock ?? _time.Provider;
        (Story, Lives) = (new(this), new(this));
        Leases = new(this);
        MemoryJournals = new(this);
        OwnAddresses = new(this);
        NodeAdded += OwnAddresses.Watch;
        if (_time is VirtualTime virtualTime)
            WatchLimits(virtualTime);
    }

    /// <summary>Determines all random events, such as losses.</summary>
    public int Seed => _fabric.Seed;

    /// <summary>How time passes.</summary>
    public SimulatedTime Time { get; }

    /// <summary>
    /// The clock of all nodes. Virtual time begins on 2000-01-01. Also pass it to code under test that accepts a
    /// <see cref="TimeProvider"/>.
    /// </summary>
    public TimeProvider Clock { get; }

    /// <summary>
    /// Whether the seed determines more, so that a search finds more mistakes. It draws which actor handles the next message.
    /// <see cref="CauseRandomFaults"/> also lets faults overlap and hit an actor between two steps, and fails single calls of
    /// the database, some after their commit. The default is false.
    /// </summary>
    /// <exception cref="InvalidOperationException">The network uses real time.</exception>
    public bool IsThorough
    {
        get => _time is VirtualTime { HasRandomOrder: true };
        init
        {
            if (value)
                Virtual(nameof(IsThorough)).DrawOrder();
        }
    }

    /// <summary>
    /// Whether all nodes run without ActorUdp, also if their set-up asks for it. They then use Akka's own provider and remoting,
    /// over simulated TCP. So a test shows what ActorUdp changes for an application. The default is false.
    /// </summary>
    /// <exception cref="InvalidOperationException">
    /// The network uses real time, or the test project doesn't set <c>ActorUdpVirtualClock</c>.
    /// </exception>
    public bool IsAkkaAlone
    {
        get;
        init
        {
            if (value)
                RequireTcp(nameof(IsAkkaAlone));
            field = value;
        }
    }

    /// <summary>
    /// Where the simulation has differed from production so far. For example, a node's code has run on a real thread, or the
    /// database has replaced a journal that loses its events.
    /// </summary>
    public IReadOnlyList<string> Warnings => Noted.All;

    /// <summary>
    /// The real servers that nodes and clients may connect to if they start later: <c>host</c>, <c>host:port</c>, or the path of
    /// a Unix socket. All other connections fail as behind a firewall. Don't change the list while a node starts.
    /// </summary>
    public IList<string> AllowedTargets { get; } = [];

    /// <summary>The store of all leases that would otherwise need a server.</summary>
    public SimulatedLeases Leases { get; }

    internal Warnings Noted { get; } = new();

    internal TimeSpan RealTimeLimit => _realTimeLimit;

    /// <summary>
    /// Where the nodes seem to run. Not where the test runs, so that a seed has the same result in a container.
    /// </summary>
    internal Configuration.Platform Platform { get; init; } = Configuration.Platform.Machine;

    /// <summary>Settings that override those of all nodes. Null: none.</summary>
    internal Config? Overrides { get; init; }

    /// <summary>Null if nobody counts the requests. Set it before the first node starts. Hosts then print no log.</summary>
    internal Outcomes.RequestLog? Requests { get; set; }

    /// <summary>Null if nobody counts the lost messages. Set it before the first node starts.</summary>
    internal Outcomes.Discards? Discards { get; set; }

    internal Story Story { get; }

    /// <summary>Whether the caller adds the story and the seed to each failure.</summary>
    internal bool IsSearched { get; init; }

    internal Lives Lives { get; }

    internal OwnAddresses OwnAddresses { get; }

    internal MemoryJournals MemoryJournals { get; }

    internal SimulatedDatabase? Database { get; private set; }

    /// <summary>
    /// Overrides <see cref="IsAkkaAlone"/> for one node, from its next start. So a test can have a mixed cluster, or switch one
    /// node after the other.
    /// </summary>
    /// <param name="name">The node's name.</param>
    /// <param name="isAkkaAlone">False: the node uses ActorUdp.</param>
    /// <exception cref="ArgumentException">The name can't be used as a host name.</exception>
    /// <inheritdoc cref="IsAkkaAlone" path="/exception"/>
    public void UseAkkaAlone(string name, bool isAkkaAlone = true)
    {
        ThrowIfBadName(name);
        RequireTcp(nameof(UseAkkaAlone));
        lock (_lock)
            _akkaAlone[name] = isAkkaAlone;
    }

    /// <summary>
    /// Gives all nodes one database for Akka.Persistence. It replaces their default journal and snapshot store, and their other
    /// plugins that need a database. Serializers and event adapters stay.
    /// </summary>
    /// <exception cref="InvalidOperationException">The network uses real time, or has nodes or a database already.</exception>
    public SimulatedDatabase CreateDatabase()
    {
        _ = Virtual(nameof(CreateDatabase));
        lock (_lock)
        {
            return Database is null && _nodes.Count == 0
                ? Database = new(this)
                : throw new InvalidOperationException("Call CreateDatabase once, before you create the first node.");
        }
    }

    /// <summary>
    /// Advances virtual time, and causes faults that the seed determines. After each fault, it heals the network, restarts the
    /// hosts that have ended, and waits until all are members of their cluster. <see cref="FaultSearch"/> tries many seeds.
    /// </summary>
    /// <param name="nodes">
    /// The nodes that faults may hit: hosts, programs, or nodes with a start function. Null: all that run.
    /// </param>
    /// <param name="kinds">The faults to choose from.</param>
    /// <param name="count">The number of faults.</param>
    /// <exception cref="ArgumentException">
    /// A node isn't such a running node, no fault is possible, or the count is negative.
    /// </exception>
    /// <exception cref="InvalidOperationException">The network uses real time.</exception>
    /// <exception cref="TimeoutException">The cluster doesn't recover within 10 virtual minutes (from the task).</exception>
    public Task CauseRandomFaults(IEnumerable<string>? nodes = null, FaultKinds kinds = FaultKinds.All, int count = 3)
    {
        _ = Virtual(nameof(CauseRandomFaults));
        ArgumentOutOfRangeException.ThrowIfNegative(count);
        return new RandomFaults(this, nodes, kinds).Run(count);
    }

    /// <summary>
    /// Occupies a UDP port on a node's machine, like another process. A node that starts there gets a
    /// <see cref="BindException"/>. Datagrams to the port get no answer.
    /// </summary>
    /// <param name="name">The node's name. The node doesn't have to exist yet.</param>
    /// <param name="port">1 to 65535.</param>
    /// <returns>Dispose it to free the port.</returns>
    /// <exception cref="InvalidOperationException">The port is taken.</exception>
    public IDisposable OccupyPort(string name, int port)
    {
        ThrowIfBadName(name);
        ArgumentOutOfRangeException.ThrowIfLessThan(port, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(port, System.Net.IPEndPoint.MaxPort);
        var host = _fabric.HostOf(name);
        try
        {
            return new HostNetwork(_fabric, host)
                .Bind(new System.Net.IPEndPoint(host.Address, port), new SocketBuffers(0, 0, null), 0);
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            throw new InvalidOperationException($"Port {port} of {name} is taken already.", e);
        }
    }

    /// <summary>Whether a node that starts now runs without ActorUdp.</summary>
    internal bool StartsAkkaAlone(string name)
    {
        lock (_lock)
            return _akkaAlone.GetValueOrDefault(name, IsAkkaAlone);
    }

    internal static bool CanBeName(string name) => PeerAddress.TryParse($"{name}:1", out _)
        && !System.Net.IPAddress.TryParse(name, out _)
        && !name.Equals("localhost", StringComparison.OrdinalIgnoreCase);

    private void RequireTcp(string caller)
    {
        _ = Virtual(caller);
        if (!Rewriting.IsOn)
            throw new InvalidOperationException($"Akka's own remoting reads the real clock. {Rewriting.Advice}");
    }

    private static void ThrowIfBadName(string name)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(name);
        if (!CanBeName(name))
        {
            throw new ArgumentException(
                $"'{name}' can't be a node's name: it must be usable as a host name in udp://name:port, "
                    + "and be neither an address nor localhost.",
                nameof(name));
        }
    }

    private SimulatedHost Known(string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        if (_fabric.FindHost(name) is { } host)
            return host;
        var names = string.Join(", ", _fabric.Hosts.Select(known => known.Name));
        var others = names is "" ? "there is none yet" : $"there are: {names}";
        throw new ArgumentException($"There is no node '{name}'. Create or attach it first; {others}.", nameof(name));
    }

    private void ThrowIfDisposed() => ObjectDisposedException.ThrowIf(_disposed, this);
}
