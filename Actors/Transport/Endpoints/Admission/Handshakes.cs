using System.Collections.Concurrent;
using System.Security.Cryptography;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Sockets;

namespace ActorUdp.Endpoints;

/// <summary>The dialers that wait for the listener actor, and the rules by which it accepts them. Thread-safe.</summary>
/// <param name="services">Those of this node.</param>
/// <param name="identity">That of this node.</param>
/// <param name="connections">Those of this node.</param>
/// <param name="gate">Decides who gets an answer over UDP.</param>
/// <param name="refused">Knows the processes that this node refuses.</param>
/// <param name="link">The link of the listener actor.</param>
internal sealed class Handshakes(
    NodeServices services, OwnIdentity identity, ConnectionTable<EndpointLink, InboundLink> connections, UdpGate gate,
    RefusedPeers refused, EndpointLink link)
{
    // A refused dialer repeats its Hello, so one that doesn't fit is noticed later.
    private const int MaximumRefusals = 256;

    private readonly ConcurrentQueue<RefusedDialer> _refusals = new();

    /// <summary>Decides about dialers. Null until <see cref="Start"/>.</summary>
    public Endpoint<EndpointLink, InboundLink> Endpoint { get; private set; } = null!;

    public UdpGate Gate => gate;

    /// <summary>Wakes the listener actor, and queues the datagrams of TLS handshakes for it.</summary>
    public EndpointLink Link => link;

    /// <summary>Call it when the address of this node is known.</summary>
    public void Start()
    {
        var tls = services.Tls;
        var handshake = new ListenerHandshake(services.Protocol, identity.Announced, NewKey(), ResetKey()) { Tls = Policy() };
        Endpoint = new(
            services.Protocol, identity.Announced, handshake, connections, services.NewId,
            path => tls!.Accept(path.ToString()!, link.Wake))
        {
            AllowsRenewal = tls is { Node.HasMode: true },
            Refuses = Refuses,
            HasAddress = identity.HasAddress,
            WasRemoved = dialer => services.Remoting?.WasRemoved(NameOf(dialer), dialer.Uid) == true,
            FindOtherAddress = dialed => identity.IsDialedAs(dialed) ? null : identity.Address.HostAndPort,
        };
    }

    /// <summary>Returns a connection that is accepted now; null if there is none. Called by the listener actor.</summary>
    public InboundConnection? PollAccepted(MonotonicNanos now, out ISecureExchange? exchange)
    {
        connections.IsShuttingDown = services.IsShuttingDown;
        return Endpoint.PollAccepted(now, out exchange);
    }

    /// <summary>Reports a dialer that this node has rejected.</summary>
    public void OnRejected(ArrivalPath path, HelloInfo dialer, (RejectReason Reason, string Text) rejection)
    {
        AddRefusal(new(path.Host, dialer.Uid, dialer.WantsTls ? null : NameOf(dialer), rejection.Text));
        services.Reports.OnRejected(path, rejection, Endpoint.Handshake.Tls);
    }

    /// <summary>Reports a dialer whose TLS handshake has failed.</summary>
    public void OnFailed(ArrivalPath path, ulong uid, SecureExchangeFailure failure)
    {
        if (failure.Problem != SecureExchangeProblem.Incomplete)
            AddRefusal(new(path.Host, uid, Claimed: null, failure.Text));
        services.Reports.OnFailedHandshake(path, failure);
    }

    /// <summary>The next dialer that was rejected or has failed; null if there is none. Called by the listener actor.</summary>
    public RefusedDialer? PollRefusal() => _refusals.TryDequeue(out var refusal) ? refusal : null;

    private static byte[] NewKey() => RandomNumberGenerator.GetBytes(Cookie.KeySize);

    private static PeerAddress NameOf(HelloInfo dialer) => InboundLink.NameOf(dialer, dialer.ConnectionId);

    private void AddRefusal(RefusedDialer refusal)
    {
        if (_refusals.Count >= MaximumRefusals)
            return;
        _refusals.Enqueue(refusal);
        link.Wake();
    }

    private bool Refuses(HelloInfo dialer)
    {
        if (refused.IsBlocked(NameOf(dialer), dialer.Uid))
            return true;
        return identity.AliasOf(dialer) is { } alias && refused.IsBlocked(alias, dialer.Uid);
    }

    private TlsPolicy Policy() => services.Tls switch
    {
        null => TlsPolicy.Refused,
        { Node.AcceptsPlain: true } => TlsPolicy.Allowed,
        _ => TlsPolicy.Required,
    };

    /// <summary>
    /// The key is the same after a restart of the process, so that peers detect the restart at once. Without an advertised
    /// address, nothing distinguishes this node from others.
    /// </summary>
    private byte[] ResetKey()
    {
        if (!identity.IsAdvertised)
            return NewKey();
        var settings = services.Settings;
        var secret = settings.ResetSecret.Length > 0 ? settings.ResetSecret : services.Tls?.ResetSecret ?? settings.ClusterId;
        return ListenerHandshake.DeriveResetKey(secret, identity.Address.HostAndPort);
    }
}
