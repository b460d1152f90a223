using System.Buffers.Binary;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Simulation.Nodes;
using ActorUdp.Workbench.Fuzz.Engine;

namespace ActorUdp.Workbench.Fuzz.Targets;

/// <summary>
/// The TLS handshakes of a listener with any datagrams of dialers that have valid cookies. Their number, their time and the bytes
/// sent for them must stay within limits. The input consists of steps of eight bytes.
/// </summary>
internal sealed class TlsListenerTarget
{
    private const int StepLength = 8;
    private const int Dialers = 8;

    private static readonly LocalIdentity _identity = new(22, "c", "listener", "");
    private readonly ListenerHandshake _listener =
        new(ProtocolSettings.Default, _identity, new byte[Cookie.KeySize], new byte[Cookie.KeySize]);
    private readonly byte[] _buffer = new byte[Datagram.HelloMinimumSize];
    private readonly byte[] _bytes = new byte[1_100];
    private readonly ulong[] _handshakeIds = new ulong[Dialers];
    private readonly uint[] _sent = new uint[Dialers];

    // The memory is for up to 64 exchanges. Each has some arrays with handshake data.
    public static FuzzTarget Target { get; } = new(
        "tls-listener", random => random.Bytes(StepLength * random.Between(2, 64)),
        (input, trail) => new TlsListenerTarget().Run(input, trail), 8 << 20)
    {
        MaximumLength = 64 * StepLength,
    };

    private void Run(ReadOnlySpan<byte> input, FuzzTrail trail)
    {
        var now = new MonotonicNanos(MonotonicNanos.PerSecond);
        ulong ids = 100;
        var handshakes = new InboundHandshakes(
            ProtocolSettings.Default, _listener, _ => new FakeExchange(isDialer: false), () => ++ids);
        for (; input.Length >= StepLength; input = input[StepLength..])
        {
            var dialer = input[1] % Dialers;
            if (input[0] % 4 == 0)
            {
                handshakes.OnHello(
                    new HelloInfo(11, (ulong)dialer + 1, "", "", "", 4) { WantsTls = true }, (ulong)(dialer / 2), dialer, now);
            }
            else if (input[0] % 4 == 1)
            {
                now = now.Plus(input[2] * 20 * MonotonicNanos.PerMillisecond);
            }
            else
            {
                trail.Count(Receive(handshakes, dialer, input[2..], now));
            }
            Poll(handshakes, now);
        }
        trail.See(1, handshakes.Count);
        handshakes.OnTimeout(now + ProtocolSettings.Default.HandshakeTimeout);
        Must.Hold(handshakes.Count == 0 && handshakes.NextTimeout is null, "no handshake takes longer than the timeout");
    }

    private Verdict Receive(InboundHandshakes handshakes, int dialer, ReadOnlySpan<byte> operands, MonotonicNanos now)
    {
        // The first bytes are a length, which may be plausible.
        _bytes.AsSpan().Fill(operands[1]);
        BinaryPrimitives.WriteUInt16LittleEndian(_bytes, (ushort)(operands[1] * 8));
        var length = operands[2] * 4;
        var start = (operands[0] & 1) == 0 ? _sent[dialer] : BinaryPrimitives.ReadUInt16LittleEndian(operands[3..]);
        var written = new HandshakeMessage
        {
            SourceId = (ulong)dialer + 1,
            Start = start,
            Acknowledged = (operands[0] & 2) == 0 ? 0u : operands[5] * 16u,
            Bytes = _bytes.AsSpan(0, length),
        }.Write(_buffer, _handshakeIds[dialer]);
        var verdict = handshakes.OnDatagram(_buffer.AsSpan(0, written), now);
        if (verdict == Verdict.Ok && start == _sent[dialer])
            _sent[dialer] += (uint)length;
        return verdict;
    }

    private void Poll(InboundHandshakes handshakes, MonotonicNanos now)
    {
        handshakes.OnTimeout(now);
        Must.BeAtMost(handshakes.Count, Dialers, "a dialer has one handshake");
        Must.Hold(!handshakes.PollAuthenticated(out _), "nobody is authenticated without a valid Hello inside TLS");
        while (handshakes.PollFailure(out _))
        {
        }
        int length;
        for (var sent = 0; (length = handshakes.PollTransmit(_buffer, now, out var path)) > 0; sent++)
        {
            Must.BeAtMost(sent, Dialers * 60, "a turn has an end");
            var dialer = (int)path!;
            var isDatagram = Datagram.Open(_buffer.AsSpan(0, length), out var header, out var body) == Verdict.Ok;
            var isValid = HandshakeMessage.Read(body, out var message) == Verdict.Ok;
            Must.Hold(
                isDatagram && isValid && header.ConnectionId == (ulong)dialer + 1,
                "what is sent is valid, and goes to the dialer");
            if (_handshakeIds[dialer] != message.SourceId)
                _sent[dialer] = 0;
            _handshakeIds[dialer] = message.SourceId;
        }
        Must.Hold(handshakes.NextTimeout is not { } next || next > now, "a timer that was handled is not due");
    }
}
