using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Specs.Core.Support;
using ActorUdp.Specs.Core.Wire;

namespace ActorUdp.Specs.Core.Handshake;

/// <summary>In every state, datagrams of an unexpected type get a verdict and have no other effect.</summary>
public class IllegalInputSpec
{
    private static readonly Dictionary<PacketType, OutboundInput> _inputs = new()
    {
        [PacketType.Retry] = OutboundInput.RetryReceived,
        [PacketType.Welcome] = OutboundInput.WelcomeReceived,
        [PacketType.Reject] = OutboundInput.RejectReceived,
    };

    public static TheoryData<OutboundState, Enum> Pairs()
    {
        var pairs = new TheoryData<OutboundState, Enum>();
        foreach (var state in Enum.GetValues<OutboundState>())
        {
            foreach (var type in Enum.GetValues<PacketType>())
            {
                // A dialer verifies a silent peer, which answers with a Retry.
                if ((state, type) is (OutboundState.Suspended, PacketType.Retry))
                    continue;
                var isLegal = _inputs.TryGetValue(type, out var input) && HandshakeTable.TryFind(state, input, out _);
                if (!isLegal)
                    pairs.Add(state, type);
            }
        }
        return pairs;
    }

    [Theory]
    [MemberData(nameof(Pairs))]
    public void An_unexpected_datagram_changes_nothing(OutboundState state, Enum packet)
    {
        var type = (PacketType)packet;
        var wired = In(state);
        Assert.Equal(state, wired.Outbound.State);
        wired.Events();
        var timeout = wired.Outbound.NextTimeout;
        var verdict = wired.Outbound.OnDatagram(new(Make(type, wired), wired.Now));
        if (type == PacketType.Data && state is OutboundState.Established or OutboundState.Suspended or OutboundState.Closing)
            return;
        Assert.NotEqual(Verdict.Ok, verdict);
        Assert.Equal(state, wired.Outbound.State);
        Assert.Empty(wired.Events());
        Assert.Equal(timeout, wired.Outbound.NextTimeout);
    }

    [Fact]
    public void Data_with_a_bad_frame_is_not_applied_at_all()
    {
        var wired = new Wired().Connected();
        wired.Send(LaneIds.FirstOrdinary, 100);
        wired.Sent();
        var target = new byte[200];
        var writer = new DatagramWriter(target, wired.Outbound.LocalConnectionId, 9);
        writer.TryAck(0, [new AckRange(1, 1)]);
        writer.TryWindow(63, 1_000_000);
        Assert.Equal(Verdict.BadChannel, wired.Outbound.OnDatagram(new(target.AsSpan(0, writer.Finish()), wired.Now)));
        Assert.False(wired.Outbound.IsDrained);
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(1, 1_000)]
    public void An_acknowledgement_of_an_unsent_packet_is_not_applied(ulong smallest, ulong largest)
    {
        var wired = new Wired().Connected();
        wired.Send(LaneIds.FirstOrdinary, 100);
        wired.Sent();
        var target = new byte[200];
        var writer = new DatagramWriter(target, wired.Outbound.LocalConnectionId, 9);
        writer.TryAck(0, [new AckRange(smallest, largest)]);
        Assert.Equal(Verdict.AckOfUnsent, wired.Outbound.OnDatagram(new(target.AsSpan(0, writer.Finish()), wired.Now)));
        Assert.False(wired.Outbound.IsDrained);
    }

    [Fact]
    public void A_reset_with_another_token_is_ignored()
    {
        var wired = new Wired().Connected();
        var target = new byte[100];
        var length = new ResetMessage(new ResetToken(1, 2)).Write(target, wired.Outbound.RemoteConnectionId, 1_200);
        Assert.Equal(Verdict.BadToken, wired.Outbound.OnDatagram(new(target.AsSpan(0, length), wired.Now)));
        Assert.Equal(OutboundState.Established, wired.Outbound.State);
    }

    [Fact]
    public void Over_a_flow_a_reset_only_counts_when_it_comes_again_from_the_verified_peer()
    {
        var wired = OverFlow();
        Assert.Equal(OutboundState.Established, StateAfterReset(wired));
        Assert.Equal(OutboundState.Established, StateAfterReset(wired));

        AnswerHello(wired);

        Assert.Equal(OutboundState.Established, StateAfterReset(wired, isFromPeer: false));
        Assert.Equal(OutboundState.Dialing, StateAfterReset(wired));
    }

