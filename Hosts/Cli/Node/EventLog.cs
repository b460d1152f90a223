using System.Text.Json.Nodes;
using ActorUdp.Cli.Console;

namespace ActorUdp.Cli.Node;

/// <summary>Writes the transport's events as text or JSON.</summary>
internal static class EventLog
{
    /// <summary>Returns the text of an event. Null if it isn't shown.</summary>
    public static string? Describe(object happened) => happened switch
    {
        PeerConnected e => $"connected to {e.Peer} ({Human.Clean(e.NodeName)})",
        PeerAccepted e => $"accepted a connection from {e.Peer} ({Human.Clean(e.NodeName)})",
        PeerUnreachable e => $"{e.Peer} is unreachable ({e.Reason})",
        PeerReachable e => $"{e.Peer} is reachable again",
        PeerRestarted e => $"{e.Peer} has restarted",
        PeerRejected e => $"{e.Peer} rejected this node ({e.Reason}): {Human.Clean(e.Text)}",
        TlsFailed e =>
            $"the TLS handshake {(e.IsInbound ? "that" : "with")} {e.Peer}{(e.IsInbound ? " began" : "")} failed ({e.Problem}): "
            + $"{Human.Clean(e.Text)}",
        PeerClosed e => $"{e.Peer} closed this node's connection ({e.Reason})",
        PeerLeft e => $"{e.Peer} has closed its connection ({e.Reason})",
        MessagesUndelivered e => $"{e.Count} messages ({Human.Bytes(e.Bytes)}) to {e.Peer} were not delivered ({e.Reason})",
        MessageDropped e => $"dropped a message from {e.Peer} ({e.Reason}): {Human.Clean(e.Detail)}",
        StreamReceived e =>
            $"received {Human.Clean(e.Name)} from {e.Peer}: {Human.Bytes(e.Length)} in {Human.Duration(e.Time)} "
            + $"({Human.Rate(e.Length, e.Time)})",
        StreamInterrupted e =>
            $"{Human.Clean(e.Name)} from {e.Peer} was not received ({e.Reason?.ToString() ?? "Silent"}): {Human.Clean(e.Text)}",
        EndpointRestarted e => $"restarted the {e.Kind.ToString().ToLowerInvariant()} for {e.Peer}: {e.Cause.Message}",
        ListenerRestarted e => $"restarted the listener on {e.Address}",
        SocketBufferClamped e => $"the {e.Buffer} buffer is {Human.Bytes(e.Granted)} instead of {Human.Bytes(e.Wanted)}",
        SegmentationRefused e => $"the system refused segmentation for the socket {e.Socket} ({e.Error}); sending is slower",
        _ => null,
    };

    /// <summary>Returns an event as a JSON object. Null if it isn't shown.</summary>
    public static JsonObject? ToJson(object happened)
    {
        if (Describe(happened) is not { } text)
            return null;
        var json = new JsonObject { ["event"] = happened.GetType().Name };
        if (happened is PeerEvent peer)
            json["peer"] = peer.Peer.ToString();
        var reason = happened switch
        {
            PeerUnreachable e => e.Reason.ToString(),
            PeerRejected e => e.Reason.ToString(),
            TlsFailed e => e.Problem.ToString(),
            PeerClosed e => e.Reason.ToString(),
            PeerLeft e => e.Reason.ToString(),
            MessagesUndelivered e => e.Reason.ToString(),
            MessageDropped e => e.Reason.ToString(),
            StreamInterrupted e => e.Reason?.ToString() ?? "Silent",
            _ => null,
        };
        if (reason is not null)
            json["reason"] = reason;
        switch (happened)
        {
            case MessagesUndelivered undelivered:
                json["count"] = undelivered.Count;
                break;
            case StreamReceived received:
                json["name"] = received.Name;
                json["bytes"] = received.Length;
                break;
            case StreamInterrupted interrupted:
                json["name"] = interrupted.Name;
                break;
            case EndpointRestarted restarted:
                json["kind"] = restarted.Kind.ToString();
                break;
            case SocketBufferClamped clamped:
                json["buffer"] = clamped.Buffer;
                json["wanted"] = clamped.Wanted;
                json["granted"] = clamped.Granted;
                break;
        }
        json["text"] = text;
        return json;
    }
}
