using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Specs.Core.Support;
using ActorUdp.Specs.Core.Wire;

namespace ActorUdp.Specs.Core.Security;

/// <summary>Attacks on a connection with TLS, by an attacker who can read and change the traffic.</summary>
public class SealedConnectionSpec
{
    private const int Lane = LaneIds.FirstOrdinary;
    private readonly Wired _wired = new Wired(usesTls: true, accepts: TlsPolicy.Required).Connected();

    [Fact]
    public void Messages_arrive_in_Sealed_datagrams_only()
    {
        _wired.Send(Lane, 10);
        var sent = Assert.Single(_wired.Sent());
        Assert.Equal(PacketType.Sealed, PacketHeader.TypeOf(sent));
        _wired.Arrive(sent);
        Assert.True(_wired.Inbound!.PollMessage(out var message));
        Assert.Equal(10, message.Payload.Length);
        _wired.Pass(TimeSpan.FromMilliseconds(1));
        Assert.All(_wired.Answers(), answer => Assert.Equal(PacketType.Sealed, PacketHeader.TypeOf(answer)));
    }

    [Fact]
    public void A_packet_number_is_never_used_for_two_contents()
    {
        // With half of the datagrams lost, any other window would allow only a few.
        var settings = ProtocolSettings.Default with { CongestionControl = CongestionControl.Fixed, FixedWindow = 16 << 10 };
        var wired = new Wired(settings, usesTls: true, accepts: TlsPolicy.Required).Connected();
        var random = new Random(1);
        var contents = new Dictionary<ulong, byte[]>();
        for (var i = 0; i < 2_000; i++)
        {
            wired.Send(random.Next(LaneIds.FirstOrdinary + 1), random.Next(3_000));
            foreach (var datagram in wired.Sent())
            {
                PacketHeader.Read(datagram, out var header);
                if (header.Type == PacketType.Sealed)
                    Assert.True(contents.TryAdd(header.PacketNumber, datagram), $"{header.PacketNumber} twice");
                var fate = random.Next(4);
                if (fate == 0)
                    wired.Outbound.OnTooLarge(datagram.Length, wired.Now);
                else if (fate > 1)
                    wired.Arrive(datagram);
            }
            wired.Pass(TimeSpan.FromMilliseconds(random.Next(20)));
            wired.Outbound.OnTimeout(wired.Now);
            foreach (var answer in wired.Answers().Where(_ => random.Next(3) > 0))
                wired.Outbound.OnDatagram(new(answer, wired.Now));
        }
        Assert.InRange(contents.Count, 1_000, int.MaxValue);
    }

    [Fact]
    public void Forged_datagrams_change_nothing_at_a_listener()
    {
        var inbound = _wired.Inbound!;
        _wired.Send(Lane, 10);
        var genuine = Assert.Single(_wired.Sent());
        var timeout = inbound.NextTimeout;
        var stats = inbound.Stats;
        _wired.Pass(TimeSpan.FromMilliseconds(1));
        var forged = Forged(genuine, inbound.LocalConnectionId);
        foreach (var (datagram, verdict) in forged)
            Assert.Equal(verdict, inbound.OnDatagram(new(datagram, _wired.Now, path: "attacker")));
        Assert.Equal(stats with { PacketsRejected = stats.PacketsRejected + forged.Count }, inbound.Stats);
        Assert.Equal(timeout, inbound.NextTimeout);
        Assert.Equal("source", inbound.ValidatedPath);
        Assert.Empty(_wired.Answers());
        // Its number is still new, and its key is the current one.
        Assert.Equal(Verdict.Ok, inbound.OnDatagram(new(genuine, _wired.Now)));
    }

    [Fact]
    public void Forged_and_replayed_datagrams_do_not_hide_that_a_listener_is_silent()
    {
        _wired.Send(Lane, 10);
        _wired.Arrive(Assert.Single(_wired.Sent()));
        _wired.Pass(TimeSpan.FromMilliseconds(1));
        var genuine = Assert.Single(_wired.Answers());
        Assert.Equal(Verdict.Ok, _wired.Outbound.OnDatagram(new(genuine, _wired.Now)));
        _wired.Send(Lane, 10);
        for (var i = 0; i < 60; i++)
        {
            _wired.Sent();
            _wired.Pass(TimeSpan.FromMilliseconds(90));
            _wired.Outbound.OnTimeout(_wired.Now);
            Assert.Equal(Verdict.Duplicate, _wired.Outbound.OnDatagram(new(genuine, _wired.Now)));
            foreach (var (datagram, verdict) in Forged(genuine, _wired.Outbound.LocalConnectionId))
                Assert.Equal(verdict, _wired.Outbound.OnDatagram(new(datagram, _wired.Now)));
        }
        Assert.Equal(OutboundState.Suspended, _wired.Outbound.State);
        Assert.Equal(UnreachableReason.Silent, Assert.Single(_wired.Events()).Unreachable);
    }

