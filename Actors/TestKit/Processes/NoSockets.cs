using ActorUdp.Remote.Internals;
using Akka.IO;

namespace ActorUdp.TestKit.Processes;

/// <summary>Takes the place of the extensions of Akka.IO. A TCP listener only seems to work, and each other use fails.</summary>
internal static class NoSockets
{
    private const string Problem = "Akka.IO would open a real socket. Leave the part that uses it out of this test.";

    public static void Install(ActorSystem system)
    {
        if (system.HasExtension<TcpExt>())
            throw new NotSupportedException(Problem);

        // Nodes without a start function also run with an Akka whose internals are unknown.
        if (TestKitInternals.Hosts.Problem() is null)
            system.RegisterExtension(new OnlyListeners());
        else
            Install<TcpExt>(system);
        Install<UdpExt>(system);
        Install<UdpConnectedExt>(system);
    }

    private static void Install<T>(ActorSystem system)
        where T : class, IExtension
    {
        if (system.HasExtension<T>())
            throw new NotSupportedException(Problem);
        try
        {
            system.RegisterExtension(new Refusal<T>());
        }
        catch (NotSupportedException)
        {
            // Akka keeps the exception, and throws it at each later use.
        }
    }

    private sealed class OnlyListeners : ExtensionIdProvider<TcpExt>
    {
        public override TcpExt CreateExtension(ExtendedActorSystem system) => TestKitInternals.TcpWith(new Manager(system));
    }

    /// <summary>It is no actor, so that a program without listeners keeps the order of its turns.</summary>
    private sealed class Manager(ExtendedActorSystem system) : MinimalActorRef
    {
        public override ActorPath Path { get; } = system.Provider.RootPath / "actor-udp-tcp";

        public override IActorRefProvider Provider => system.Provider;

        protected override void TellInternal(object message, IActorRef sender)
        {
            if (message is not Akka.IO.Tcp.Bind bind)
                throw new NotSupportedException(Problem);
            var listener = system.SystemActorOf(Props.Create(() => new UncalledListener()));
            sender?.Tell(new Akka.IO.Tcp.Bound(bind.LocalAddress), listener);
        }
    }

    /// <summary>A port that nobody calls, such as that of Petabridge.Cmd.</summary>
    private sealed class UncalledListener : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is not Akka.IO.Tcp.Unbind)
                return;
            Sender.Tell(Akka.IO.Tcp.Unbound.Instance);
            Context.Stop(Self);
        }
    }

    private sealed class Refusal<T> : ExtensionIdProvider<T>
        where T : class, IExtension
    {
        public override T CreateExtension(ExtendedActorSystem system) => throw new NotSupportedException(Problem);
    }
}
