using Akka.Dispatch.SysMsg;

namespace ActorUdp.Remote.Messages;

/// <summary>A reference to an actor that this node deploys at another one. Its parent runs here.</summary>
internal sealed class DeployedActorRef(
    RemoteRefs refs, RemotePeers peers, Address localAddress, ActorPath path,
    IInternalActorRef supervisor, Props props, Deploy deploy)
    : UdpActorRef(refs, localAddress, path, supervisor, props, deploy)
{
    private static readonly TimeSpan _pollInterval = TimeSpan.FromMilliseconds(100);

    private readonly LocalNode _local = refs.Local;
    private readonly StartingRouters _routers = refs.StartingRouters;

    public override void Start()
    {
        _routers.OnDeploying(Parent);
        base.Start();
    }

    public override void Stop()
    {
        base.Stop();
        if (Parent is ActorRefWithCell { Underlying: ActorCell parent })
            _ = ReleaseAsync(parent);
    }

    /// <summary>
    /// The parent stops this actor, and waits until it has stopped. If the whole system ends, it doesn't wait for a node that has
    /// stopped answering, because Akka would notice that only after more than 10 s.
    /// </summary>
    private async Task ReleaseAsync(ActorCell parent)
    {
        while (parent.ChildrenContainer.Contains(this))
        {
            var peer = FlowTable.FlowOf(Process) ?? peers.Find(Path.Address);
            if (_local.Provider.Guardian.Cell.ChildrenContainer.IsTerminating && peer is null or { IsMissing: true })
            {
                Parent.SendSystemMessage(new DeathWatchNotification(this, existenceConfirmed: true, addressTerminated: true));
                return;
            }
            await Task.Delay(_pollInterval, _local.Clock.Provider).ConfigureAwait(false);
        }
    }
}
