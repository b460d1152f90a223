using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using ActorUdp.Endpoints;
using ActorUdp.Protocol;
using ActorUdp.Sockets;

namespace ActorUdp.Remote;

/// <summary>
/// The second path of an Akka node. It asks through Akka's own remoting whether the node has ActorUdp: an <see cref="Identify"/> for
/// <c>/system/actor-udp</c>. If it has, the same datagrams travel as Akka's messages. If not, Akka's remoting delivers the messages.
/// </summary>
internal sealed class AkkaSecondPath(
    UdpRemoting remoting, PeerLink link, AkkaSocket socket, ConcurrentDictionary<string,
        AkkaSecondPath> questions) : SecondPath(link)
{
    private const string Supervisor = "actor-udp";

    private static readonly TimeSpan _checkTimeout = TimeSpan.FromSeconds(5);

    // The systems for which the answer to the open question was that there is no supervisor.
    private readonly HashSet<Address> _empty = [];

    // Names the open question. Other nodes can't guess it, because anyone may send an answer.
    private string? _question;

    public override RouteFacts Facts => Node is not { Peers: [_, ..] } node ? default : new()
    {
        AllowsSecondPath = node.IsAwaited && remoting.HasTcp,

        // Akka would log that it can't connect. Messages are given up before this time is over.
        PausedUntil = remoting.Departed.LeftAt(Link.Peer) + (2 * remoting.Patience.Gate),
        IsRefused = Link.Waits.Unavailable?.IsRefusal == true,
        IsUnknown = Link.Connection.RemoteUid == 0,
        IsRemoved = node.IsRemovedMember,
    };

    private AkkaNode Node => AkkaNode.Of(Link);

    /// <summary>An answer has arrived at this node's supervisor: whether an actor exists. Any thread.</summary>
    public void PostAnswer(string question, ActorPath actor, bool exists) =>
        Link.Post(now => OnAnswer(question, actor, exists, now));

    /// <summary>
    /// Asks the node if it runs. Akka would keep a question to a node that is down. What starts there later would get it, and the
    /// end of this node would wait for it.
    /// </summary>
    public override void Try()
    {
        var isSettling = Link.Route.State == RouteState.Settling;
        Run(() => RunsAsync(isSettling), OnChecked);
    }

    public override void OnRemoved() => Forget();

    protected override void OnProbed(bool responds) =>
        Array.ForEach(Node.Peers, peer => peer.Report.OnProbed(responds, HasSmallMtu));

    private void OnChecked((bool Runs, string? TlsProblem) result, MonotonicNanos now)
    {
        if (result.TlsProblem is { } problem)
        {
            Link.Route.OnTlsFailed(now);
            Array.ForEach(Node.Peers, peer => peer.Report.OnTlsFailedOverTcp(problem));
        }

        // If the last question is still open, the port may belong to another program or system.
        if (!result.Runs || _question is not null)
            Link.Turn.Routing.OnMissing(Link.Connection, isRefused: false, now);

        // While messages use Akka's remoting, an answer wouldn't follow all of them.
        if (result.Runs && Link.Route.State != RouteState.Plain)
            Ask();
    }

    private async Task<(bool Runs, string? TlsProblem)> RunsAsync(bool isSettling)
    {
        using var timeout = new CancellationTokenSource();
        try
        {
            // A node that responds over UDP has ActorUdp. One that doesn't may have a wrong certificate, and Akka ends a node whose
            // TLS handshake over TCP fails. So a connection without a handshake isn't tried with TLS either.
            var tls = remoting.Tls?.DialsTls == true ? remoting.Tls : null;
            if (tls is not null && !AllowsUdp)
                return (true, null);
            if (tls is not null && !isSettling && await RespondsOverUdpAsync(addresses: 1).ConfigureAwait(false))
                return default;

            // .NET would look up the name on a thread of the pool, which a silent name server blocks.
            timeout.CancelAfter(_checkTimeout);
            var addresses = IPAddress.TryParse(Link.Peer.Host, out var literal)
                ? [literal]
                : await SystemNetwork.Instance.Resolve(Link.Peer.Host).WaitAsync(timeout.Token).ConfigureAwait(false);
            if (tls is not null)
            {
                var refusal = await tls.CheckOverTcpAsync(Link.Peer, timeout.Token).ConfigureAwait(false);
                return (refusal is null, refusal?.Text);
            }
            using var tcp = new TcpClient();
            await tcp.ConnectAsync(addresses, Link.Peer.Port, timeout.Token).ConfigureAwait(false);
            return (true, null);
        }
        catch (Exception e)
            when (e is AuthenticationException or SocketException or IOException or OperationCanceledException or ArgumentException)
        {
            // Otherwise it is down, or has just stopped.
            return (false, (e as AuthenticationException)?.Message);
        }
    }

    private void Ask()
    {
        Forget();
        questions[_question = $"{Core.NewId()}"] = this;

        // While Akka doesn't connect to a node, its dead letters answer that no actor exists there. The system guardian exists at
        // each node, so the answer about it shows who answers.
        foreach (var peer in Node.Peers)
        {
            using var behindMessages = peer.PlainLock.EnterScope();
            var guardian = UdpActorRef.At(remoting, peer.Address, RemotingInternals.Guardian);
            foreach (var actor in (UdpActorRef[])[SupervisorAt(peer.Address), guardian])
                remoting.TrySendPlain(new Identify($"{_question} {actor.Path}"), Core.Supervisor, actor);
        }
    }

    private void OnAnswer(string question, ActorPath actor, bool exists, MonotonicNanos now)
    {
        if (question != _question)
            return;
        if (actor.Name == Supervisor && exists)
        {
            Forget();

            // The path without UID remains valid when the node restarts.
            if (Link.OnSecondPathFound(now))
                Detour = new ArrivalPath(socket, new ActorAddress(SupervisorAt(actor.Address)));
        }
        else if (actor.Name == Supervisor)
        {
            _empty.Add(actor.Address);
        }
        else if (exists && _empty.Contains(actor.Address))
        {
            Forget();
            Node.OnTransportMissing(actor.Address, now);
        }
    }

    private UdpActorRef SupervisorAt(Address system) => UdpActorRef.At(remoting, system, RemotingInternals.Guardian, Supervisor);

    private void Forget()
    {
        questions.TryRemove(_question ?? "", out _);
        _question = null;
        _empty.Clear();
    }
}
