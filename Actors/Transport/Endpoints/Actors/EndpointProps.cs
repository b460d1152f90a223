using ActorUdp.Diagnostics;
using ActorUdp.Messaging;

namespace ActorUdp.Endpoints;

/// <summary>
/// Describes new sender and receiver actors. Each instance gets the same arguments, so they are what a restart keeps.
/// </summary>
internal sealed class EndpointProps(
    NodeServices services, EndpointThreads threads, OutboundLinks outbound, InboundLinks inbound, RecipientRegistry recipients,
    MeteredNode metered, IAkkaReceivers? remoting)
{
    public Props SenderOf(OutboundLink link)
    {
        var restarts = new RestartBudget(services.Settings);
        return OrdinaryDispatcher.For(LocalProps.Of(() => new PeerSender(link, restarts, outbound, inbound, metered)));
    }

    public Props ReceiverOf(InboundLink link)
    {
        var restarts = new RestartBudget(services.Settings);
        var messages = new InboundMessages(link, new MessageDecoder(link, recipients, outbound, threads.HandlerLock), remoting);
        return OrdinaryDispatcher.For(LocalProps.Of(() => new PeerReceiver(link, restarts, messages, inbound, outbound)));
    }
}
