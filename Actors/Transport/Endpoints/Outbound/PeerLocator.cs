using System.Net;
using System.Net.Sockets;
using ActorUdp.Configuration;
using ActorUdp.Sockets;

namespace ActorUdp.Endpoints;

/// <summary>
/// Finds out at which IP address a peer answers over UDP: by its name, by where it has connected from, and with probes.
/// Thread-safe.
/// </summary>
internal sealed class PeerLocator(OutboundLink link, InboundLinks inbound, ListenerSocket listener, RoutedSockets sockets)
{
    // Where the peer has answered a probe, until the sender's socket uses that address.
    private Resolved? _answered;

    // An address hint that doesn't lead to its process: another one answers there, or the peer answers only elsewhere.
    private volatile AddressHint? _falseHint;
    private volatile bool _hasSmallMtu;

    public bool HasHostName => link.Peer.UnixPath is null && !IPAddress.TryParse(link.Peer.Host, out _);

    /// <summary>Whether this node can send datagrams to the peer. A Unix socket needs no UDP port.</summary>
    public bool HasUdp => link.Peer.UnixPath is not null || !(listener.IsDisabled || link.Services.Mesh.ForbidsUdp);

    /// <summary>Whether the system refused to send even the smallest Hello over UDP, because of its size.</summary>
    public bool HasSmallMtu => _hasSmallMtu;

    /// <summary>
    /// Whether datagrams leave from the listener's socket. Other hosts can name any number of peers, which must not use up the
    /// file descriptors.
    /// </summary>
    public bool SharesSocket => IsSharingChosen || link.DialLimits.IsForeign;

    // A socket on loopback can't send to other machines.
    private bool IsSharingChosen =>
        link.Services.Settings.SendSocket == SendSocketKind.Shared && link.Services.Remoting?.IsConfined != true;

    /// <summary>
    /// Where the process is that has connected last and advertises the peer's address; null if there is none. Name servers return
    /// the old address of a restarted node for a while, and with Akka's own remoting it gets its answers nevertheless. Whoever
    /// can connect to a node of Akka is trusted anyway. The users of channels aren't.
    /// </summary>
    public AddressHint? FindHint()
    {
        if (link.Services.Remoting is null)
            return null;
        var dialer = Array.Find(inbound.DialersAt(link.Peer), GivesHint);
        return dialer is null ? null : new AddressHint(HostOf(dialer), dialer.Connection.Peer.Uid);
    }

    /// <summary>The same, unless it has proved false. Behind a NAT, a peer doesn't listen where it connects from.</summary>
    public AddressHint? FindUsefulHint() => FindHint() is { } hint && hint != _falseHint ? hint : null;

    /// <summary>Another process has answered at the current address.</summary>
    /// <param name="hint">Where that address comes from; null: from the name.</param>
    public void OnMisdirected(AddressHint? hint) => _falseHint = hint;

    /// <summary>The system has refused a datagram that is no larger than a Hello.</summary>
    public void OnHelloTooLarge() => _hasSmallMtu = true;

    /// <summary>Where the peer has answered the last probe; null if that is already taken.</summary>
    public Resolved? TakeAnswered() => Interlocked.Exchange(ref _answered, null);

    /// <inheritdoc cref="HostNames.Resolve"/>
    public Task<Resolved> ResolveAsync(IPAddress? current, bool avoidsCurrent, AddressHint? hint = null) =>
        HostNames.Resolve(link.Services.Environment.Network, listener.NameFamily, link.Peer, current, avoidsCurrent, hint);

    /// <summary>
    /// Returns where datagrams must be sent. This differs from the peer's address if that is 0.0.0.0 or ::, as for Akka nodes
    /// without a hostname. The application means this machine with it, and a received message means the machine of its sender.
    /// </summary>
    /// <param name="endPoint">The peer's address, or that of its host name.</param>
    /// <returns>
    /// Null if only received messages name the peer, and their connections have ended or use Akka's own remoting.
    /// </returns>
    public IPEndPoint? DestinationOf(IPEndPoint endPoint)
    {
        if (endPoint is UnixEndPoint || !AdvertisedAddress.IsAny(endPoint.Address))
            return endPoint;
        if (link.IsRequested)
        {
            var loopback = endPoint.Address.Equals(IPAddress.IPv6Any) ? IPAddress.IPv6Loopback : IPAddress.Loopback;
            return new IPEndPoint(loopback, endPoint.Port);
        }

        // Any host can claim to be this peer. It must not get the replies to one on this machine.
        var host = inbound
            .Where(dialer => dialer.Peer == link.Peer || link.DialLimits.Contains(dialer.Introducer))
            .Where(dialer => dialer.Path.Source is not NamedAddress)
            .OrderByDescending(dialer => dialer.AcceptedAt)
            .Select(HostOf)
            .OrderByDescending(IPAddress.IsLoopback)
            .FirstOrDefault();
        return host is null ? null : new IPEndPoint(host, endPoint.Port);
    }

