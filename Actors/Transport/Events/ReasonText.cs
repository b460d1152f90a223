using System.Net.Sockets;
using ActorUdp.Configuration;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;

namespace ActorUdp;

/// <summary>
/// The words for what can be wrong with a peer, for log lines, exceptions, health checks and the dashboard. Alerts and
/// docs/troubleshooting.md quote them.
/// </summary>
internal static class ReasonText
{
    /// <summary>Why messages that wait for a node of a cluster are given up. The log names the node before that.</summary>
    public const string NodeQuarantined = "the node is quarantined";

    /// <inheritdoc cref="NodeQuarantined"/>
    public const string NodeRemoved = "the cluster has removed the node";

    /// <inheritdoc cref="NodeQuarantined"/>
    public const string NodeShutDown = "the node has shut down";

    /// <inheritdoc cref="NodeQuarantined"/>
    public const string NodeTlsFailed = "the TLS handshake with the node has failed";

    /// <inheritdoc cref="NodeQuarantined"/>
    public const string NodeSilent = "the node doesn't answer";

    // A Hello, and the headers of UDP and IP.
    private static readonly string _smallestMtu = $"{Datagram.HelloMinimumSize + 28} (IPv6: {Datagram.HelloMinimumSize + 48})";

    /// <summary>Why a peer can't be reached.</summary>
    /// <param name="reason">The reason.</param>
    /// <param name="peer">The name of the peer.</param>
    public static string Of(UnavailableReason reason, string peer) => reason switch
    {
        UnavailableReason.Refused => $"nobody listens at {peer}",
        UnavailableReason.NoRoute => $"this machine can't reach {peer}",
        UnavailableReason.Timeout => $"no answer from {peer}",
        UnavailableReason.Silent => $"{peer} has stopped answering",
        UnavailableReason.Unresolvable => $"the host name of {peer} does not resolve",
        UnavailableReason.Rejected => $"{peer} rejected the connection",
        UnavailableReason.TlsFailed => $"the TLS handshake with {peer} failed",
        UnavailableReason.Closed => $"{peer} closed the connection",
        _ => "this node is shutting down",
    };

    /// <summary>Why a host name can't be used.</summary>
    /// <param name="host">The name.</param>
    /// <param name="problem">What the name server or the system says.</param>
    public static string OfName(string host, string problem) => $"the host name '{host}' does not resolve: {problem}";

    /// <summary>Why messages to a peer may be lost, although its connection accepted them.</summary>
    public static string Of(UndeliveredReason reason, string peer) => reason switch
    {
        UndeliveredReason.GaveUp => $"{peer} didn't answer for too long (actor-udp.give-up-timeout)",
        UndeliveredReason.PeerRestarted => $"{peer} has restarted",
        UndeliveredReason.Rejected => $"{peer} refuses the connection",
        UndeliveredReason.ClosedByPeer => $"{peer} has closed the connection",
        UndeliveredReason.Closed => $"{peer} didn't answer before this node closed the connection",
        UndeliveredReason.TooLarge => $"{peer} refuses a message that exceeds its actor-udp.maximum-message-size",
        UndeliveredReason.Displaced => $"{peer} doesn't answer, and other nodes need the memory of its messages",
        _ => $"{peer} has lost the connection ({reason})",
    };

    /// <summary>Why messages use TCP, and what to do.</summary>
    /// <param name="peer">The name of the peer.</param>
    /// <param name="port">Its port.</param>
    /// <param name="hasSmallMtu">
    /// Whether the system refuses to send even the smallest Hello over UDP, because of its size.
    /// </param>
    public static string OfTcp(string peer, int? port, bool hasSmallMtu) => hasSmallMtu
        ? $"The MTU of the network to {peer} is too small for UDP. Messages to it use TCP. "
            + $"To use UDP, raise the MTU of this machine's interface, such as a VPN, to {_smallestMtu}."
        : $"{peer} doesn't respond over UDP. Messages to it use TCP until it does. "
            + "Either the network drops the datagrams, or a proxy is in between, or the node is overloaded. "
            + $"Check that UDP port {port} is open in both directions, for datagrams of {Datagram.HelloMinimumSize} bytes.";

    /// <summary>A peer has connected over TCP, but not from the source of its datagrams.</summary>
    public static string OfProxy(string peer, System.Net.IPAddress source) =>
        $"The datagrams of {peer} come from {source}, which hasn't reached this node's TCP port. So UDP stays closed, and "
        + "messages use TCP. That is normal behind a proxy, such as a sidecar or a tunnel. To use UDP there, set "
        + "actor-udp.tls.mode = require, or actor-udp.path = udp. This isn't logged for further nodes.";

    /// <summary>Messages stay on TCP, although the peers answer probes over UDP.</summary>
    public static string OfRepeatedFailure(string peers) =>
        $"UDP to {peers} answers probes, but has repeatedly stopped delivering data. Messages use TCP. "
        + "UDP is tried again after growing waits of up to 4 minutes. Check for a firewall that cuts or filters UDP flows.";

