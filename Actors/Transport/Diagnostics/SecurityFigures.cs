using ActorUdp.Configuration;
using ActorUdp.Security;

namespace ActorUdp.Diagnostics;

/// <summary>The metrics about a node's TLS. Thread-safe.</summary>
internal sealed class SecurityFigures(TransportTls? tls, Func<ILookup<PeerAddress, string>> issuers)
{
    private const int MaximumIssuers = 64;

    // Exporters may repeat the last value of a series that has ended. So former issuers are reported with 0.
    private readonly HashSet<string> _ofPeers = [Issuer.None], _trusted = [Issuer.None];

    private readonly LabelValues _labels = new(maximum: 1_000);

    public Expiry? Expiry => tls?.Expiry;

    public KeyProblem? Problem => tls?.Problem?.Kind;

    public IEnumerable<(string, long)> Modes => Enum.GetValues<TlsMode>()
        .Select(
            mode => (mode == TlsMode.Auto ? "off" : ModeRules.NameOf(mode), mode == (tls?.Node.Mode ?? TlsMode.Auto) ? 1L : 0));

    public IEnumerable<(string, long)> Peers => Count(_ofPeers, issuers().SelectMany(peer => peer));

    public IEnumerable<(string, long)> Trusted =>
        Count(_trusted, (tls?.Authorities.Names ?? []).Concat(tls?.Node.AcceptsPlain == false ? [] : [Issuer.None]));

    private (string, long)[] Count(HashSet<string> known, IEnumerable<string> names)
    {
        var counts = names.CountBy(name => name == Issuer.None ? name : _labels.Of(name)).ToDictionary();
        lock (known)
        {
            if (known.Count >= MaximumIssuers)
                known.RemoveWhere(name => name != Issuer.None && !counts.ContainsKey(name));
            known.UnionWith([.. counts.Keys.Except(known).Take(MaximumIssuers - known.Count)]);
            return [.. known.Select(name => (name, (long)counts.GetValueOrDefault(name)))];
        }
    }
}