    /// <summary>Whether the peer responds over UDP. Not on the transport's thread, because sockets call listeners.</summary>
    /// <param name="addresses">
    /// How many addresses are asked in turn: the one that it has connected from, and those of its name.
    /// </param>
    /// <param name="uid">The process that must answer; 0: any.</param>
    public async Task<bool> RespondsAsync(int addresses, ulong uid = 0)
    {
        var hint = FindHint();
        List<IPAddress> asked = [];
        try
        {
            while (asked.Count < addresses)
            {
                var found = await ResolveAsync(asked.LastOrDefault(), avoidsCurrent: true, hint).ConfigureAwait(false);
                if (asked.Contains(found.EndPoint.Address) || DestinationOf(found.EndPoint) is not { } endPoint)
                    break;
                var answered = await ProbeAsync(endPoint).ConfigureAwait(false);
                var isWanted = uid == 0 || uid == answered;
                var fitsHint = found.Hint is null || found.Hint.Uid == answered;
                if (answered != 0 && isWanted && fitsHint)
                {
                    _falseHint = asked.Contains(hint?.Address!) ? hint : null;
                    Volatile.Write(ref _answered, found);
                    return true;
                }
                asked.Add(found.EndPoint.Address);
            }
        }
        catch (Exception e) when (e is SocketException or ArgumentException)
        {
            // The name doesn't resolve.
        }
        return false;
    }

    /// <summary>Whether a process responds at an address of its name. Not on the transport's thread.</summary>
    /// <param name="current">Where it is known to respond.</param>
    /// <param name="uid">The process.</param>
    public async Task<bool> RespondsAtNameAsync(IPAddress current, ulong uid)
    {
        try
        {
            var (named, _) = await ResolveAsync(current, avoidsCurrent: false).ConfigureAwait(false);
            return named.Address.Equals(current) || await ProbeAsync(named).ConfigureAwait(false) == uid;
        }
        catch (Exception e) when (e is SocketException or ArgumentException)
        {
            return false;
        }
    }

    private static IPAddress HostOf(InboundLink dialer)
    {
        var address = ArrivalPath.EndPointOf(dialer.Path.Source).Address;
        return address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
    }

    private bool GivesHint(InboundLink dialer)
    {
        if (dialer.Path.Source is NamedAddress)
            return false;

        // With an alias, Akka's messages can use the flow of the process instead. For a member, a dial is better.
        var hello = dialer.Connection.Peer;
        var mayUseFlow = hello.Series != 0 && link.AkkaLink?.IsUsed == true;
        return !mayUseFlow || link.Services.Remoting!.IsMember(link.Peer, hello.Uid);
    }

    /// <summary>Asks with a socket like that of the peer's sender. Returns the UID of the process that answers, or 0.</summary>
    private async Task<ulong> ProbeAsync(IPEndPoint endPoint)
    {
        if (SharesSocket)
            return await ProbeAsync(listener, listener.AddressOf(endPoint), refused: null).ConfigureAwait(false);
        try
        {
            using var socket = sockets.Connect(endPoint);
            var refused = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            socket.Start(sockets.NewRouter(socket, new(OnError: error =>
            {
                if (error is SocketError.ConnectionRefused or SocketError.ConnectionReset)
                    refused.TrySetResult();
            })));
            return await ProbeAsync(socket, endPoint.Serialize(), refused.Task).ConfigureAwait(false);
        }
        catch (SocketException)
        {
            return 0;
        }
    }

    private async Task<ulong> ProbeAsync(IDatagramSocket socket, SocketAddress to, Task? refused)
    {
        var (uid, error) = await sockets.ProbeAsync(link.Peer, socket, to, link.Connection.MinimumRtt, refused)
            .ConfigureAwait(false);
        _hasSmallMtu = error == SocketError.MessageSize;
        return uid;
    }
}
