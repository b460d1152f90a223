using ActorUdp.Endpoints;
using ActorUdp.Protocol;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// What is known about the claim of a process to an address: whether dialing leads to it, or only its flow. Thread-safe.
/// </summary>
/// <param name="table">Knows its connections.</param>
/// <param name="first">Its first connection.</param>
internal sealed class Claimant(FlowTable table, InboundLink first)
    : PeerProcess(first.Peer, first.Alias!, first.Connection.Peer.Uid)
{
    private volatile bool _wasDialed;
    private volatile bool _hadFlow;
    private volatile bool _isDelayed;
    private RemotePeer? _flow;

    /// <summary>When it has first sent a message, in nanoseconds on the transport's clock.</summary>
    public long Since { get; } = first.Services.Clock.Now.Value;

    /// <summary>The peer whose link uses its flow; null while its messages go to the peer of the address, as is usual.</summary>
    public RemotePeer? Flow => Volatile.Read(ref _flow) is { IsRetired: false } flow ? flow : null;

    /// <summary>Whether its messages wait at the peer of the address, although it has a flow.</summary>
    public bool IsDelayed => _isDelayed;

    /// <summary>Its newest connection; null if it has ended.</summary>
    public InboundLink? Connection => table.ConnectionOf(Alias);

    public Claim Claim => new(Connection?.Connection.HeardAt.Value, _wasDialed, _hadFlow);

    /// <summary>It has answered at the address.</summary>
    public void OnDialed()
    {
        _wasDialed = true;
        _hadFlow = false;
    }

    /// <summary>Its messages wait at the peer of the address, until <see cref="Use"/>.</summary>
    public void Delay() => _isDelayed = true;

    /// <summary>New messages go to the peer of its flow from now on. Called by the sender of the address.</summary>
    public void Use(RemotePeer flow)
    {
        Volatile.Write(ref _flow, flow);
        _hadFlow = true;
        _isDelayed = false;
    }

    /// <summary>They go to the peer of the address again. References then no longer keep the flow's queues in memory.</summary>
    public void Leave(RemotePeer flow) => Interlocked.CompareExchange(ref _flow, null, flow);
}
