using System.Collections.Concurrent;
using System.IO.Pipelines;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using ActorUdp.Configuration;
using ActorUdp.Protocol;

namespace ActorUdp.Security;

/// <summary>
/// The certificates and rules of a transport. It creates its TLS handshakes, and reads the certificates again while the node
/// runs. Thread-safe.
/// </summary>
internal sealed class TransportTls : IDisposable
{
    private readonly UdpSettings _settings;
    private readonly Lazy<Reloaded<NodeCertificate>> _certificate;
    private readonly Lazy<Reloaded<TrustedAuthorities>> _authorities;
    private readonly KeySource? _source;
    private readonly Reloaded<NodeKeys>? _keys;
    private readonly ILoggingAdapter _log;
    private readonly TimeProvider _time;
    private readonly ITimer _refresh;
    private (string Text, DateTime Day) _warned;
    private Func<PeerAddress, bool> _isConnected = _ => false;

    private TransportTls(NodeTls node, ILoggingAdapter log, TimeProvider time)
    {
        var (settings, options) = Node = node;
        var source = new CertificateSource(settings, options, time);
        (_settings, _log, _time) = (settings, log, time);
        Shared = options.Shared;
        _authorities = new(() => new(() => new(TrustedAuthorities.Load(settings, options)), log));
        Rules = new PeerRules(settings, options, () => Authorities, time, new(log, time));
        var (load, chain) = (Shared?.Load ?? source.Load, new OwnChain(Rules, () => Authorities, log));
        _certificate = new(() => new(Shared is { HasCertificate: false } ? load : () => chain.Complete(load()), log));
        if (node.HasMode)
        {
            _source = new(settings, options, options.Source ?? source.Load, time);
            _keys = new(_source.Load, log);
            Rules.Intermediates = [.. Chain.IntermediateCertificates];
        }
        if (Shared is null)
            _ = Current;
        _ = Authorities;

        // The application may wait while it checks a peer. Other nodes in this process don't wait for it.
        Scheduler = Rules.CallsApplication ? new(TimeProvider.System, Environment.ProcessorCount) : HandshakeScheduler.Shared;
        _refresh = time.CreateTimer(_ => Refresh(), null, settings.TlsRefreshInterval, settings.TlsRefreshInterval);
    }

    /// <summary>Distinguishes these handshakes from those of other services with certificates of the same authority.</summary>
    public static SslApplicationProtocol ApplicationProtocol { get; } = new("actor-udp/1");

    /// <summary>Called after the certificates were read again.</summary>
    public Action? Refreshed { get; set; }

    /// <summary>The keys in use; null unless the node has a secret or an explicit mode.</summary>
    public NodeKeys? Keys => _keys?.Current;

    public NodeTls Node { get; }

    public UdpSettings Settings => _settings;

    public TrustedAuthorities Authorities => Keys?.Authorities ?? _authorities.Value.Current;

    /// <summary>Null if there is no certificate that can expire.</summary>
    public Expiry? Expiry => Keys is { AreSecrets: false } || (_certificate.IsValueCreated && Shared?.HasCertificate != false)
        ? Expiry.Of(Current, Authorities, _time.GetUtcNow())
        : null;

    /// <summary>Why this node doesn't use its key files as they are; null if it does.</summary>
    public (KeyProblem Kind, string Text)? Problem => _keys is not null
        ? _keys.Problem
        : _authorities.Value.Problem ?? (_certificate.IsValueCreated ? _certificate.Value.Problem : null);

    /// <summary>The connections at Akka's TCP port, if this node has <see cref="Keys"/>.</summary>
    public ConcurrentDictionary<IPeerStream, bool> Streams { get; } = new(ReferenceEqualityComparer.Instance);

    /// <summary>
    /// A secret for stateless resets if <c>reset-secret</c> is empty. It is the same after a restart with the same certificate,
    /// unless the operating system keeps the private key to itself.
    /// </summary>
    public string ResetSecret => Current.DeriveSecret();

    /// <summary>This node's certificate.</summary>
    internal X509Certificate2 Certificate => Current.Certificate;

    /// <summary>This node's certificate and its intermediate ones.</summary>
    internal SslStreamCertificateContext Chain => Current.Context;

    /// <summary>What this node shares with Akka's TCP transport; null if nothing.</summary>
    internal SharedTls? Shared { get; }

    /// <summary>What should be corrected about the certificate; null if nothing.</summary>
    internal string? Warning => _keys is null ? _certificate.Value.Warning : _keys.Warning;

    internal PeerRules Rules { get; }

    internal HandshakeScheduler Scheduler { get; }

    /// <summary>Runs all handshakes of a simulated process, so that virtual time waits for them. Usually null.</summary>
    internal PipeScheduler? Simulated { get; set; }

    private NodeCertificate Current => Keys?.Certificate ?? _certificate.Value.Current;

    /// <summary>Loads the certificates. Returns null if nothing asks for protection.</summary>
    /// <param name="settings">The settings.</param>
    /// <param name="options">What code has set; null: nothing.</param>
    /// <param name="log">Receives changes of the certificates, and problems with new ones.</param>
    /// <param name="time">The time at which certificates must be valid.</param>
    /// <param name="akka">What Akka's own transports do about TLS.</param>
    /// <exception cref="ConfigurationException">
    /// A certificate can't be used. The message contains the key, its value and the reason.
    /// </exception>
    public static TransportTls? Create(
        UdpSettings settings, TlsOptions? options, ILoggingAdapter log, TimeProvider time, AkkaPorts akka = default)
    {
        if (Protection.Decide(settings, options ?? new(), akka) is not { } node)
            return null;
        foreach (var ignored in IgnoredTls.Find(settings, node.Options))
            log.Warning("{Problem}", ignored);
        return new(node, log, time);
    }

