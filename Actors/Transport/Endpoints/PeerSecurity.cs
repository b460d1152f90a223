using ActorUdp.Protocol;
using ActorUdp.Security;

namespace ActorUdp.Endpoints;

/// <summary>
/// Knows how the connections with each peer are protected. With TLS, it logs changes, and runs the <see cref="KeyWatch"/>.
/// Thread-safe.
/// </summary>
internal sealed class PeerSecurity(TransportCore core) : IDisposable
{
    // With more peers, only the summary is logged.
    private const int MaximumLogged = 200;

    private static readonly TimeSpan _interval = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly KeyWatch _watch = new(core);
    private Dictionary<PeerAddress, string> _logged = [];
    private string _summary = "";
    private ITimer? _timer;

    public static string Describe(IEnumerable<string> issuers) => string.Join(
        " and ",
        issuers.Distinct().Order(StringComparer.Ordinal).Select(name => name == Issuer.None ? "no TLS" : $"TLS ({name})"));

    public void Start()
    {
        if (core.Tls is not { } tls)
            return;
        tls.LogStart();
        tls.Refreshed = Check;
        if (tls.Keys is not null)
            _timer = core.Environment.Time.CreateTimer(_ => Check(), null, _interval, _interval);
    }

    /// <summary>The issuers of each connected peer's certificates, in both directions and over all ports.</summary>
    public ILookup<PeerAddress, string> Issuers() => Connections().Distinct().ToLookup(one => one.Peer, one => one.Issuer);

    public void Dispose() => _timer?.Dispose();

    private static string NameOf(Credentials? used) => (used as PeerCredentials)?.Peer.Name ?? Issuer.None;

    private IEnumerable<(PeerAddress Peer, string Issuer)> Connections()
    {
        foreach (var link in core.Peers)
        {
            var used = link.Connection.Credentials;
            if (link.Connection.State == OutboundState.Established && (used is not null || core.Tls?.DialsTls != true))
                yield return (link.Peer, NameOf(used));
        }
        foreach (var link in core.Inbound.Where(link => link.IsActive))
            yield return (link.Peer, NameOf(link.Credentials));
        if (core.Tls is { Keys: not null } tls)
        {
            foreach (var (stream, _) in tls.Streams)
                yield return (stream.Peer, NameOf(stream.Credentials));
            yield break;
        }
        foreach (var peer in core.Remoting?.PlainPeers ?? [])
            yield return (peer, core.Tls?.DialsTls == true ? Issuer.Unknown : Issuer.None);
    }

    private void Check()
    {
        using var locked = _lock.EnterScope();
        if (core.IsShuttingDown)
            return;
        if (core.Tls!.Keys is { } keys)
            _watch.Check(keys);
        var peers = Issuers();
        var named = peers.Where(peer => peers.Count <= MaximumLogged && !peer.Key.IsUnadvertised)
            .ToDictionary(peer => peer.Key, Describe);
        foreach (var (peer, text) in named.Where(peer => _logged.GetValueOrDefault(peer.Key) != peer.Value))
            core.Log.Info("Connections with {Node} have {Protection}.", peer.HostAndPort, text);
        _logged = named;
        string[] issuers = [.. peers.SelectMany(peer => peer).Distinct()];
        if (issuers is [] || Describe(issuers) == _summary)
            return;
        _summary = Describe(issuers);
        core.Log.Info(
            issuers.Length == 1 ? "All connections now have {Protection}." : "Connections now differ: {Protection}.", _summary);
    }
}
