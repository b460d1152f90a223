using ActorUdp.Configuration;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using Akka.Dispatch.SysMsg;

namespace ActorUdp.Remote;

/// <summary>Starts the actors of the cluster's features, and passes on to them what happens in this node. Thread-safe.</summary>
internal sealed class ClusterFeatures(UdpRemoting remoting) : IClusterFeatures
{
    private IActorRef? _members;

    // Null without that setting.
    private IActorRef? _failover;

    /// <summary>Null if <c>lossless-hand-off</c> is off, or can't work.</summary>
    public HandOffContext? HandOff { get; private set; }

    public Features Prepare(UdpSettings settings)
    {
        const string Consequence = "The feature is off, so messages may be lost when a shard moves.";
        if (!settings.LosslessHandOff || !HandOffInternals.Feature(remoting.System).CheckOrWarn(remoting.Log, Consequence))
            return Features.None;
        HandOff = new HandOffContext(remoting);
        return Features.HandOff;
    }

    /// <summary>Called once, when the cluster has started.</summary>
    public void Start()
    {
        _members = remoting.System.SystemActorOf(ClusterPeers.Props(remoting), "actor-udp-cluster");
        if (!remoting.Core.Settings.FastFailover)
            return;
        FailoverInternals.Feature(remoting.System).Require();
        _failover = remoting.System.SystemActorOf(FastFailover.Props(remoting), FastFailover.Name);
    }

    /// <summary>This node has created an actor.</summary>
    public void OnActorCreated(IActorRef actor, Props props)
    {
        if (_failover is not null && FailoverInternals.IsHost(props))
            _failover.Tell(new FastFailover.HostStarted(actor, props), ActorRefs.NoSender);
    }

    public bool Owns(string path) => path == FastFailover.Path && remoting.Core.Settings.FastFailover;

    public bool TryTake(object message, IActorRef? sender, UdpActorRef recipient)
    {
        if (_failover is null || sender is null || !FailoverInternals.IsHandOverToMe(message))
            return false;
        _failover.Tell(new FastFailover.HandOverAsked(message, recipient, sender), ActorRefs.NoSender);
        return true;
    }

    public void OnSystemMessage(ISystemMessage message)
    {
        if (_failover is not null && FastFailover.RegionWatched.Of(message) is { } watched)
            _failover.Tell(watched, ActorRefs.NoSender);
    }

    public void OnRemovedBy(PeerAddress name, AkkaUid uid) =>
        _members?.Tell(new ClusterPeers.RemovedBy(name, uid), ActorRefs.NoSender);
}
