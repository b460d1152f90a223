using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using ActorUdp.Configuration;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Security;
using ActorUdp.TestKit;
using ActorUdp.Workbench.Bench.Subjects;
using Akka.Event;
using HandshakeStream = ActorUdp.Protocol.HandshakeStream;

namespace ActorUdp.Workbench.Bench.Flood;

/// <summary>
/// Begins TLS handshakes with a node that it can't complete. Of ten, it stops three before TLS, sends only a ClientHello in
/// three, and random bytes in three. In one, its certificate isn't trusted. Only this one costs it as much as the node.
/// </summary>
internal sealed class HandshakeAttacker : ISendingEnd
{
    private const int Cycle = 10;
    private const int OfEachKind = 3;
    private const int PartSize = Datagram.HelloMinimumSize - Datagram.MinimumSize - HandshakeMessage.BytesOffset;

    /// <summary>How many complete handshakes may be under way. The node forgets older ones.</summary>
    private const int MaximumDials = 256;

    private static readonly TimeSpan _pause = TimeSpan.FromMilliseconds(1);

    private readonly PeerAddress _node;
    private readonly Socket _socket = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
    private readonly CertificateAuthority _authority = new("an unknown authority");
    private readonly X509Certificate2 _certificate;
    private readonly TransportTls _tls;
    private readonly byte[] _clientHello;
    private readonly byte[] _randomBytes = MessageContent.Create(MessageContent.Random, 600);
    private readonly ulong _uid = NewNumber();
    private readonly byte[] _buffer = new byte[ushort.MaxValue];
    private readonly byte[] _sent = new byte[Datagram.HelloMinimumSize];
    private readonly Dictionary<ulong, HandshakeStream> _dials = [];
    private readonly Queue<ulong> _dialsByAge = new();
    private readonly ConcurrentQueue<ulong> _ready = new();

    /// <param name="address">The address of the node.</param>
    public HandshakeAttacker(string address)
    {
        _node = PeerAddress.Parse(address);
        _socket.Connect(IPEndPoint.Parse(_node.HostAndPort));
        _certificate = _authority.Issue("attacker");
        var options = new TlsOptions { Certificate = () => _certificate, Validator = (_, _, _, _) => true };
        _tls = TransportTls.Create(
            new UdpSettings { TlsEnabled = true, TlsRefreshInterval = TimeSpan.FromDays(1) },
            options, NoLogger.Instance, TimeProvider.System)!;
        _clientHello = ClientHello();
    }

    private enum Kind
    {
        StopsBeforeTls,
        StopsAfterClientHello,
        SendsRandomBytes,
        IsUntrusted,
    }

    private static MonotonicNanos Now => new((long)Stopwatch.GetElapsedTime(0).TotalNanoseconds);

    /// <summary>Attacks for some time.</summary>
    /// <param name="time">The time.</param>
    /// <param name="rate">How many handshakes begin in a second.</param>
    /// <param name="cancellationToken">Ends it early.</param>
    /// <returns>How many handshakes began.</returns>
    public Task<long> FloodAsync(TimeSpan time, int rate, CancellationToken cancellationToken) =>
        Background.RunAsync(() => Flood(time, rate, cancellationToken));

    public async ValueTask DisposeAsync()
    {
        _socket.Dispose();
        foreach (var dial in _dials.Values)
            dial.Dispose();
        _tls.Dispose();
        _certificate.Dispose();
        _authority.Dispose();
    }

    private static ulong NewNumber() => (ulong)Random.Shared.NextInt64(1, long.MaxValue);

    private byte[] ClientHello()
    {
        using var written = new SemaphoreSlim(0);
        using var exchange = _tls.Dial(_node, () => written.Release());
        written.Wait();
        return _buffer.AsSpan(0, exchange.Take(_buffer)).ToArray();
    }

    private long Flood(TimeSpan time, int rate, CancellationToken cancellationToken)
    {
        long begun = 0;
        var started = Stopwatch.GetTimestamp();
        while (Stopwatch.GetElapsedTime(started) is var elapsed && elapsed < time && !cancellationToken.IsCancellationRequested)
        {
            for (; begun < elapsed.TotalSeconds * rate; begun++)
                SendHello((NewNumber() / Cycle * Cycle) + (ulong)(begun % Cycle), cookie: []);
            if (_socket.Poll(_pause, SelectMode.SelectRead))
                OnDatagram(_buffer.AsSpan(0, _socket.Receive(_buffer)));
            while (_ready.TryDequeue(out var id))
                Continue(id);
        }
        return begun;
    }

    private void OnDatagram(ReadOnlySpan<byte> datagram)
    {
        if (Datagram.Open(datagram, out var header, out var body) != Verdict.Ok)
            return;
        if (header.Type == PacketType.Retry && RetryMessage.Read(body, out var retry) == Verdict.Ok)
            SendHello(header.ConnectionId, retry.Cookie);
        else if (header.Type == PacketType.Handshake && HandshakeMessage.Read(body, out var message) == Verdict.Ok)
            OnHandshake(header.ConnectionId, message);
    }

    private void SendHello(ulong id, ReadOnlySpan<byte> cookie)
    {
        var hello = new HelloMessage
        {
            MinimumVersion = HandshakeFields.FirstVersion,
            MaximumVersion = HandshakeFields.FirstVersion,
            IsSecure = true,
            OrdinaryLanes = 1,
            Uid = _uid,
            Cookie = cookie,
        };
        _socket.Send(_sent.AsSpan(0, hello.Write(_sent, id, 0)));
    }

    private void OnHandshake(ulong id, in HandshakeMessage message)
    {
        var isFirst = message is { Start: 0, Acknowledged: 0, Bytes.IsEmpty: true };
        var kind = (Kind)(id % Cycle / OfEachKind);
        if (isFirst && kind is Kind.StopsAfterClientHello or Kind.SendsRandomBytes)
            SendBytes(id, message.SourceId, kind == Kind.SendsRandomBytes ? _randomBytes : _clientHello);
        if (isFirst && kind == Kind.IsUntrusted && !_dials.ContainsKey(id))
            Dial(id, message.SourceId);
        _dials.GetValueOrDefault(id)?.OnMessage(message, Now.Value);
        Continue(id);
    }

    private void SendBytes(ulong id, ulong nodeId, byte[] bytes)
    {
        for (var start = 0; start < bytes.Length; start += PartSize)
        {
            var part = new HandshakeMessage
            {
                SourceId = id,
                Start = (uint)start,
                Bytes = bytes.AsSpan(start, Math.Min(PartSize, bytes.Length - start)),
            };
            _socket.Send(_sent.AsSpan(0, part.Write(_sent, nodeId)));
        }
    }

    private void Dial(ulong id, ulong nodeId)
    {
        if (_dialsByAge.Count >= MaximumDials)
            End(_dialsByAge.Dequeue());
        var dial = new HandshakeStream(() => _tls.Dial(_node, () => _ready.Enqueue(id)), id, nodeId, MonotonicNanos.PerSecond);
        dial.Begin().Send([0]);
        _dials.Add(id, dial);
        _dialsByAge.Enqueue(id);
    }

    private void Continue(ulong id)
    {
        if (!_dials.TryGetValue(id, out var dial))
            return;
        while (dial.PollTransmit(_sent, Now.Value) is > 0 and var length)
            _socket.Send(_sent.AsSpan(0, length));
        if (dial.Exchange!.Failure is not null)
            End(id);
    }

    private void End(ulong id)
    {
        if (_dials.Remove(id, out var dial))
            dial.Dispose();
    }
}
