namespace ActorUdp.Remote.Failover;

/// <summary>All that fast failover uses of its node.</summary>
internal sealed record FailoverContext(
    LocalNode Local, RemotePeers Peers, RemoteRefs Refs, AkkaEntrance Entrance, ILiveness Liveness, ITestLinks? TestLinks);
