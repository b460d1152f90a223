using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Simulation.Nodes;

namespace ActorUdp.Specs.Core.Support;

/// <summary>Both ends of a connection. The spec moves the datagrams between them and sets the time.</summary>
internal sealed class Wired
{
    private readonly LocalIdentity _listener;
    private readonly ProtocolSettings _settings;
    private readonly byte[] _buffer = new byte[Datagram.MaximumSize];
    private ulong _lastId = 1_000;

    public Wired(
        ProtocolSettings? settings = null,
        LocalIdentity? dialer = null,
        Func<ulong, bool>? refuses = null,
        bool usesTls = false,
        TlsPolicy accepts = TlsPolicy.Allowed,
        ulong uid = 22,
        OutboundConnection? outbound = null)
    {
        _listener = new(uid, "c", "listener", "");
        _settings = settings ?? ProtocolSettings.Default;
        var tls = usesTls ? new OutboundTls(() => new FakeExchange(isDialer: true), "b:1") : null;
        Outbound = outbound
            ?? new(_settings, dialer ?? new(11, "c", "dialer", ""), () => ++_lastId, 1, Now, tls) { Refuses = refuses };
        Listener =
            new(_settings, _listener, new byte[Cookie.KeySize], ListenerHandshake.DeriveResetKey("c", "")) { Tls = accepts };
        Handshakes = new(_settings, Listener, _ => new FakeExchange(isDialer: false), () => ++_lastId);
    }

    private delegate bool Poll<T>(out T item);

    public OutboundConnection Outbound { get; }
    public ListenerHandshake Listener { get; }
    public InboundHandshakes Handshakes { get; }
    public InboundConnection? Inbound { get; private set; }
    public MonotonicNanos Now { get; private set; } = new(MonotonicNanos.PerSecond);

    public Wired Connected()
    {
        Outbound.Open(Now);
        Exchange();
        Assert.Equal(OutboundState.Established, Outbound.State);
        Events();
        return this;
    }

    public void Pass(TimeSpan time) => Now += time;
    public SendResult Send(int channel, int length) => Send(channel, length, out _);
    public SendResult Send(int channel, int length, out bool wake) =>
        Outbound.Send(new OutboundMessage { Lane = channel, Body = new byte[length] }, out wake);
    public List<byte[]> Sent() => All((out byte[] next) => (next = _buffer[..Outbound.PollTransmit(_buffer, Now)]).Length > 0);
    public List<byte[]> Answers() => All((out byte[] next) => (next = _buffer[..Inbound!.PollTransmit(_buffer, Now)]).Length > 0);
    public List<byte[]> HandshakeAnswers()
    {
        Handshakes.OnTimeout(Now);
        while (Handshakes.PollAuthenticated(out var handshake))
        {
            if (Inbound is { } known
                && (known.Peer.Uid, known.Peer.ConnectionId) == (handshake.Dialer.Uid, handshake.Dialer.ConnectionId))
            {
                handshake.Reject(RejectReason.Unspecified, "");
            }
            else
            {
                handshake.Accept(Accept(handshake.Dialer));
            }
        }
        return All((out byte[] next) => (next = _buffer[..Handshakes.PollTransmit(_buffer, Now, out _)]).Length > 0);
    }

    public List<ConnectionEvent> Events() => All<ConnectionEvent>(Outbound.PollEvent);

    /// <summary>Gives the listener's end a datagram. Returns the reply to a Hello.</summary>
    public byte[]? Arrive(byte[] datagram)
    {
        if (PacketHeader.TypeOf(datagram) == PacketType.Handshake)
        {
            Handshakes.OnDatagram(datagram, Now);
            return null;
        }
        var (_, length, hello) = Listener.OnHello(datagram, "source"u8, Now, _buffer);
        if (length == 0 && hello is null)
            Inbound?.OnDatagram(new(datagram, Now));
        if (hello is null)
            return length == 0 ? null : _buffer[..length];
        if (!hello.WantsTls)
            return _buffer[..Accept(hello).WriteWelcome(_buffer)];
        Handshakes.OnHello(hello, 0, "source", Now);
        return null;
    }

    /// <summary>Moves datagrams both ways until there are none, and returns the messages that arrived.</summary>
    public List<InboundMessage> Exchange()
    {
        for (var messages = new List<InboundMessage>(); ;)
        {
            var sent = Sent();
            foreach (var reply in sent.Select(Arrive).OfType<byte[]>())
                Outbound.OnDatagram(new(reply, Now));
            while (Inbound?.PollMessage(out var message) == true)
                messages.Add(message with { Payload = message.Payload.ToArray() });
            Pass(_settings.MaximumAckDelay);

            // The listener may be delaying an acknowledgement.
            if (sent is [] && Inbound?.NextTimeout is { } due && due.Value - Now.Value is > 0 and <= AckDelayRule.Usual)
                Now = due;
            var answers = HandshakeAnswers();
            answers.AddRange(Inbound is null ? [] : Answers());
            answers.ForEach(answer => Outbound.OnDatagram(new(answer, Now)));
            if (sent.Count + answers.Count == 0)
                return messages;
        }
    }

    private InboundConnection Accept(HelloInfo hello) =>
        Inbound = new InboundConnection(
            _settings, _listener, hello, ++_lastId, Listener.TokenOf(_lastId), Now, "source", () => ++_lastId);

    private static List<T> All<T>(Poll<T> poll)
    {
        var all = new List<T>();
        while (poll(out var item))
            all.Add(item);
        return all;
    }
}
