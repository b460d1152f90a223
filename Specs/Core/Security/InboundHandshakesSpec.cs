using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Specs.Core.Support;

namespace ActorUdp.Specs.Core.Security;

public class InboundHandshakesSpec
{
    private static readonly MonotonicNanos _start = new(1);

    // A complete flight of a FakeExchange.
    private static readonly byte[] _flight = [1, 0, 0];

    private readonly Queue<Action> _toCompute = new();
    private readonly InboundHandshakes _handshakes;
    private readonly byte[] _buffer = new byte[Datagram.HelloMinimumSize];
    private MonotonicNanos _now = _start;
    private ulong _lastId = 1_000_000;
    private ulong _lastDialer = 100;

    public InboundHandshakesSpec() =>
        _handshakes = new(ProtocolSettings.Default, new Wired().Listener, _ => new SlowExchange(_toCompute), () => ++_lastId);

    [Fact]
    public void Pending_handshakes_end_after_some_time()
    {
        var id = Begin(dialer: 1, host: 1);
        Assert.Equal(Verdict.Ok, Receive(id, dialer: 1, start: 0, new byte[1]));
        Compute();
        Begin(dialer: 2, host: 1);
        Assert.Equal(2, _handshakes.Count);
        _handshakes.OnTimeout(_start + TimeSpan.FromSeconds(4.999));
        Assert.Equal(2, _handshakes.Count);
        _handshakes.OnTimeout(_start + TimeSpan.FromSeconds(5));
        Assert.Equal(0, _handshakes.Count);
        Assert.Null(_handshakes.NextTimeout);
        // Only the first dialer began TLS.
        Assert.True(_handshakes.PollFailure(out var failure));
        Assert.Equal(SecureExchangeProblem.Incomplete, failure.Failure.Problem);
        Assert.False(_handshakes.PollFailure(out _));
        Assert.Equal(Verdict.UnknownConnection, Receive(id, dialer: 1, start: 10, new byte[10]));
    }

    [Fact]
    public void Handshakes_that_wait_for_this_node_keep_their_places_but_not_for_ever()
    {
        Fill(_ => 1);
        Pass(TimeSpan.FromSeconds(29));
        Assert.False(TryRun(host: 1));
        Assert.False(_handshakes.PollFailure(out _));
        Pass(TimeSpan.FromSeconds(1));
        Assert.Equal(0, _handshakes.Running);
    }

    [Fact]
    public void Dialers_that_answer_late_lose_their_places()
    {
        Fill(_ => 1);
        Compute();
        Pass(TimeSpan.FromSeconds(1.9));
        Assert.False(TryRun(host: 1));
        Pass(TimeSpan.FromSeconds(0.1));
        Assert.True(TryRun(host: 1));
        Assert.Equal(InboundHandshakes.Unreserved, _handshakes.Running);
        Assert.True(_handshakes.PollFailure(out _));
        Assert.False(_handshakes.PollFailure(out _));
    }

