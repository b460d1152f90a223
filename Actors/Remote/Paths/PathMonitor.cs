using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using ActorUdp.Endpoints;
using ActorUdp.Protocol;
using ActorUdp.Sockets;
using ActorUdp.Timing;

namespace ActorUdp.Remote;

/// <summary>
/// Finds out how nodes can be reached. If a node doesn't respond over UDP, it is asked through Akka's own remoting whether it has ActorUdp: an
/// <see cref="Identify"/> for <c>/system/actor-udp</c>. If it has, the same datagrams travel over TCP. If not, Akka's remoting delivers the
/// messages. Nobody waits for this decision. Thread-safe.
/// </summary>
internal sealed class PathMonitor : IDeadlineTarget
{
    private static readonly long _interval = MonotonicNanos.PerSecond / 10;

    private static readonly TimeSpan _checkTimeout = TimeSpan.FromSeconds(5);

    private readonly UdpRemoting _remoting;
    private readonly DeadlineTimer.Deadline _deadline;
    private readonly ConcurrentDictionary<RemotePeer, bool> _watched = new();
    private readonly ConcurrentDictionary<RemotePeer, bool> _checks = new();

    public PathMonitor(UdpRemoting remoting)
    {
        _remoting = remoting;
        _deadline = new DeadlineTimer.Deadline(remoting.Core.Timer, this);
    }

    /// <summary>Checks a node regularly until its messages have a path.</summary>
    public void Watch(RemotePeer peer)
    {
        if (_watched.TryAdd(peer, true))
            Schedule();
    }

    /// <summary>
    /// Asks a node whether it has ActorUdp, if it runs. Akka would keep a question to a node that is down. What starts there later would get it,
    /// and the end of this node would wait for it.
    /// </summary>
    public async Task AskAsync(RemotePeer peer)
    {
        if (!_checks.TryAdd(peer, true))
            return;
        try
        {
            // A node that responds over UDP has ActorUdp. One that doesn't may have a wrong certificate, and Akka ends a node whose TLS
            // handshake over TCP fails. So a connection without a handshake isn't tried with TLS either.
            var mustAsk = _remoting.Tls?.DialsTls != true
                ? await ListensAsync(peer.Name).ConfigureAwait(false)
                : !_remoting.AllowsUdp
                    || (!await PathProbe.RespondsOverUdpAsync(_remoting.Core, peer.Name, addresses: 1).ConfigureAwait(false)
                        && await AcceptsCertificateAsync(peer).ConfigureAwait(false));
            if (mustAsk)
                Ask(peer);
        }
        finally
        {
            _checks.TryRemove(peer, out _);
        }
    }

    private static async Task<bool> ListensAsync(PeerAddress peer)
    {
        using var timeout = new CancellationTokenSource(_checkTimeout);
        using var tcp = new TcpClient();
        try
        {
            // .NET would look up the name on a thread of the pool.
            var addresses = IPAddress.TryParse(peer.Host, out var literal)
                ? [literal]
                : await SystemNetwork.Instance.Resolve(peer.Host).WaitAsync(timeout.Token).ConfigureAwait(false);
            await tcp.ConnectAsync(addresses, peer.Port, timeout.Token).ConfigureAwait(false);
            return true;
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException or ArgumentException)
        {
            return false;
        }
    }

    private async Task<bool> AcceptsCertificateAsync(RemotePeer peer)
    {
        using var timeout = new CancellationTokenSource(_checkTimeout);
        try
        {
            var refusal = await _remoting.Tls!.CheckOverTcpAsync(peer.Name, timeout.Token).ConfigureAwait(false);
            if (refusal is not null)
                peer.OnTlsFailed(refusal.Text);
            return refusal is null;
        }
        catch (AuthenticationException e)
        {
            peer.OnTlsFailed(e.Message);
            return false;
        }
        catch (Exception e) when (e is SocketException or IOException or OperationCanceledException)
        {
            // It is down, or has just stopped.
            return false;
        }
    }

    private void Ask(RemotePeer peer)
    {
        // An even number that other nodes can't guess, because anyone may send an answer.
        var number = (long)(_remoting.Core.NewId() >> 2) << 1;
        peer.Question = new Question(number);
        try
        {
            var supervisor = _remoting.Core.Supervisor;
            _remoting.Akka.Send(new Identify(number), supervisor, UdpActorRef.At(_remoting, peer.Address, "system", "actor-udp"));
            _remoting.Akka.Send(new Identify(number + 1), supervisor, UdpActorRef.At(_remoting, peer.Address, "system"));
        }
        catch (RemoteTransportException)
        {
            // Akka's remoting is shutting down.
        }
    }

    /// <summary>An answer arrived. Called by this node's supervisor.</summary>
    /// <param name="number">The number of the question; the next number for the question about the guardian.</param>
    /// <param name="subject">The actor; null if it doesn't exist.</param>
    public void OnAnswer(long number, IActorRef? subject)
    {
        var exists = AkkaAddresses.IsAtNode(subject);
        var isGuardian = number % 2 != 0;
        number -= isGuardian ? 1 : 0;
        if (_remoting.Peers.FirstOrDefault(asked => asked.Question?.Number == number) is not { Question: { } question } peer)
            return;
        question.IsAnswered |= isGuardian && exists;
        question.IsEmpty |= !isGuardian && !exists;
        var hasTransport = !isGuardian && exists;
        if (hasTransport || (question.IsAnswered && question.IsEmpty))
        {
            peer.Question = null;
            peer.OnAnswer(hasTransport);
        }
    }

    /// <summary>Checks whether a node that is reached over TCP responds over UDP again.</summary>
    public async Task ProbeAsync(RemotePeer peer) =>
        peer.OnProbed(await PathProbe.RespondsOverUdpAsync(_remoting.Core, peer.Name).ConfigureAwait(false));

    public void OnDeadline()
    {
        foreach (var peer in _watched.Keys)
        {
            if (peer.Check())
                continue;
            _watched.TryRemove(peer, out _);

            // Its state may have changed in the meantime.
            if (peer.Check())
                _watched.TryAdd(peer, true);
            else
                peer.Question = null;
        }
        if (!_watched.IsEmpty && !_remoting.IsShutDown)
            Schedule();
    }

    private void Schedule() => _deadline.Move(new MonotonicNanos(_remoting.Core.Clock.Now.Value + _interval));
}

/// <summary>
/// A question to a node. While Akka doesn't connect to a node, its dead letters answer that no actor exists there. The system
/// guardian exists at each node, so a second question about it shows who answers.
/// </summary>
internal sealed record Question(long Number)
{
    /// <summary>Whether the node itself has answered.</summary>
    public bool IsAnswered { get; set; }

    /// <summary>Whether the answer was that the supervisor doesn't exist.</summary>
    public bool IsEmpty { get; set; }
}
