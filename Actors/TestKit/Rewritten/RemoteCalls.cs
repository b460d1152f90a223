using ActorUdp.TestKit.Outcomes;
using ActorUdp.TestKit.Processes;
using Akka.Remote;

namespace ActorUdp.TestKit.Rewritten;

/// <summary>Shows the messages for other nodes to the <see cref="Discards"/> of a network, with any transport.</summary>
[Replaces(typeof(RemoteTransport))]
internal static class RemoteCalls
{
    public static void Send(RemoteTransport transport, object message, IActorRef sender, RemoteActorRef recipient)
    {
        if (NodeProcess.Current is not { Discards: { } discards, System: { } system }
            || !discards.IsHopeless(transport.DefaultAddress, recipient.Path.Address)
            || Discards.ContentOf(message, recipient) is not { } content)
        {
            transport.Send(message, sender, recipient);
            return;
        }
        discards.OnHopeless(content, () =>
        {
            var held = CountHeld(system);
            transport.Send(message, sender, recipient);
            return CountHeld(system) <= held;
        });
    }

    private static long CountHeld(ActorSystem system) =>
        system.HasExtension<UdpTransport>() ? UdpTransport.Get(system).Core.Services.Remoting?.HeldMessages ?? 0 : 0;
}
