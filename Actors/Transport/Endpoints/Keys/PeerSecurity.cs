using ActorUdp.Security;

namespace ActorUdp.Endpoints;

/// <summary>
/// Knows how the connections with each peer are protected. With TLS, it logs changes, runs the <see cref="KeyWatch"/>, and
/// tells the <see cref="KeyRotation"/> who uses which key. Thread-safe.
/// </summary>
internal sealed class PeerSecurity(NodeServices services, OutboundLinks outbound, InboundLinks inbound) : IDisposable
{
    // With more peers, only the summary is logged.
    private const int MaximumLogged = 200;

    private static readonly TimeSpan _interval = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly KeyWatch _watch = new(services, outbound, inbound);
    private Dictionary<PeerAddress, string> _logged = [];
    private (string Protection, bool IsPartial) _summary = ("", false);
    private ITimer? _timer;

    public static string Describe(IEnumerable<string> issuers) => string.Join(
        " and ",
        issuers.Distinct().Order(StringComparer.Ordinal).Select(name => name == Issuer.None ? "no TLS" : $"TLS ({name})"));

    public void Start()
    {
        if (services.Tls is not { } tls)
            return;
        tls.LogStart();
        tls.Watch(Users, peer => outbound.Find(peer)?.Connection.State == OutboundState.Established);
        tls.Refreshed = Check;
        if (tls.Node.HasMode)
            _timer = services.Environment.Time.CreateTimer(_ => Check(), null, _interval, _interval);
    }

    /// <summary>The issuers of each connected peer's certificates, in both directions and over all ports.</summary>
    public ILookup<PeerAddress, string> Issuers() => Issuers(Connections());

    public void Dispose() => _timer?.Dispose();

    private static ILookup<PeerAddress, string> Issuers(IEnumerable<Connection> connections) =>
        connections.Select(one => (one.Peer, one.IssuerName)).Distinct().ToLookup(one => one.Peer, one => one.IssuerName);

    private IEnumerable<Connection> Connections()
    {
        foreach (var link in outbound)
        {
            var used = link.Connection.Credentials as PeerCredentials;
            if (link.Connection.State == OutboundState.Established && (used is not null || services.Tls?.Node.DialsTls != true))
                yield return new(link.Peer, Kind.Outbound, used);
        }
        foreach (var link in inbound.Where(link => link.IsActive))
            yield return new(link.Peer, Kind.Inbound, link.Credentials);
        if (services.Tls is { Node.HasMode: true } tls)
        {
            foreach (var (stream, _) in tls.Streams)
                yield return new(stream.Peer, Kind.Stream, stream.Credentials);
            yield break;
        }
        foreach (var peer in services.Remoting?.AkkaRemotePeers ?? [])
        {
            yield return new(peer, Kind.Stream, null)
            {
                IssuerName = services.Tls?.Node.DialsTls == true ? Issuer.Unknown : Issuer.None,
            };
        }
    }

    /// <summary>The other members that aren't down; null if this node is in no cluster.</summary>
    private PeerAddress[]? OtherMembers() => services.Remoting?.Members is [_, ..] members
        ? [.. members.Where(member => member is { IsSelf: false, Status: not "Down" })
            .Select(member => PeerAddress.TryParse(member.Address, out var address) ? address : null)
            .OfType<PeerAddress>().Distinct()]
        : null;

    private KeyUsers Users()
    {
        var (connections, members) = (Connections().ToLookup(one => one.Peer), OtherMembers());
        return new([.. (members ?? connections.Select(peer => peer.Key)).Select(UserAt)], AreMembers: members is not null);

        // A dialer may only be trying its next certificate. An answer shows the one that it uses.
        KeyUser UserAt(PeerAddress peer) => new(
            peer.HostAndPort,
            IsKnown: members is null || connections[peer].Any(one => one.Kind != Kind.Inbound),
            [.. connections[peer].Select(one => one.Used?.Peer.RootKey).OfType<string>()],
            [.. connections[peer].Select(one => (one.Used?.Trial ?? one.Used?.Own)?.RootKey).OfType<string>()]);
    }

