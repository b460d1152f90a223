using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Simulation.Checks;
using ActorUdp.Simulation.Network;
using ActorUdp.Simulation.Nodes;
using ActorUdp.Simulation.Worlds;

namespace ActorUdp.Simulation.Tracing;

/// <summary>
/// Writes one line for each event of a run: virtual time in seconds, subject, and event. The same seed gives the same lines.
/// </summary>
internal sealed class Trace(Action<string> write)
{
    public static readonly CultureInfo Culture = CultureInfo.InvariantCulture;

    private World? _world;

    public void Attach(World world) => _world = world;

    public void Fault(string what) => Write("fault", what);

    public void Note(string what) => Write("run", what);

    public void Event(SimulatedNode node, string what) => Write(node.ToString(), what);

    public void Event(SenderLink link, in ConnectionEvent e) => Write(link.ToString(), Describe(e));

    public void Event(ReceiverLink link, in InboundEvent e) =>
        Write(link.ToString(), e.Verdict == Verdict.Ok ? $"{e.Kind}" : $"{e.Kind} {e.Verdict}");

    public void Sent(in DatagramRoute route, ReadOnlySpan<byte> datagram, in LinkCounters before, in LinkCounters after)
    {
        var what = route.IsPortUnreachable ? "port unreachable" : DatagramText.Describe(datagram, _world!.Seals);
        Write($"{route.Source} > {route.Target}", what + EffectText(before, after));
    }

    public void Received(SimulatedNode node, Verdict verdict, ReadOnlySpan<byte> datagram, Address source) =>
        Write(node.ToString(), $"< {source} {DatagramText.Brief(datagram)}: {verdict}");

    public void Delivered(ReceiverLink by, MessageAccount account, in InboundMessage message) =>
        Write(by.ToString(), $"delivers {message.Payload.Length} B of account {account.Id}, {LaneText(message.Lane)}");

    public void Accepted(SenderLink link, int lane, long number, int length) =>
        Write(link.ToString(), $"accepts message {number} of {length} B, {LaneText(lane)}");

    private static string LaneText(int lane) => lane == ChannelKinds.UnreliableLane ? "unreliable" : $"channel {lane}";

    private static string EffectText(in LinkCounters before, in LinkCounters after)
    {
        if (after.CutOff > before.CutOff)
            return " !cut";
        if (after.TooLarge > before.TooLarge)
            return " !too large";
        if (after.Overflowed > before.Overflowed)
            return " !queue full";
        if (after.Lost > before.Lost)
            return " !lost";
        var fate = "";
        if (after.Duplicated > before.Duplicated)
            fate += " !duplicated";
        if (after.Reordered > before.Reordered)
            fate += " !delayed";
        if (after.Damaged > before.Damaged)
            fate += " !damaged";
        return fate;
    }

    private static string Describe(in ConnectionEvent e) => e.Kind switch
    {
        ConnectionEventKind.Connected => $"Connected to {e.PeerUid:x16} ({e.Text})",
        ConnectionEventKind.Restarted => $"Restarted from {e.OldUid:x16} to {e.PeerUid:x16}",
        ConnectionEventKind.Unreachable => $"Unreachable: {e.Unreachable}",
        ConnectionEventKind.Rejected => $"Rejected: {e.Reject} ({e.Text})",
        ConnectionEventKind.Undelivered => $"Undelivered: {e.Count} messages of {e.Bytes} B, {e.Undelivered}",
        ConnectionEventKind.Watermark => $"Watermark: channel {e.Lane} {(e.IsHighWatermark ? "high" : "low")}",
        ConnectionEventKind.ClosedByPeer => $"ClosedByPeer: {e.Close}",
        _ => e.Kind.ToString(),
    };

    // A decimal is formatted much faster than a double.
    private void Write(string who, string what) =>
        write(string.Create(Culture, $"{(_world?.Clock.NowNanos ?? 0) / 1e9m,13:f6} {who,-22} {what}"));
}

/// <summary>Describes datagrams in a trace: <c>Data #12 1200 B id 4f…: STREAM 2@0+1152 PING</c>.</summary>
internal static class DatagramText
{
    private static readonly ConcurrentDictionary<FrameType, string> _names = new();

    public static string Brief(ReadOnlySpan<byte> datagram)
    {
        var verdict = PacketHeader.Read(datagram, out var header);
        return verdict == Verdict.Ok ? $"{header.Type} #{header.PacketNumber}" : $"{datagram.Length} B";
    }

    public static string Describe(ReadOnlySpan<byte> datagram, Seals seals)
    {
        if (seals.Open(datagram, out var header, out var body) != Verdict.Ok)
            return $"{datagram.Length} B, invalid";
        var text = new StringBuilder();
        text.Append(
            Trace.Culture,
            $"{PacketHeader.TypeOf(datagram)} #{header.PacketNumber} {datagram.Length} B id {header.ConnectionId:x16}");
        if (header.AckThreshold != AckThreshold.Minimum)
            text.Append(Trace.Culture, $" ack/{header.AckThreshold}");
        if (header.Type == PacketType.Data)
            AppendFrames(text, body);
        return text.ToString();
    }

    /// <summary>The name of a frame type in docs/internals/wire.md, such as PATH_CHALLENGE.</summary>
    public static string NameOf(FrameType type) =>
        _names.GetOrAdd(type, known => Regex.Replace($"{known}", "(?<=[a-z])(?=[A-Z])", "_").ToUpperInvariant());

    private static void AppendFrames(StringBuilder text, ReadOnlySpan<byte> body)
    {
        text.Append(':');
        var frames = new FrameReader(body);
        while (frames.TryNext(out var frame, out _))
            Append(text, frame);
    }

    private static void Append(StringBuilder text, in Frame frame)
    {
        switch (frame.Type)
        {
            case FrameType.Stream:
                text.Append(Trace.Culture, $" STREAM {frame.Lane}@{frame.Offset}+{frame.Data.Length}");
                break;
            case FrameType.Window:
            case FrameType.Blocked:
                text.Append(Trace.Culture, $" {NameOf(frame.Type)} {frame.Lane}@{frame.Offset}");
                break;
            case FrameType.Budget:
                text.Append(Trace.Culture, $" BUDGET {frame.Budget.Bytes}, {frame.Budget.Overflows} overflows");
                break;
            case FrameType.Datagram:
                text.Append(Trace.Culture, $" DATAGRAM {frame.Data.Length}");
                break;
            case FrameType.Close:
                text.Append(Trace.Culture, $" CLOSE {frame.CloseReason}");
                break;
            case FrameType.Ack:
                AppendAck(text, frame.Ack);
                break;
            default:
                text.Append(' ').Append(NameOf(frame.Type));
                break;
        }
    }

    private static void AppendAck(StringBuilder text, in AckFrame ack)
    {
        text.Append(" ACK");
        foreach (var range in ack)
        {
            if (range.Smallest == range.Largest)
                text.Append(Trace.Culture, $" {range.Largest}");
            else
                text.Append(Trace.Culture, $" {range.Largest}-{range.Smallest}");
        }
    }
}
