using System.Buffers;
using System.Globalization;
using System.Text.Json;
using Akka.Actor;

namespace ActorUdp.Dashboard;

/// <summary>
/// The last events of the transport. They are also recorded while no page is open, because they explain the state of the peers.
/// Thread-safe.
/// </summary>
internal sealed class RecentEvents
{
    /// <summary>Older events are forgotten.</summary>
    public const int Capacity = 200;

    /// <summary>
    /// Longer texts are cut. Peers can cause long texts, for example with names of types that this node doesn't know.
    /// </summary>
    public const int MaximumText = 1000;

    /// <summary>
    /// An event that equals one of the last few only increases its count. Otherwise, a repeated one would displace all others.
    /// </summary>
    private const int Compared = 8;

    private readonly Lock _lock = new();
    private readonly List<Entry> _entries = [];

    // The peers that have said that they shut down, until they are connected again.
    private readonly HashSet<PeerAddress> _left = [];
    private long _version;

    public RecentEvents(ActorSystem system)
    {
        IActorRef recorder;
        try
        {
            recorder = ((ExtendedActorSystem)system).SystemActorOf(Props.Create(() => new Recorder(this)));
        }
        catch (InvalidOperationException)
        {
            // The actor system is shutting down or has ended. The page says so.
            return;
        }
        system.EventStream.Subscribe(recorder, typeof(TransportEvent));
    }

    /// <summary>Changes with each event.</summary>
    public long Version => Volatile.Read(ref _version);

    public void Add(TransportEvent happened, DateTime time)
    {
        if (EventText.Of(happened) is not var (level, text))
            return;
        text = text.Length > MaximumText ? $"{text.AsSpan(0, MaximumText)}…" : text;
        var peer = (happened as PeerEvent)?.Peer.HostAndPort;
        lock (_lock)
        {
            if (IsOrderly(happened))
                level = EventLevel.Info;
            var same = _entries.FindLastIndex(
                _entries.Count - 1, Math.Min(Compared, _entries.Count), entry => entry.Peer == peer && entry.Text == text);
            var count = 1;
            if (same >= 0)
            {
                count += _entries[same].Count;
                _entries.RemoveAt(same);
            }
            else if (_entries.Count == Capacity)
            {
                _entries.RemoveAt(0);
            }
            _entries.Add(new Entry(peer, level, text, time, count));
            _version++;
        }
    }

    /// <summary>Whether a peer has shut down in order, and isn't back.</summary>
    public bool HasLeft(PeerAddress peer)
    {
        lock (_lock)
            return _left.Contains(peer);
    }

    /// <summary>Writes the events as JSON, the latest first.</summary>
    public ReadOnlyMemory<byte> Write()
    {
        Entry[] entries;
        lock (_lock)
            entries = [.. _entries];
        var buffer = new ArrayBufferWriter<byte>(4096);
        using var json = new Utf8JsonWriter(buffer);
        json.WriteStartArray();
        foreach (var entry in entries.Reverse())
        {
            json.WriteStartObject();
            json.WriteString("time", entry.Time.ToString("O", CultureInfo.InvariantCulture));
            json.WriteString("level", entry.Level.ToString().ToLowerInvariant());
            json.WriteString("peer", entry.Peer);
            json.WriteString("text", entry.Text);
            json.WriteNumber("count", entry.Count);
            json.WriteEndObject();
        }
        json.WriteEndArray();
        json.Flush();
        return buffer.WrittenMemory;
    }

    /// <summary>Whether an event only follows from an orderly shutdown.</summary>
    private bool IsOrderly(TransportEvent happened)
    {
        switch (happened)
        {
            case PeerClosed { Reason: CloseReason.Shutdown } or PeerLeft { Reason: CloseReason.Shutdown }:
                if (_left.Count >= NodeStatus.MaximumPeers)
                    _left.Clear();
                _left.Add(((PeerEvent)happened).Peer);
                return true;
            case PeerConnected connected:
                _left.Remove(connected.Peer);
                return false;
            case PeerRejected { Reason: RejectReason.ShuttingDown }:
            case MessagesUndelivered { Reason: UndeliveredReason.ClosedByPeer }:
            case PeerUnreachable or PeerRestarted:
                return _left.Contains(((PeerEvent)happened).Peer);
            default:
                return false;
        }
    }

    private sealed record Entry(string? Peer, EventLevel Level, string Text, DateTime Time, int Count);

    private sealed class Recorder(RecentEvents events) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is TransportEvent happened)
                events.Add(happened, DateTime.UtcNow);
        }
    }
}

/// <summary>How serious an event is.</summary>
internal enum EventLevel
{
    /// <summary>Nothing to do.</summary>
    Info,

    /// <summary>Something recovered.</summary>
    Good,

    /// <summary>It may need attention.</summary>
    Warning,

    /// <summary>Messages are lost, or a node can't be reached.</summary>
    Error,
}

/// <summary>The text of an event on the page, next to the peer's address.</summary>
internal static class EventText
{
    /// <returns>Null for events that the page doesn't show, because they are unimportant or too frequent.</returns>
    public static (EventLevel Level, string Text)? Of(TransportEvent happened) => happened switch
    {
        PeerConnected => (EventLevel.Good, "Outgoing connection open"),
        PeerAccepted => (EventLevel.Good, "Incoming connection open"),
        PeerReachable => (EventLevel.Good, "Answers again"),
        PeerUnreachable { Peer.WebSocketUri: not null, Reason: UnavailableReason.Refused } =>
            (EventLevel.Error, "Unreachable: the log has the reason"),
        PeerUnreachable e => (EventLevel.Error, $"Unreachable: {ReasonText.Of(e.Reason, e.Peer.HostAndPort)}"),
        PeerRestarted => (EventLevel.Warning, "Restarted"),
        PeerRejected e => (EventLevel.Error, $"Rejects this node ({e.Reason}): {e.Text}"),
        DialerRejected e => (EventLevel.Warning, $"Rejected by this node ({e.Reason}): {e.Text}"),
        TlsFailed e => (EventLevel.Error, $"TLS handshake failed ({e.Problem}): {e.Text}"),
        PeerClosed e => (EventLevel.Info, $"Outgoing connection closed by the peer ({e.Reason})"),
        PeerLeft e => (EventLevel.Info, $"Incoming connection closed by the peer ({e.Reason})"),
        MessagesUndelivered e =>
            (EventLevel.Error, $"{e.Count} {(e.Count == 1 ? "message" : "messages")} undelivered ({e.Reason})"),
        MessageDropped e => (EventLevel.Error, $"Received message dropped ({e.Reason}): {e.Detail}"),
        Watermark { Level: WatermarkLevel.High } e => (EventLevel.Warning, $"Send queue three quarters full ({e.Channel})"),
        StreamReceived e => (EventLevel.Info, $"Stream received: {e.Name}"),
        StreamInterrupted e => (EventLevel.Warning, $"Stream interrupted: {e.Name}. {e.Text}"),
        EndpointRestarted e =>
            (EventLevel.Warning, $"The {e.Kind.ToString().ToLowerInvariant()} of this node was restarted: {e.Cause.Message}"),
        ListenerRestarted => (EventLevel.Warning, "The listener was restarted"),
        _ => null,
    };
}