    /// <summary>Begins a handshake with a peer that this node dials.</summary>
    /// <param name="peer">The address that is dialed.</param>
    /// <param name="wake">Called on any thread when there are bytes to take, a message, or a failure.</param>
    public ISecureExchange Dial(PeerAddress peer, Action wake) => new TlsExchange(this, peer, peer.HostAndPort, wake);

    /// <summary>Begins a handshake with a peer that dials this node.</summary>
    /// <param name="peer">Its address, for messages.</param>
    /// <param name="wake">Called on any thread when there are bytes to take, a message, or a failure.</param>
    public ISecureExchange Accept(string peer, Action wake) => new TlsExchange(this, null, peer, wake);

    /// <summary>Makes a handshake at the TCP port of a peer, and checks its certificate with the rules of UDP.</summary>
    /// <param name="tls">The connection.</param>
    /// <param name="peer">The address.</param>
    /// <param name="cancellationToken">Cancels the attempt.</param>
    /// <returns>Why one of the certificates is refused; null if the handshake has succeeded.</returns>
    /// <exception cref="Exception">The handshake can't be completed.</exception>
    public async Task<SecureExchangeFailure?> CheckOverTcpAsync(
        SslStream tls, PeerAddress peer, CancellationToken cancellationToken)
    {
        SecureExchangeFailure? refusal = null;
        var isChecked = false;
        var options = ClientOptions(peer, (_, certificate, chain, errors) =>
        {
            refusal = Rules.Check(certificate as X509Certificate2, chain, errors, peer.HostAndPort, peer);
            isChecked = true;
            return true;
        });
        options.ApplicationProtocols = null;
        try
        {
            await tls.AuthenticateAsClientAsync(options, cancellationToken).ConfigureAwait(false);
            return refusal;
        }
        catch (AuthenticationException) when (isChecked)
        {
            return refusal ?? EndedBy(peer);
        }
    }

    /// <summary>A server has shown its certificate, and then ended the handshake. DotNetty refuses a client like that.</summary>
    public static SecureExchangeFailure EndedBy(PeerAddress peer) => new(
        SecureExchangeProblem.RejectedByPeer,
        $"{peer.HostAndPort} ends the TLS handshake over TCP. Its log says whether it refuses this node's certificate",
        "");

    /// <summary>Tells a rotation of the keys about the other nodes.</summary>
    /// <param name="users">Returns those that must not be cut off.</param>
    /// <param name="isConnected">Whether this node's connection to a peer is open, so that a dial repeats its handshake.</param>
    public void Watch(Func<KeyUsers> users, Func<PeerAddress, bool> isConnected)
    {
        _source?.Users = users;
        _isConnected = isConnected;
    }

    /// <summary>Call it when Akka's loggers have started.</summary>
    public void LogStart()
    {
        if (Keys is { } keys)
            _log.Info("TLS has the mode {Mode}. This node uses {Keys}.", ModeRules.NameOf(Node.Mode), keys);
        WarnOfExpiry();
    }

    /// <summary>Reads the certificates again.</summary>
    public void Refresh()
    {
        if (_keys is not null)
        {
            _keys.Refresh();
            Rules.Intermediates = [.. Chain.IntermediateCertificates];
        }
        else
        {
            _authorities.Value.Refresh();
            if (_certificate.IsValueCreated)
                _certificate.Value.Refresh();
        }
        WarnOfExpiry();
        Refreshed?.Invoke();
    }

    /// <summary>Stops reading the certificates.</summary>
    public void Dispose() => _refresh.Dispose();

    /// <summary>The keys that a dial tries in place of those in use. A repeated handshake may fail without harm.</summary>
    internal NodeKeys? TrialFor(PeerAddress peer) => Keys?.Next is { } next && _isConnected(peer) ? next : null;

    internal SslClientAuthenticationOptions ClientOptions(PeerAddress peer, RemoteCertificateValidationCallback accepts) => new()
    {
        TargetHost = peer.UnixPath is null ? peer.Host : "localhost",
        ClientCertificateContext = Shared is null
            || (Shared.HasCertificate && (_settings.TlsRequireMutualAuthentication || Shared.HasConnected(peer, null)))
            ? Current.Context
            : null,
        RemoteCertificateValidationCallback = accepts,
        CertificateChainPolicy = Rules.ChainPolicy(),
        EnabledSslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13,
        ApplicationProtocols = [ApplicationProtocol],
        AllowTlsResume = false,
        AllowRenegotiation = false,
    };

    internal SslServerAuthenticationOptions ServerOptions(RemoteCertificateValidationCallback accepts) => new()
    {
        ServerCertificateContext = Current.Context,
        ClientCertificateRequired = _settings.TlsRequireMutualAuthentication || Shared is { HasCertificate: false },
        RemoteCertificateValidationCallback = accepts,
        CertificateChainPolicy = Rules.ChainPolicy(),
        EnabledSslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13,
        ApplicationProtocols = [ApplicationProtocol],
        AllowTlsResume = false,
        AllowRenegotiation = false,
    };

    private void WarnOfExpiry()
    {
        if (Expiry is { IsNear: true } expiry && ($"{expiry}", _time.GetUtcNow().Date) is var warning && warning != _warned)
            _log.Warning("{Problem}", (_warned = warning).Text);
    }
}
