using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Simulation.Upgrades;

/// <summary>
/// A process that receives through Akka's own remoting. It has this transport from its start, a little later, or never. It checks
/// that no message overtakes another one of its lane, or any other one in Akka's remoting.
/// </summary>
internal sealed class UpgradedProcess
{
    private readonly UpgradeRun _run;
    private readonly LocalIdentity _identity;
    private readonly ListenerHandshake _listener;
    private readonly TimeSpan _akkaDelay;
    private readonly int[] _lastOfLane = [.. Enumerable.Repeat(-1, UpgradeRun.Lanes)];
    private readonly byte[] _buffer;
    private InboundConnection? _connection;
    private int _lastOverAkka = -1;
    private bool _hasEnded;
    private bool _isAssociated;

    public UpgradedProcess(UpgradeRun run)
    {
        _run = run;
        _identity = new(run.NewId(), "", "receiver", "receiver:1");
        _listener = new(run.Settings, _identity, new byte[Cookie.KeySize], new byte[Cookie.KeySize]);
        _buffer = new byte[run.Settings.LargestDatagram];
        _akkaDelay = run.Seconds(0.3);
        var kind = run.Random.Next(3);
        run.Note($"a process starts, and its transport {kind switch { 0 => "never", 1 => "at once", _ => "later" }}");
        if (kind != 0)
            Later(kind == 1 ? TimeSpan.Zero : run.Seconds(4), StartTransport);
    }

    public bool HasTransport { get; private set; }

    public void End()
    {
        _hasEnded = true;
        if (_isAssociated)
            _run.Sender.OnDisassociated();
    }

    /// <summary>Akka's own remoting delivers a message.</summary>
    public void SendOverAkkaRemote(int number, int lane) => OverAkka(() =>
    {
        if (number < _lastOverAkka)
            throw new SimulationException($"upgrade: message {_lastOverAkka} overtakes {number} in Akka's remoting");
        _lastOverAkka = number;
        Deliver(number, lane, "Akka's remoting");
    });

    /// <summary>Asks behind the messages in Akka's own remoting whether the process has this transport.</summary>
    public void Ask(Action<bool> onAnswer) => OverAkka(() =>
    {
        var hasTransport = HasTransport;
        Later(_akkaDelay, () => onAnswer(hasTransport));
    });

    /// <summary>Receives a datagram, and returns the answers.</summary>
    public IEnumerable<byte[]> OnDatagram(byte[] datagram)
    {
        var now = _run.Clock.Now;
        if (Datagram.Open(datagram, out var header, out _) != Verdict.Ok)
            throw new SimulationException("upgrade: a datagram is damaged");
        if (header.Type == PacketType.Hello)
            return [_buffer[..OnHello(datagram, now)]];
        if (_connection is not { } connection || connection.LocalConnectionId != header.ConnectionId)
            return [_buffer[.._listener.WriteReset(_buffer, header.ConnectionId, datagram.Length)]];
        connection.OnDatagram(new(datagram, now));
        while (connection.PollMessage(out var message))
            Deliver(BitConverter.ToInt32(message.Payload.Span), message.Lane - LaneIds.FirstOrdinary, "the connection");
        connection.FlushAcknowledgements(now);
        List<byte[]> answers = [];
        while (connection.PollTransmit(_buffer, now) is > 0 and var length)
            answers.Add(_buffer[..length]);
        return answers;
    }

    private int OnHello(byte[] datagram, MonotonicNanos now)
    {
        var result = _listener.OnHello(datagram, [1], now, _buffer);
        if (result.Dialer is not { } dialer)
            return result.ReplyLength;
        if (_connection?.Peer.ConnectionId != dialer.ConnectionId)
        {
            var id = _run.NewId();
            _connection = new(_run.Settings, _identity, dialer, id, _listener.TokenOf(id), now);
        }
        return _connection.WriteWelcome(_buffer);
    }

    private void StartTransport()
    {
        HasTransport = true;
        Later(_run.Seconds(0.5), () =>
        {
            _run.Note("the process sends a message over its transport");
            _run.Sender.OnDialedBy(_identity.Uid);
        });
    }

    private void Deliver(int number, int lane, string path)
    {
        _run.Note($"message {number} arrives on lane {lane} through {path}");
        _run.OnDelivered(number);
        if (number < _lastOfLane[lane])
            throw new SimulationException($"upgrade: message {_lastOfLane[lane]} overtakes {number} on lane {lane}");
        _lastOfLane[lane] = number;
    }

    private void OverAkka(Action arrive)
    {
        _isAssociated = true;
        Later(_akkaDelay, arrive);
    }

    private void Later(TimeSpan delay, Action action) => _run.Clock.After(delay, () =>
    {
        if (!_hasEnded)
            action();
    });
}
