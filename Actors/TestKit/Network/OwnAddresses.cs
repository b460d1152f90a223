using ActorUdp.TestKit.Rewritten;

namespace ActorUdp.TestKit.Network;

/// <summary>The addresses that applications have configured, and that the network has replaced. Thread-safe.</summary>
internal sealed class OwnAddresses(SimulatedNetwork network)
{
    private const int AkkasPort = 2552;
    private const string Udp = "akka.remote.actor-udp";

    private static readonly string[] _sections = ["akka.remote.dot-netty.tcp", "akka.remote.helios.tcp", Udp];

    private readonly Lock _lock = new();
    private readonly Dictionary<string, (string[] Hosts, int[] Ports)> _ofNodes = new(StringComparer.OrdinalIgnoreCase);
    private readonly HashSet<(string Host, int Port)> _reported = [];

    /// <param name="node">The node's name.</param>
    /// <param name="config">The application's configuration. Only the first one of a node counts.</param>
    public void Add(string node, Config config)
    {
        // A node without a start function keeps ActorUdp's public name.
        string[] hosts = [.. ValuesOf("hostname", _sections), .. ValuesOf("public-hostname", _sections.Except([Udp]))];
        int[] ports = [.. ValuesOf("port", _sections).Concat(ValuesOf("public-port", _sections)).SelectMany(ParsePort)];
        lock (_lock)
            _ofNodes.TryAdd(node, (hosts, ports is [] ? [AkkasPort] : ports));

        IEnumerable<string> ValuesOf(string key, IEnumerable<string> sections) =>
            sections.Select(section => config.GetString($"{section}.{key}")).Where(value => !string.IsNullOrEmpty(value));

        static int[] ParsePort(string text) => int.TryParse(text, out var port) && port > 0 ? [port] : [];
    }

    /// <summary>Returns the simulated address of the node that has an address in production. Any other address stays.</summary>
    /// <param name="address">The address.</param>
    /// <param name="caller">The node that uses it.</param>
    public Address Translate(Address address, string? caller)
    {
        var owners = OwnersOf(address.Host, address.Port);
        var owner = owners is [var only] ? only : Array.Find(owners, name => name == caller);
        return owner is null ? address : address.WithHost(owner).WithPort(SimulatedNetwork.DefaultPort);
    }

    /// <summary>Refuses the replaced addresses to which a node sends in vain.</summary>
    public void Watch(SimulatedNode node) => EventTap.Watch<AllDeadLetters>(
        node.System,
        letter => Check(node, letter.Recipient.Path.Address.Host, letter.Recipient.Path.Address.Port),
        nameof(OwnAddresses));

    /// <summary>Call when a wait has failed. Its messages may still wait for a connection, and be no dead letters yet.</summary>
    public void CheckPeers()
    {
        foreach (var node in network.Nodes.Where(node => node.IsAlive && node.System.HasExtension<UdpTransport>()))
        {
            foreach (var link in node.Udp.Core.Outbound)
                Check(node, link.Peer.Host, link.Peer.Port);
        }
    }

    private void Check(SimulatedNode node, string? host, int? port)
    {
        if (OwnersOf(host, port) is not [var owner, ..] owners)
            return;
        lock (_lock)
        {
            if (!_reported.Add((host!, port!.Value)))
                return;
        }
        var whose = owners.Length > 1 ? $"the nodes {string.Join(", ", owners)} have" : $"{owner} has";
        var advice = Rewriting.IsOn ? "" : $" With the virtual clock, selections also accept the old address. {Rewriting.Advice}";
        var problem = $"A message was sent to {host}:{port}, which {whose} in production. "
            + $"Use {owner}:{SimulatedNetwork.DefaultPort}, because the network replaces all addresses.{advice}";
        var cause = new NotSupportedException(problem) { Source = GetType().Assembly.GetName().Name };
        node.System.EventStream.Publish(new Error(cause, node.Name, typeof(SimulatedNode), "A node isn't found."));
    }

    private string[] OwnersOf(string? host, int? portOrNone)
    {
        if (host is null || portOrNone is not { } port)
            return [];
        lock (_lock)
        {
            string[] withPort = [.. _ofNodes.Where(node => node.Value.Ports.Contains(port)).Select(node => node.Key)];
            var isSimulatedPort = port == SimulatedNetwork.DefaultPort;
            if (_ofNodes.ContainsKey(host))
                return !isSimulatedPort && withPort.Contains(host, StringComparer.OrdinalIgnoreCase) ? [host] : [];
            var withBoth = Array.FindAll(withPort, name => _ofNodes[name].Hosts.Contains(host, StringComparer.OrdinalIgnoreCase));

            // The host may be a node of the same program that starts later.
            var mayStartLater = !isSimulatedPort && withPort is not [] && SimulatedNetwork.CanBeName(host);
            return withBoth is [] && mayStartLater ? [host] : withBoth;
        }
    }
}