    [Fact]
    public void Dialers_with_an_incomplete_first_flight_lose_their_places_at_once()
    {
        for (var i = 0; i < 2 * InboundHandshakes.Maximum; i++)
        {
            Assert.True(TryRun(host: 1, new byte[1]));
            Compute();
        }
        Assert.Equal(InboundHandshakes.Unreserved, _handshakes.Running);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(1)]
    [InlineData(100)]
    [InlineData(10_000)]
    public void A_flood_of_Hellos_takes_no_places_and_little_memory(int hosts)
    {
        for (var i = 0; i < 3 * WaitingDialers.Maximum; i++)
            Begin(++_lastDialer, host: (ulong)(i % hosts));
        Assert.InRange(_handshakes.Count, 1, WaitingDialers.Maximum);
        Assert.Equal(0, _handshakes.Running);
        Assert.True(TryRun(host: 0));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void A_host_with_many_dialers_does_not_displace_others()
    {
        var waiting = Begin(dialer: 1, host: 1);
        var slow = Begin(dialer: 2, host: 1);
        Receive(slow, dialer: 2, start: 0, _flight);
        Compute();
        Pass(TimeSpan.FromSeconds(4));
        for (var i = 0; i < 2 * WaitingDialers.Maximum; i++)
            TryRun(host: 2);
        Assert.Equal(Verdict.Ok, Receive(slow, dialer: 2, start: 3, new byte[1]));
        Assert.Equal(Verdict.Ok, Receive(waiting, dialer: 1, start: 0, _flight));
        Assert.Equal(InboundHandshakes.Unreserved + 1, _handshakes.Running);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(InboundHandshakes.Maximum - 1)]
    public void Hosts_with_many_handshakes_do_not_keep_another_one_out(int hosts)
    {
        Fill(i => (ulong)(i % hosts));
        Assert.True(TryRun(host: 1_000));
        Assert.InRange(_handshakes.Running, InboundHandshakes.Unreserved, InboundHandshakes.Maximum);
    }

    [Fact]
    public void A_repeated_Hello_continues_the_handshake_unless_it_comes_from_elsewhere()
    {
        var id = Begin(dialer: 1, host: 1);
        Assert.Equal(id, Begin(dialer: 1, host: 1));
        Assert.NotEqual(id, Begin(dialer: 1, host: 2));
        Assert.Equal(2, _handshakes.Count);
    }

    [Fact]
    public void Memory_does_not_depend_on_announced_positions()
    {
        var id = Begin(dialer: 1, host: 1);
        Receive(id, dialer: 1, start: 0, new byte[1]);
        var before = GC.GetAllocatedBytesForCurrentThread();
        Assert.Equal(Verdict.Duplicate, Receive(id, dialer: 1, start: 60_000, new byte[10]));
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 32_000);
        Assert.Equal(Verdict.BadHandshake, Receive(id, dialer: 1, start: HandshakeMessage.MaximumStream, new byte[1]));
    }

    [Fact]
    public void Only_the_dialer_continues_its_handshake()
    {
        var id = Begin(dialer: 1, host: 1);
        Assert.Equal(Verdict.UnknownConnection, Receive(id, dialer: 2, start: 0, new byte[10]));
        Assert.Equal(Verdict.Ok, Receive(id, dialer: 1, start: 0, new byte[10]));
    }

    private void Pass(TimeSpan time) => _handshakes.OnTimeout(_now += time);

    private void Compute()
    {
        while (_toCompute.TryDequeue(out var flight))
            flight();
    }

    /// <summary>Takes all places that the hosts can get.</summary>
    private void Fill(Func<int, ulong> hostOf)
    {
        for (var i = 0; i < InboundHandshakes.Maximum; i++)
            TryRun(hostOf(i));
    }

    /// <summary>Returns whether a new dialer gets a place.</summary>
    private bool TryRun(ulong host, byte[]? bytes = null)
    {
        var before = _toCompute.Count;
        var dialer = ++_lastDialer;
        Assert.Equal(Verdict.Ok, Receive(Begin(dialer, host), dialer, start: 0, bytes ?? _flight));
        return _toCompute.Count > before;
    }

    /// <summary>Returns the handshake ID in the answer.</summary>
    private ulong Begin(ulong dialer, ulong host)
    {
        _handshakes.OnHello(new HelloInfo(dialer, dialer, "", "", "", 4) { WantsTls = true }, host, $"path {host}", _now);
        var length = _handshakes.PollTransmit(_buffer, _now, out var path);
        Assert.Equal($"path {host}", path);
        Datagram.Open(_buffer.AsSpan(0, length), out _, out var body);
        Assert.Equal(Verdict.Ok, HandshakeMessage.Read(body, out var answer));
        return answer.SourceId;
    }

    private Verdict Receive(ulong id, ulong dialer, uint start, ReadOnlySpan<byte> bytes)
    {
        var datagram = new byte[Datagram.HelloMinimumSize];
        var length = new HandshakeMessage { SourceId = dialer, Start = start, Bytes = bytes }.Write(datagram, id);
        return _handshakes.OnDatagram(datagram.AsSpan(0, length), _now);
    }
}
