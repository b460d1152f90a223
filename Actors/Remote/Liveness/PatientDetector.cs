using ActorUdp.Protocol;

namespace ActorUdp.Remote.Liveness;

/// <summary>The failure detectors of the cluster, or those of remote death watch.</summary>
/// <param name="Registry">Has one for each node that is monitored.</param>
/// <param name="Settings">Their section of the configuration.</param>
/// <param name="IsOfCluster">Whether they are the cluster's.</param>
internal sealed record Detectors(DefaultFailureDetectorRegistry<Address> Registry, Config Settings, bool IsOfCluster)
{
    /// <summary>In nanoseconds.</summary>
    public long Interval { get; } = MonotonicNanos.ToNanos(Settings.GetTimeSpan("heartbeat-interval"));

    /// <summary>In nanoseconds.</summary>
    public long AcceptablePause { get; } = MonotonicNanos.ToNanos(Settings.GetTimeSpan("acceptable-heartbeat-pause"));

    /// <summary>Whether they are Akka's, or the TestKit's copy of them. Those of an application are left alone.</summary>
    public bool AreAkkas => Type.GetType(Settings.GetString("implementation-class", "")) is { } type
        && (type == typeof(PhiAccrualFailureDetector) || type.FullName == "ActorUdp.TestKit.Time.VirtualFailureDetector");
}

/// <summary>
/// Surrounds Akka's failure detector for one node. It notes when heartbeats arrive, and may overrule a suspicion. It adds no
/// heartbeats, so Akka's statistics stay true. It only has this base class because Akka then tells it the address. Thread-safe.
/// </summary>
internal sealed class PatientDetector(LivenessWatch liveness, Detectors kind, PhiAccrualFailureDetector akkas)
    : PhiAccrualFailureDetector(kind.Settings, ev: null)
{
    private const long MinimumDelay = MonotonicNanos.PerSecond / 2;

    private long _heardAt;
    private Address? _node;

    // Only a heartbeat ends a suspicion.
    private volatile bool _isSuspected;

    public Detectors Kind => kind;

    /// <summary>Null before the first heartbeat.</summary>
    public Address? Node => _node;

    /// <summary>Whether Akka's own rules suspect the node.</summary>
    public bool IsOverdue => !akkas.IsAvailable;

    public bool IsSuspected => _isSuspected;

    public override bool IsMonitoring => akkas.IsMonitoring;

    public override bool IsAvailable => akkas.IsAvailable || !(_isSuspected = _isSuspected || !liveness.IsPatient(this));

    /// <summary>For how many nanoseconds the next heartbeat is overdue.</summary>
    public long DelayAt(MonotonicNanos now) => now.Value - Volatile.Read(ref _heardAt) - kind.Interval;

    /// <summary>Whether it is time to ask why. With Akka's defaults, that is 2 s after the last heartbeat.</summary>
    public bool IsLate(MonotonicNanos now) => DelayAt(now) > Math.Max(MinimumDelay, kind.AcceptablePause / 3);

    public override void HeartBeat()
    {
        akkas.Address = Address;
        akkas.HeartBeat();
        Volatile.Write(ref _heardAt, liveness.Now.Value);
        _isSuspected = false;
        if (_node is not null || Akka.Actor.Address.TryParse(Address, out _node))
            liveness.OnHeartbeat(this);
    }
}
