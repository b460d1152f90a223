using Akka.Cluster;

namespace ActorUdp.Remote.Failover;

/// <summary>
/// Keeps calling the address of the first seed node after its crash, as Akka's heartbeats would without fast failover. If that
/// node restarts and can't dial the other seed nodes, their connections keep it from starting a second cluster.
/// </summary>
internal sealed class FirstSeedCalls(LocalNode local, IPortChecker ports) : UntypedActor, IWithTimers
{
    public const string Name = "actor-udp-first-seed";

    // One a second. By default, Akka removes a crashed member after about 25 s.
    private const int Calls = 30;

    private readonly Cluster _cluster = Cluster.Get(Context.System);
    private int _callsLeft;

    public ITimerScheduler Timers { get; set; } = null!;

    private Address First => _cluster.Settings.SeedNodes[0];

    /// <summary>Whether the first seed node asks this node when it starts.</summary>
    public static bool AreNeeded(Cluster cluster) => cluster.Settings.SeedNodes.IndexOf(cluster.SelfAddress) > 0;

    protected override void PreStart() => _cluster.Subscribe(Self, typeof(ClusterEvent.MemberRemoved));

    protected override void PostStop() => _cluster.Unsubscribe(Self);

    protected override void OnReceive(object message)
    {
        if (message is ClusterEvent.MemberRemoved { PreviousStatus: MemberStatus.Down } removed
            && removed.Member.Address == First)
        {
            _callsLeft = Calls;
            Timers.StartPeriodicTimer(Name, new Tick(), TimeSpan.FromSeconds(1));
        }
        else if (message is Tick)
        {
            CheckPort();
        }
        else if (message is Checked { IsOpen: true })
        {
            Call();
        }
    }

    // A message to a node that isn't there would be reported, and make the health check complain.
    private void CheckPort()
    {
        if (_callsLeft-- == 0 || _cluster.State.Members.Any(member => member.Address == First))
            Timers.Cancel(Name);
        else if (local.HasTcp && AkkaAddresses.TryToPeer(First, out var peer))
            ports.RunAsync(peer, accepted: static () => { }).PipeTo(Self, success: result => new Checked(result.Runs));
        else
            Call();
    }

    private void Call() =>
        Context.ActorSelection(new RootActorPath(First) / RemotingInternals.Guardian / "remote-watcher")
            .Tell(RemoteWatcher.Heartbeat.Instance, Self);

    private sealed record Checked(bool IsOpen) : INoSerializationVerificationNeeded, IDeadLetterSuppression;

    private sealed record Tick : INoSerializationVerificationNeeded;
}