    /// <summary>Whose connections a summary of all connections would lack; null if nobody's.</summary>
    private string? FindMissing(ILookup<PeerAddress, Connection> connections)
    {
        var members = OtherMembers();
        var seeds = services.Remoting is null
            ? 0
            : services.System.Settings.Config.GetStringList("akka.cluster.seed-nodes", []).Count;
        if (members is null ? seeds > 0 : members is [] && seeds > 1)
            return "this node is in no cluster with its seed nodes";

        // Each node decides how it dials, so one direction says nothing about the other. Akka's own connections carry both.
        HashSet<PeerAddress> overAkkaRemote = [.. services.Remoting?.AkkaRemotePeers ?? []];
        bool Has(PeerAddress peer, Kind kind) => connections[peer].Any(one => one.Kind == kind);

        // A node without other members may be trying to join those that Akka sends to.
        var used = outbound.Where(link => link is { AkkaLink.IsUsed: true, Peer.IsUnadvertised: false }).Select(link =>
            link.Peer);
        var missing = (members is [_, ..] ? members : used)
            .Where(peer =>
                !(overAkkaRemote.Contains(peer) ? Has(peer, Kind.Stream) : Has(peer, Kind.Outbound) && Has(peer, Kind.Inbound)))
            .Select(peer => peer.HostAndPort).ToList();
        return missing is [] ? null : $"these nodes aren't connected in both directions: {NodeNames.Of(missing)}";
    }

    /// <summary>Why this node itself doesn't have the protection that all its peers have; null if it does.</summary>
    private string? FindOwnLag(Connection any) =>
        any.Used is not { Peer.RootKey: var key } ? null
        : !services.Tls!.Node.DialsTls ? "this node dials without TLS"
        : key is not null && services.Tls.Keys?.Issuer is { RootKey: { } own, Name: var name } && own != key
            ? $"this node uses {name}"
        : null;

    private void Check()
    {
        using var locked = _lock.EnterScope();
        if (services.IsShuttingDown)
            return;
        if (services.Tls!.Keys is { } keys)
            _watch.Check(keys);
        Connection[] connections = [.. Connections()];
        var peers = Issuers(connections);
        var named = peers.Where(peer => peers.Count <= MaximumLogged && !peer.Key.IsUnadvertised)
            .ToDictionary(peer => peer.Key, Describe);
        foreach (var (peer, text) in named.Where(peer => _logged.GetValueOrDefault(peer.Key) != peer.Value))
            services.Log.Info("Connections with {Node} have {Protection}.", peer.HostAndPort, text);
        _logged = named;
        if (connections is not [])
            Summarize(connections);
    }

    private void Summarize(Connection[] connections)
    {
        string[] issuers = [.. connections.Select(one => one.IssuerName).Distinct()];
        var protection = Describe(issuers);

        // Members that join or fail later don't undo a round that has ended.
        if (_summary == (protection, false))
            return;
        var missing = issuers is [_] ? FindMissing(connections.ToLookup(one => one.Peer)) ?? FindOwnLag(connections[0]) : null;
        if (_summary == (protection, missing is not null))
            return;
        _summary = (protection, missing is not null);
        if (missing is not null)
            services.Log.Info("Connections so far have {Protection}, but {Missing}.", protection, missing);
        else if (issuers is [_])
            services.Log.Info("All connections now have {Protection}.", protection);
        else
            services.Log.Info("Connections now differ: {Protection}.", protection);
    }

    private enum Kind
    {
        Outbound,
        Inbound,

        /// <summary>A connection of Akka's own remoting.</summary>
        Stream,
    }

    private sealed record Connection(PeerAddress Peer, Kind Kind, PeerCredentials? Used)
    {
        public string IssuerName { get; init; } = Used?.Peer.Name ?? Issuer.None;
    }
}
