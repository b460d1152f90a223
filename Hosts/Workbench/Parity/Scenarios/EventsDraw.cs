namespace ActorUdp.Workbench.Parity.Scenarios;

/// <summary>
/// Draws a scenario about Akka's remoting events: a server and two clients, which may only send. After each episode, all nodes
/// read their tables of peers.
/// </summary>
internal sealed class EventsDraw
{
    private const string Server = "A";

    // Long enough for an idle connection to notice a killed process, or to change its path.
    private const string Noticing = "8";

    // These only shorten the run. A pause stays below the first time, and a long quiet time exceeds the second one.
    private const string Times = "actor-udp { give-up-timeout = 15 s, idle-timeout = 18 s }";
    private const string PauseSeconds = "8";
    private const string LongQuiet = "21";

    private static readonly string[] _clients = ["B", "C"];
    private static readonly string[] _nodes = [Server, .. _clients];
    private static readonly string[] _hosts = ["127.0.0.1", "localhost"];

    private readonly ScenarioRandom _random;
    private readonly List<Step> _steps = [];
    private readonly HashSet<string> _running = [];
    private readonly HashSet<string> _connected = [];

    // The clients whose connection has ended in this episode.
    private readonly HashSet<string> _parted = [];

    // The nodes that have started in this episode, and so have no earlier peers.
    private readonly HashSet<string> _new = [];
    private string? _filtered;

    private EventsDraw(int seed) => _random = new((ulong)seed);

    public static Scenario Draw(int seed)
    {
        var draw = new EventsDraw(seed);
        NodePlan[] plans = [.. _nodes.Select(draw.DrawNode)];
        Array.ForEach(_nodes, node => draw.Start(node, Act.Start));
        Array.ForEach(_clients, draw.Contact);
        draw.ReadTables();
        for (var episodes = draw._random.Between(2, 3); episodes > 0; episodes--)
        {
            draw.DrawEpisode();
            draw.ReadTables();
        }
        var filtersUdp = draw._steps.Exists(step => step.Act == Act.Filter);
        return new(seed, IsCluster: false, plans, draw._steps) { FiltersUdp = filtersUdp };
    }

    private NodePlan DrawNode(string name)
    {
        List<string> settings = [$"akka.remote.dot-netty.tcp.hostname = \"{_random.Pick(_hosts)}\"", Times];
        if (_random.OneIn(4))
            settings.Add($"actor-udp.node-name = host-{name}");
        return new(name, name, settings);
    }

    private void DrawEpisode()
    {
        var node = _random.Pick(_nodes);
        switch (_random.Below(8))
        {
            case 0:
                _steps.Add(new(Server, Act.Idle, Detail: LongQuiet));
                break;
            case 1 when _running.Contains(node):
                _steps.Add(new(node, Act.Pause, Detail: PauseSeconds));
                break;
            case 2 when _running.Contains(node):
                _steps.Add(new(node, Act.Knock));
                break;
            case 3 or 4 when _running.Contains(node):
                ChangePath(node);
                break;
            default:
                Replace(node);
                break;
        }
    }

    private void ChangePath(string node)
    {
        _steps.Add(new(_filtered ?? node, Act.Filter, Detail: _filtered is null ? "on" : "off"));
        _filtered = _filtered is null ? node : null;
        _steps.Add(new(Server, Act.Idle, Detail: Noticing));
    }

    /// <summary>
    /// A process ends, and mostly another one follows. A client may follow before the server has noticed anything.
    /// </summary>
    private void Replace(string node)
    {
        if (_running.Contains(node))
        {
            var end = _random.OneIn(3) ? Act.End : Act.Kill;
            Stop(node, end);
            var staysAway = node != Server && _random.OneIn(2);
            if (node == Server || (end == Act.Kill && staysAway))
                _steps.Add(new(Server, Act.Idle, Detail: Noticing));
            if (staysAway)
                return;
        }
        Start(node, Act.Restart);
        foreach (var client in _clients.Where(_running.Contains).Except(_connected))
            Contact(client);
    }

    private void Stop(string node, Act end)
    {
        _steps.Add(new(node, end));
        _running.Remove(node);
        _parted.UnionWith(_connected.Where(client => node == Server || client == node));
        _connected.ExceptWith(_parted);
        if (_filtered == node)
            _filtered = null;
    }

    private void Start(string node, Act start)
    {
        _steps.Add(new(node, start));
        _running.Add(node);
        _new.Add(node);
    }

    private void Contact(string client)
    {
        _steps.Add(_random.OneIn(3) ? new(client, Act.Ask, Server, "text") : new(client, Act.Notify, Server));
        _connected.Add(client);
    }

    private void ReadTables()
    {
        _steps.Add(new(Server, Act.Idle, Detail: "1"));
        foreach (var node in _nodes.Where(_running.Contains))
        {
            var lost = _new.Contains(node) ? [] : PeersOf(node, _parted);
            _steps.Add(new(node, Act.Peers, Detail: Nodes.PeerTable.Describe(PeersOf(node, _connected), lost)));
        }
        _parted.Clear();
        _new.Clear();
    }

    private static string[] PeersOf(string node, HashSet<string> clients)
    {
        if (node == Server)
            return [.. clients];
        return clients.Contains(node) ? [Server] : [];
    }
}
