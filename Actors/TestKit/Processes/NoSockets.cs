using Akka.IO;

namespace ActorUdp.TestKit.Processes;

/// <summary>Takes the place of the extensions of Akka.IO, so that each use of them fails.</summary>
internal static class NoSockets
{
    private const string Problem =
        "Akka.IO would open a real socket. Leave the part that uses it, such as Petabridge.Cmd, out of this test.";

    public static void Install(ActorSystem system)
    {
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

    private sealed class Refusal<T> : ExtensionIdProvider<T>
        where T : class, IExtension
    {
        public override T CreateExtension(ExtendedActorSystem system) => throw new NotSupportedException(Problem);
    }
}
