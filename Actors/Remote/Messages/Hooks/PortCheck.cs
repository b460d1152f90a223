using System.Net;
using System.Net.Sockets;

namespace ActorUdp.Remote.Messages;

/// <summary>What a connection to the TCP port of an Akka node has shown. Without any property: nothing.</summary>
/// <param name="Runs">Whether Akka's own remoting may connect.</param>
/// <param name="IsClosed">Whether the network has said that there is no such port or host.</param>
/// <param name="IsLate">Whether the port has neither accepted nor refused the connection in time.</param>
/// <param name="TlsProblem">Why the TLS handshake has failed.</param>
/// <param name="IsNode">Whether the other end of that handshake has behaved like a node, and not like another server.</param>
/// <param name="HasTransport">Whether a node with ActorUdp has accepted this one.</param>
/// <param name="IsOtherNode">Whether the node there has said that it has another address.</param>
/// <param name="Error">Why the port counts as closed.</param>
internal readonly record struct PortCheck(
    bool Runs = false, bool IsClosed = false, bool IsLate = false, string? TlsProblem = null, bool IsNode = false,
    bool HasTransport = false, bool IsOtherNode = false, SocketError Error = SocketError.ConnectionRefused);

/// <summary>Connects to the TCP ports of other nodes, apart from Akka's own remoting. Thread-safe.</summary>
internal interface IPortChecker
{
    /// <summary>Connects to a node, and checks its certificate.</summary>
    /// <param name="peer">The node.</param>
    /// <param name="accepted">Called when the port has accepted the connection.</param>
    /// <param name="mismatch">Called, maybe after the result, if only the other node uses TLS. Null: that isn't asked.</param>
    /// <param name="keep">Takes the connection if Akka can use it. Null: it is closed.</param>
    /// <param name="doubt">Gets the port that was reached. Returns the address that its node must confirm, or null.</param>
    /// <param name="awaitsProcess">
    /// Whether the process must react. Its system also accepts connections while it is paused.
    /// </param>
    Task<PortCheck> RunAsync(
        PeerAddress peer, Action accepted, Action<string>? mismatch = null, Action<IDisposable>? keep = null,
        Func<IPEndPoint, Address?>? doubt = null, bool awaitsProcess = false);

    /// <returns>The UID of another node, or 0 if that isn't known. Null: it is the seed node, or doesn't say.</returns>
    Task<ulong?> AskForOtherAsync(Address seed, PeerAddress peer);
}