    /// <summary>The path to some peers loses batches.</summary>
    public static string OfBatches(string peers) =>
        $"UDP batches to {peers} were lost much more often than single datagrams. This node now sends single ones, "
        + "which takes more processor time, and tries batches again from time to time. "
        + "Check the network driver and overlay, or set actor-udp.batch-io = off.";

    /// <summary>A connected node has become silent, and messages wait for it.</summary>
    /// <param name="peer">The name of the peer.</param>
    /// <param name="limit">How long the messages wait.</param>
    public static string OfSilence(string peer, TimeSpan limit) =>
        $"{Of(UnavailableReason.Silent, peer)}. Messages to it wait for {SettingUnits.Format(limit)} at most "
        + "(actor-udp.give-up-timeout). "
        + "Akka gives them up earlier if it watches an actor there, or removes the node from the cluster. "
        + "Check that the node is running, and its network.";

    /// <summary>Nodes don't answer although messages wait for them.</summary>
    public static string OfMissing(NodeNames peers, bool haveEnded) => (haveEnded, peers.IsOne) switch
    {
        (true, true) => $"No answer from {peers}. That node has ended. Start it again.",
        (true, false) => $"No answer from {peers}. These nodes have ended. Start them again.",
        (false, true) => $"No answer from {peers}. That node is silent. Check that it is running, and the network.",
        (false, false) => $"No answer from {peers}. These nodes are silent. Check that they are running, and the network.",
    };

    public static string OfBusy(NodeNames peers) => peers.IsOne
        ? $"The process of {peers} answers, but its actors don't. That node is busy. The log says why."
        : $"The processes of {peers} answer, but their actors don't. These nodes are busy. The log says why.";

    /// <summary>Messages to a node wait for a slow path that loses many datagrams.</summary>
    /// <param name="peer">The node.</param>
    /// <param name="throttle">What UDP has done.</param>
    /// <param name="rates">The last try of TCP; null if there was none.</param>
    public static string OfThrottle(string peer, Throttle throttle, PathRates? rates)
    {
        var cause = rates is { KeepsTcp: false, Tcp: > 0 }
            ? "The link is full, or loses packets: TCP wasn't clearly faster."
            : "The link is full, loses packets, or limits UDP: no try of TCP has delivered data.";
        return FormattableString.Invariant(
            $"Messages to {peer} have waited for seconds, while the network has lost {100 * throttle.Loss:0} % of the UDP ")
            + $"datagrams, and carried {OfRate(throttle.Rate)}. {cause}";
    }

    /// <summary>The result of a try of TCP, beside UDP that works.</summary>
    public static string OfChoice(string peer, PathRates rates)
    {
        var both = $"The last try of TCP has carried {OfRate(rates.Tcp)}, and UDP {OfRate(rates.Udp)} just before.";
        return rates switch
        {
            { KeepsTcp: false } => $"Long transfers to {peer} use UDP again. {both}",
            { IsCostly: true } => $"Long transfers to {peer} use TCP, because one of the two nodes has no batches for UDP.",
            _ => $"Long transfers to {peer} use TCP while that is faster. {both}",
        };
    }

    /// <summary>Messages to nodes use TCP.</summary>
    public static string OfTcp(NodeNames peers, bool onlyProbesPass)
    {
        if (onlyProbesPass)
            return OfRepeatedFailure($"{peers}");
        var (nodes, are) = peers.IsOne ? ("that node", "is") : ("these nodes", "are");
        return $"Messages to {peers} use TCP, because UDP doesn't work or {nodes} {are} overloaded. "
            + $"Open the UDP ports of {nodes} and of this one, in both directions.";
    }

    private static string OfRate(double bytesPerSecond) => FormattableString.Invariant($"{bytesPerSecond / 1_000:N0} kB/s");
}

/// <summary>Why nothing can be sent to a peer.</summary>
internal sealed record Refusal(UnavailableReason Reason, string Text)
{
    /// <summary>The reason for an error of the system; null if it says that nobody listens.</summary>
    /// <param name="host">The host that was dialed.</param>
    /// <param name="peer">The name of the peer.</param>
    /// <param name="error">The error.</param>
    public static Refusal? Of(string host, string peer, SocketError error)
    {
        var problem = new SocketException((int)error).Message;
        return error switch
        {
            SocketError.ConnectionRefused or SocketError.ConnectionReset => null,
            SocketError.HostNotFound or SocketError.TryAgain or SocketError.NoData =>
                new(UnavailableReason.Unresolvable, ReasonText.OfName(host, problem)),
            _ => new(UnavailableReason.NoRoute, $"{ReasonText.Of(UnavailableReason.NoRoute, peer)}: {problem}"),
        };
    }
}
