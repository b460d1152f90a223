using ActorUdp.Remote;

namespace ActorUdp.Specs.Remote.Paths;

/// <summary>
/// A spec with nodes that have UDP and TCP. Such specs mostly wait, so they are in several classes, which run in parallel.
/// </summary>
public abstract class TwoPathsSpec : NodesSpec
{
    // For specs that wait until messages are given up.
    private protected const string GivesUpSoon = "akka.remote.dot-netty.tcp.connection-timeout = 5 s\n";

    private protected static Task Flow(NumberedMessages[] messages) => Task.WhenAll(messages.Select(m => m.Flow()));

    private protected static Task HavePath(RemoteNode a, RemoteNode b, RemotePath path) =>
        Task.WhenAll(a.HasPath(b.Address, path), b.HasPath(a.Address, path));

    /// <summary>
    /// Opens firewalls while messages take TCP. The next datagram is a probe, up to 5 s later. The messages are paced until then,
    /// and flow at full speed while their path changes.
    /// </summary>
    private protected static void Open(NumberedMessages[] messages, params Firewall[] firewalls)
    {
        Array.ForEach(messages, m => m.Pace());
        foreach (var firewall in firewalls)
            firewall.Open(() => Array.ForEach(messages, m => m.Hurry()));
    }

    // On a busy machine, the first message over TCP needs seconds.
    private protected RemoteNode Start(string name, string settings = "", int port = 0, Firewall? firewall = null) =>
        Start(name, Remoting.Udp, $"akka.remote.dot-netty.tcp.connection-timeout = 30 s\n{settings}", port, firewall);
}
