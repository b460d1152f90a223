using ActorUdp.Endpoints;
using ActorUdp.Protocol;

namespace ActorUdp.Remote.Liveness;

/// <summary>
/// Another member, or a node that remote death watch monitors. Guarded by the lock of <see cref="LivenessWatch"/>.
/// </summary>
internal sealed class ObservedNode(
    LocalNode local, RemotePeers peers, DepartedNodes departed, bool isTested, PeerAddress name, Address address)
{
    private readonly List<PatientDetector> _detectors = [];

    public PeerAddress Name => name;

    public Address Address => Member?.Address ?? address;

    /// <summary>Null if it isn't a member.</summary>
    public MemberFacts? Member { get; set; }

    /// <summary>The member's process, or the one that was connected at the last heartbeat.</summary>
    public AkkaUid Uid { get; private set; }

    public PeerLiveness Life { get; private set; } = new(local.Services.NewId());

    /// <summary>When its <see cref="PeerLiveness.Sign"/> has last changed.</summary>
    public MonotonicNanos ChangedAt { get; set; }

    /// <summary>Whether the log has said since then that this node is patient.</summary>
    public bool IsAwaited { get; set; }

    /// <summary>Null if the cluster's heartbeats don't go to it, or the application has its own failure detector.</summary>
    public PatientDetector? ClusterDetector => _detectors.Find(detector => detector.Kind.IsOfCluster);

    /// <summary>
    /// The link that carries its heartbeats. The port of a client that can't be dialed says nothing about its process.
    /// </summary>
    public OutboundLink? Link => peers.Find(Address)?.StandIn?.Snapshot.Link ?? local.Outbound.Find(name);

    /// <summary>Whether it has closed its connection in an orderly shutdown.</summary>
    public bool HasLeft => departed.LeftAt(name) is not null;

    public bool IsConnected => Uid.IsKnown && Connected == Uid;

    /// <summary>Whether another process answers at its address.</summary>
    public bool IsReplaced => Uid.IsKnown && Connected is { IsKnown: true } connected && connected != Uid;

    /// <summary>Whether only Akka's own remoting reaches it, which can't say why heartbeats are late.</summary>
    public bool UsesAkkaRemote => peers.Find(Address) is { Snapshot.UsesAkkaRemote: true };

    private AkkaUid Connected => AkkaUid.In(Link?.Connection.Parameters.Uid ?? 0);

    public void OnHeartbeat(PatientDetector detector)
    {
        if (!_detectors.Contains(detector))
        {
            _detectors.RemoveAll(earlier => ReferenceEquals(earlier.Kind, detector.Kind));
            _detectors.Add(detector);
        }
        Follow(Member?.Uid ?? Connected);
    }

    /// <summary>Forgets the failure detectors that Akka has removed.</summary>
    /// <returns>Whether the node is still of interest.</returns>
    public bool Refresh(MonotonicNanos now)
    {
        // The registry gets a new detector after its first heartbeat.
        for (var i = _detectors.Count - 1; i >= 0; i--)
        {
            if (_detectors[i].DelayAt(now) > 0 && !_detectors[i].Kind.Registry.IsMonitoring(_detectors[i].Node!))
                _detectors.RemoveAt(i);
        }
        Follow(Member?.Uid ?? (Uid.IsKnown ? Uid : Connected));
        return Member is not null || _detectors.Count > 0;
    }

    public LifeFacts Observe(MonotonicNanos now)
    {
        var link = Link;

        // Acknowledgements pass a link that a test has cut, and only one of its ends knows about the cut.
        var heard = isTested ? null : link?.Connection.Heard;
        return new()
        {
            IsLate = _detectors.Exists(detector => detector.IsLate(now)),
            IsUnreachable = Member is { IsUnreachable: true },
            HeardAt = heard is var (uid, at) && Uid.IsKnown && AkkaUid.In(uid) == Uid ? at.Value : null,
            HasEnded = HasLeft || IsReplaced || link is { HasEnded: true },
        };
    }

    private void Follow(AkkaUid uid)
    {
        if (!uid.IsKnown || uid == Uid)
            return;
        if (Uid.IsKnown)
            Life = new(local.Services.NewId());
        Uid = uid;
    }
}