    [Fact]
    public void A_forged_Retry_does_not_end_a_connection()
    {
        // The listener forgets the first handshake.
        _wired.Pass(TimeSpan.FromSeconds(6));
        _wired.Exchange();
        _wired.Send(Lane, 10);
        _wired.Sent();
        var hello = NextHello();
        var retry = Retry(hello, uid: 666);
        Assert.Equal(Verdict.Ok, _wired.Outbound.OnDatagram(new(retry, _wired.Now)));
        // The listener answers the forged cookie with its real UID.
        var proof = Assert.Single(_wired.Sent(), sent => PacketHeader.TypeOf(sent) == PacketType.Hello);
        Assert.Equal(Verdict.Ok, _wired.Outbound.OnDatagram(new(_wired.Arrive(proof)!, _wired.Now)));
        Assert.Equal(OutboundState.Established, _wired.Outbound.State);
        // With a genuine cookie and a forged UID, the TLS handshake shows the real UID.
        hello = NextHello();
        RetryMessage.Read(Frames.BodyOf(_wired.Arrive(hello)!), out var genuine);
        Assert.Equal(Verdict.Ok, _wired.Outbound.OnDatagram(new(Retry(hello, uid: 666, genuine.Cookie.ToArray()), _wired.Now)));
        _wired.Sent().ForEach(sent => Assert.Null(_wired.Arrive(sent)));
        _wired.HandshakeAnswers().ForEach(answer => _wired.Outbound.OnDatagram(new(answer, _wired.Now)));
        var proving = _wired.Sent();
        Assert.Contains(proving, sent => PacketHeader.TypeOf(sent) == PacketType.Handshake);
        proving.ForEach(sent => _wired.Arrive(sent));
        _wired.Exchange();
        _wired.Pass(TimeSpan.FromSeconds(1));
        _wired.Outbound.OnTimeout(_wired.Now);
        _wired.Exchange();
        Assert.Equal(OutboundState.Established, _wired.Outbound.State);
        Assert.True(_wired.Outbound.IsDrained);
        Assert.Empty(_wired.Events());
    }

    [Fact]
    public void A_peer_that_proves_to_be_another_incarnation_is_dialed_anew()
    {
        var other = new Wired(usesTls: true, uid: 23);
        _wired.Send(Lane, 10);
        _wired.Sent();
        Assert.Equal(Verdict.Ok, _wired.Outbound.OnDatagram(new(other.Arrive(NextHello())!, _wired.Now)));
        for (var i = 0; i < 20; i++)
        {
            foreach (var reply in _wired.Sent().Select(other.Arrive).OfType<byte[]>())
                _wired.Outbound.OnDatagram(new(reply, _wired.Now));
            other.HandshakeAnswers().ForEach(answer => _wired.Outbound.OnDatagram(new(answer, _wired.Now)));
            _wired.Pass(TimeSpan.FromMilliseconds(50));
            _wired.Outbound.OnTimeout(_wired.Now);
        }
        Assert.Equal((OutboundState.Established, 23ul), (_wired.Outbound.State, _wired.Outbound.RemoteUid));
        var undelivered = Assert.Single(_wired.Events(), e => e.Kind == ConnectionEventKind.Undelivered);
        Assert.Equal((UndeliveredReason.PeerRestarted, 1), (undelivered.Undelivered, undelivered.Count));
    }

    [Fact]
    public void The_Reset_of_another_node_does_not_end_a_connection()
    {
        var id = _wired.Outbound.RemoteConnectionId;
        Assert.Equal(Verdict.BadToken, _wired.Outbound.OnDatagram(new(ResetOf("c:1", id), _wired.Now)));
        Assert.Equal(OutboundState.Established, _wired.Outbound.State);
        Assert.Equal(Verdict.Ok, _wired.Outbound.OnDatagram(new(ResetOf("", id), _wired.Now)));
        Assert.Equal(OutboundState.Dialing, _wired.Outbound.State);

        static byte[] ResetOf(string address, ulong id)
        {
            var listener = new ListenerHandshake(
                ProtocolSettings.Default, new(33, "c", "other", ""),
                new byte[Cookie.KeySize], ListenerHandshake.DeriveResetKey("c", address));
            var reset = new byte[ResetMessage.DatagramSize];
            return reset[..listener.WriteReset(reset, id, 100)];
        }
    }

    /// <summary>The peer is silent, until the dialer verifies it.</summary>
    private byte[] NextHello()
    {
        for (; ; )
        {
            _wired.Pass(TimeSpan.FromMilliseconds(50));
            _wired.Outbound.OnTimeout(_wired.Now);
            if (_wired.Sent().Find(sent => PacketHeader.TypeOf(sent) == PacketType.Hello) is { } hello)
                return hello;
        }
    }

    private static byte[] Retry(byte[] hello, ulong uid, byte[]? cookie = null)
    {
        PacketHeader.Read(hello, out var header);
        var retry = new byte[Datagram.HelloMinimumSize];
        var message = new RetryMessage { Uid = uid, Cookie = cookie ?? new byte[Cookie.Size], Fields = new() { Version = 2 } };
        return retry[..message.Write(retry, header.ConnectionId, header.PacketNumber)];
    }

    private static List<(byte[] Datagram, Verdict Verdict)> Forged(byte[] genuine, ulong id)
    {
        var changed = genuine.ToArray();
        changed[^1] ^= 1;
        var nextPhase = genuine.ToArray();
        nextPhase[PacketHeader.FlagsOffset] ^= PacketSeal.PhaseFlag;
        var later = genuine.ToArray();
        later[PacketHeader.PacketNumberOffset + 3] = 1;
        return
        [
            (changed, Verdict.BadSeal),
            (nextPhase, Verdict.BadSeal),
            (later, Verdict.BadSeal),
            (genuine[..(PacketHeader.Size + PacketSeal.TagSize)], Verdict.BadSeal),
            (genuine[..(PacketHeader.Size + PacketSeal.TagSize - 1)], Verdict.TooShort),
            ([], Verdict.TooShort),
            (Frames.Data(id, 1_000_000, (ref w) => w.TryClose(CloseReason.Shutdown)), Verdict.UnexpectedType),
        ];
    }
}