    [Fact]
    public void Over_a_flow_an_answer_on_the_connection_disproves_an_earlier_reset()
    {
        var wired = OverFlow();
        StateAfterReset(wired);
        AnswerHello(wired);

        wired.Exchange();

        Assert.Equal(OutboundState.Established, StateAfterReset(wired));
    }

    private static Wired OverFlow()
    {
        var wired = new Wired();
        wired.Outbound.Addressee = new(Uid: 22, IsOverFlow: true);
        return wired.Connected();
    }

    private static OutboundState StateAfterReset(Wired wired, bool isFromPeer = true)
    {
        var target = new byte[100];
        var length = wired.Listener.WriteReset(target, wired.Outbound.RemoteConnectionId, 1_200);
        wired.Outbound.OnDatagram(new(target.AsSpan(0, length), wired.Now, isFromPeer: isFromPeer));
        return wired.Outbound.State;
    }

    private static void AnswerHello(Wired wired)
    {
        wired.Pass(TimeSpan.FromSeconds(1));
        var hello = Assert.Single(wired.Sent(), datagram => PacketHeader.TypeOf(datagram) == PacketType.Hello);
        wired.Outbound.OnDatagram(new(wired.Arrive(hello)!, wired.Now));
    }

    private static Wired In(OutboundState state)
    {
        var wired = new Wired();
        if (state is OutboundState.Established or OutboundState.Suspended or OutboundState.Closing)
            wired.Connected();
        else if (state != OutboundState.Idle)
            wired.Outbound.Open(wired.Now);
        switch (state)
        {
            case OutboundState.Proving:
                wired.Outbound.OnDatagram(new(wired.Arrive(wired.Sent()[0])!, wired.Now));
                break;
            case OutboundState.Suspended:
                while (wired.Outbound.State == OutboundState.Established)
                {
                    wired.Pass(TimeSpan.FromMilliseconds(50));
                    wired.Outbound.OnTimeout(wired.Now);
                    wired.Sent();
                }
                break;
            case OutboundState.BackingOff:
                wired.Outbound.OnRefused(wired.Now);
                break;
            case OutboundState.Closing:
                wired.Outbound.Close(CloseReason.Shutdown, wired.Now);
                break;
            case OutboundState.Closed:
                wired.Outbound.Abort(UndeliveredReason.Aborted, wired.Now);
                break;
        }
        return wired;
    }

    private static byte[] Make(PacketType type, Wired wired)
    {
        var target = new byte[1_300];
        var id = wired.Outbound.LocalConnectionId;
        var fields = new HandshakeFields { Version = 2, Features = Features.Always };
        var length = type switch
        {
            PacketType.Hello => new HelloMessage
            {
                MinimumVersion = 1,
                MaximumVersion = 1,
                OrdinaryLanes = 4,
                Uid = 5,
            }.Write(target, id, 0),
            PacketType.Retry => new RetryMessage { Uid = 5, Cookie = new byte[24], Fields = fields }.Write(target, id, 0),
            PacketType.Welcome => new WelcomeMessage
            {
                Version = 2,
                OrdinaryLanes = 4,
                DatagramSize = 1_200,
                MaximumMessageSize = 1_000,
                InitialWindow = 1_000,
                ConnectionId = 77,
                Uid = 5,
                Fields = fields,
            }.Write(target, id),
            PacketType.Reject => new RejectMessage { Reason = RejectReason.Refused, Uid = 5 }.Write(target, id),
            PacketType.Reset => new ResetMessage(default).Write(target, id, 1_200),
            PacketType.Handshake => new HandshakeMessage { SourceId = 77, Bytes = new byte[10] }.Write(target, id),
            PacketType.Sealed => Ping(target, id, Frames.NewSeal(isDialer: false)),
            _ => Ping(target, id, PacketProtection.Checksum),
        };
        return target[..length];
    }

    private static int Ping(byte[] target, ulong id, PacketProtection protection)
    {
        var writer = new DatagramWriter(target, null, id, 1, protection);
        writer.TryWindow(0, 1);
        return writer.Finish();
    }
}
