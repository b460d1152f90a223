using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using BenchmarkDotNet.Attributes;

namespace ActorUdp.Workbench.Micro;

/// <summary>
/// Both ends of a connection without a network: queue, datagrams with checksums, acknowledgements, congestion control,
/// reassembly. Figures are for one message.
/// </summary>
public class ConnectionBenchmarks
{
    private const int Messages = 1_000;
    private const int InFlight = 200;

    private readonly byte[] _datagram = new byte[Datagram.MaximumSize];
    private OutboundConnection _outbound = null!;
    private InboundConnection _inbound = null!;
    private MonotonicNanos _now = new(MonotonicNanos.PerSecond);
    private ulong _ids;
    private byte[] _message = [];

    [Params(100, 1_024, 60_000)]
    public int Size { get; set; }

    [GlobalSetup]
    public void SetUp()
    {
        (var settings, var identity) = (ProtocolSettings.Default, new LocalIdentity(22, "c", "listener", ""));
        var listener = new ListenerHandshake(
            settings, identity, new byte[Cookie.KeySize], ListenerHandshake.DeriveResetKey("c", ""));
        _outbound = new OutboundConnection(settings, new LocalIdentity(11, "c", "dialer", ""), () => ++_ids, 1, _now);
        _outbound.Open(_now);

        // Hello, Retry with a cookie, Hello with the cookie, Welcome.
        HelloInfo? dialer = null;
        while (dialer is null)
        {
            (_, var length, dialer) = listener.OnHello(
                _datagram[.._outbound.PollTransmit(_datagram, _now)], "source"u8, _now, _datagram);
            _outbound.OnDatagram(new(_datagram.AsSpan(0, length), _now));
        }
        _inbound = new InboundConnection(settings, identity, dialer, ++_ids, listener.TokenOf(_ids), _now);
        _outbound.OnDatagram(new(_datagram.AsSpan(0, _inbound.WriteWelcome(_datagram)), _now));
        _message = new byte[Size];
    }

    [Benchmark(OperationsPerInvoke = Messages)]
    public int SendAndReceive()
    {
        int channel = Size > 4_096 ? LaneIds.Bulk : LaneIds.FirstOrdinary;
        int sent = 0, received = 0;
        while (received < Messages)
        {
            while (sent < Messages && sent - received < InFlight
                && _outbound.Send(new OutboundMessage { Lane = channel, Body = _message }, out _) == SendResult.Accepted)
            {
                sent++;
            }
            int length;
            while ((length = _outbound.PollTransmit(_datagram, _now)) > 0)
                _inbound.OnDatagram(new(_datagram.AsSpan(0, length), _now));
            while (_inbound.PollMessage(out _))
                received++;
            _now = _now.Plus(MonotonicNanos.PerMillisecond);
            while ((length = _inbound.PollTransmit(_datagram, _now)) > 0)
                _outbound.OnDatagram(new(_datagram.AsSpan(0, length), _now));
        }
        return received;
    }
}
