using System.Net;
using System.Net.Sockets;
using ActorUdp.Protocol;
using ActorUdp.Sockets;

namespace ActorUdp.Endpoints;

/// <summary>
/// What all second paths have in common: attempts and probes run on the thread pool, one at a time, and the sender's next turn gets
/// the result. A probe is a single Hello, which creates nothing at the peer. Owned by the sender actor.
/// </summary>
internal abstract class SecondPath(PeerLink link) : ISecondPath
{
    private static readonly TimeSpan _probeTimeout = TimeSpan.FromSeconds(1);

    private bool _isBusy;

    /// <summary>Where datagrams travel instead of UDP, or null. Any thread may read it.</summary>
    public ArrivalPath? Detour
    {
        get => Flow is { } alias ? Core.Peers.PathTo(alias) : field;
        protected set;
    }

    /// <summary>The alias of the peer's process while its own flow is the second path; otherwise null.</summary>
    public PeerAddress? Flow { get; private set; }

    /// <summary>Whether the system refused to send even the smallest Hello over UDP, because of its size.</summary>
    public bool HasSmallMtu { get; set; }

    /// <summary>Whether the peer can't be asked over UDP, because the turn that opens the sender's socket hasn't run yet.</summary>
    public bool AwaitsUdpSocket { get; set; } = true;

    /// <summary>Where the peer has answered a probe over UDP, until the sender's socket uses that address.</summary>
    public Resolved? Answered { get; set; }

    /// <summary>A hint that doesn't lead to its process: another one answers there, or the peer answers only elsewhere.</summary>
    public Hint? FalseHint { get; set; }

    /// <summary>Why the last attempt has failed, if a refusal over UDP says less; null after a successful one.</summary>
    public Refusal? Problem { get; protected set; }

    /// <summary>Whether the TCP port has accepted a connection, on which no answer has arrived.</summary>
    public bool IsPortOpen => Problem?.Reason == UnavailableReason.Refused;

    /// <summary>Whether the peer's TCP port has refused the last attempt.</summary>
    public bool IsPortClosed { get; protected set; }

    public abstract RouteFacts Facts { get; }

    public virtual bool AllowsUdp => !Core.Listener.IsDisabled;

    public virtual bool IsClosed => Flow is not null && Detour is null;

    protected PeerLink Link => link;

    protected TransportCore Core => link.Core;

    public abstract void Try();

    public virtual void Leave()
    {
        Flow = null;
        Detour = null;
    }

    /// <summary>Datagrams use the flow of the peer's process, until its address answers again.</summary>
    public void UseFlow(PeerAddress alias, MonotonicNanos now)
    {
        if (!link.Turn.Routing.OnFlowFound(link.Connection, now))
            return;
        link.DialLimits.OnAnswered();
        Flow = alias;
        Problem = null;
        link.NeedsTcp |= link.UsesTcp;
    }

    public void ProbeUdp() => Run(() => RespondsOverUdpAsync(addresses: 4, link.Connection.RemoteUid), (responds, now) =>
    {
        if (Detour is not null && (!responds || link.Route.Fire(RouteInput.UdpAnswered, now)))
            OnProbed(responds);
    });

    /// <summary>The link is removed.</summary>
    public virtual void OnRemoved()
    {
    }

    /// <summary>The peer was asked over UDP while this path was in use.</summary>
    protected abstract void OnProbed(bool responds);

    /// <summary>Starts work, unless other work hasn't ended. Not on the transport's thread, because sockets call listeners.</summary>
    protected void Run<T>(Func<Task<T>> work, Action<T, MonotonicNanos> finish)
    {
        if (_isBusy)
            return;
        _isBusy = true;
        Task.Run(work).ContinueWith(
            ended => link.Post(now =>
            {
                _isBusy = false;
                if (!link.IsRemoved)
                    finish(ended.GetAwaiter().GetResult(), now);
            }),
            TaskScheduler.Default);
    }

    /// <summary>Whether the peer responds over UDP.</summary>
    /// <param name="addresses">How many addresses are asked in turn: the one that it has connected from, and those of its name.</param>
    /// <param name="uid">The process that must answer; 0: any.</param>
    protected async Task<bool> RespondsOverUdpAsync(int addresses, ulong uid = 0)
    {
        var hint = PeerLocation.HintFor(link);
        List<IPAddress> asked = [];
        try
        {
            while (asked.Count < addresses)
            {
                var found = await ResolveAsync(asked.LastOrDefault(), avoidsCurrent: true, hint).ConfigureAwait(false);
                if (asked.Contains(found.EndPoint.Address) || PeerLocation.Find(link, found.EndPoint) is not { } endPoint)
                    break;
                if (await AskAtAsync(endPoint).ConfigureAwait(false) is not 0 and var answered
                    && (uid == 0 || uid == answered) && (found.Hint is null || found.Hint.Uid == answered))
                {
                    (Answered, FalseHint) = (found, asked.Contains(hint?.Address!) ? hint : null);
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

    /// <inheritdoc cref="HostNames.Resolve"/>
    protected Task<Resolved> ResolveAsync(IPAddress? current, bool avoidsCurrent, Hint? hint = null) =>
        HostNames.Resolve(Core.Environment.Network, Core.Listener.NameFamily, link.Peer, current, avoidsCurrent, hint);

    /// <summary>Asks who responds to a socket, whose datagrams a <see cref="DatagramRouter"/> receives.</summary>
    /// <returns>The UID of the process; 0 if nobody responds.</returns>
    protected async Task<ulong> AskAsync(IDatagramSocket socket, SocketAddress to, Task? refused = null)
    {
        var dial = Core.Handshakes.NewConnection(link.Peer);
        dial.Open(Core.Clock.Now);
        var hello = new byte[Core.Protocol.LargestDatagram];
        var length = dial.PollTransmit(hello, Core.Clock.Now);
        var answer = Core.Handshakes.Probes[dial.LocalConnectionId] = new(TaskCreationOptions.RunContinuationsAsynchronously);
        var error = socket.SendTo(hello.AsSpan(0, length), to);
        if (socket is not StreamSocket)
            HasSmallMtu = error == SocketError.MessageSize;
        if (error == SocketError.Success)
        {
            Task ended = Task.WhenAny(answer.Task, refused ?? answer.Task);
            await ended.WaitAsync(_probeTimeout, Core.Environment.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        Core.Handshakes.Probes.TryRemove(dial.LocalConnectionId, out _);
        return answer.Task.IsCompleted ? await answer.Task.ConfigureAwait(false) : 0;
    }

    /// <summary>Asks with a socket like that of the peer's sender.</summary>
    private async Task<ulong> AskAtAsync(IPEndPoint endPoint)
    {
        if (link.SharesSocket)
            return await AskAsync(Core.Listener, Core.Listener.AddressOf(endPoint)).ConfigureAwait(false);
        try
        {
            using var socket = Core.Environment.Network.Connect(endPoint, Core.Buffers, Core.MaximumDatagram);
            var refused = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            socket.Start(new DatagramRouter(Core, socket, owner: null, static _ => { }) { Refused = refused });
            return await AskAsync(socket, endPoint.Serialize(), refused.Task).ConfigureAwait(false);
        }
        catch (SocketException)
        {
            return 0;
        }
    }
}
