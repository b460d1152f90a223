using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Specs.Core.Support;

namespace ActorUdp.Specs.Core.Handshake;

/// <summary>
/// The handshakes that releases before 0.9.0 send. <c>RefusalSpec</c> of the compatibility checks runs the real ones.
/// </summary>
public class OldReleaseSpec
{
    private const string Step = "upgrade all nodes to 0.9.0 first";
    private const ulong Uid = 6;

    private readonly Wired _wired = new();
    private readonly byte[] _buffer = new byte[Datagram.HelloMinimumSize];

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_dialer_gets_a_retry_that_it_can_read_and_then_the_step(byte version)
    {
        Assert.Equal(Verdict.Ok, RetryMessage.Read(BodyOf(Dial(version, cookie: [], default)), out var retry));
        Assert.Equal(version > 1, retry.Fields.IsPresent);

        Assert.Equal(Verdict.Ok, RejectMessage.Read(BodyOf(Dial(version, retry.Cookie, FieldsOf(version))), out var reject));

        Assert.Null(_wired.Inbound);
        Assert.Equal(RejectReason.VersionMismatch, reject.Reason);
        Assert.Contains(Step, WireText.Decode(reject.Text), StringComparison.Ordinal);
    }

    [Fact]
    public void A_dialer_of_0_9_0_is_accepted()
    {
        RetryMessage.Read(BodyOf(Dial(2, cookie: [], default)), out var retry);

        Dial(2, retry.Cookie, FieldsOf(2) with { Features = Features.SocketBudget | Features.SecondPathRequest });

        Assert.NotNull(_wired.Inbound);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_listener_gets_no_message_and_the_dialer_reports_the_step(byte version)
    {
        _wired.Send(LaneIds.FirstOrdinary, 10);
        _wired.Outbound.Open(_wired.Now);
        var id = _wired.Outbound.LocalConnectionId;

        Answer(new RetryMessage { Uid = Uid, Cookie = new byte[Cookie.Size], Fields = FieldsOf(version) }.Write(_buffer, id, 0));
        Answer(new WelcomeMessage
        {
            Version = version,
            OrdinaryLanes = 4,
            DatagramSize = Datagram.HelloMinimumSize,
            Features = Features.Traces | Features.Siblings,
            MaximumMessageSize = 1_000,
            InitialWindow = 1_000,
            ConnectionId = 77,
            Uid = Uid,
            Fields = FieldsOf(version),
        }.Write(_buffer, id));

        var events = _wired.Events();
        var rejected = Assert.Single(events, e => e.Kind == ConnectionEventKind.Rejected);
        Assert.Equal(RejectReason.VersionMismatch, rejected.Reject);
        Assert.Contains(Step, rejected.Text, StringComparison.Ordinal);
        Assert.Equal(
            UndeliveredReason.Rejected, Assert.Single(events, e => e.Kind == ConnectionEventKind.Undelivered).Undelivered);
        Assert.Equal(OutboundState.BackingOff, _wired.Outbound.State);
    }

    private static HandshakeFields FieldsOf(byte version) => version == 1 ? default : new() { Version = version };

    private static ReadOnlySpan<byte> BodyOf(byte[] datagram)
    {
        Assert.Equal(Verdict.Ok, Datagram.Open(datagram, out _, out var body));
        return body;
    }

    private byte[] Dial(byte version, ReadOnlySpan<byte> cookie, HandshakeFields fields)
    {
        new HelloMessage
        {
            MinimumVersion = 1,
            MaximumVersion = version,
            OrdinaryLanes = 4,
            Uid = Uid,
            Cookie = cookie,
            ClusterId = "c"u8,
            Fields = fields,
        }.Write(_buffer, connectionId: 5, attempt: 0);
        return _wired.Arrive(_buffer)!;
    }

    private void Answer(int length)
    {
        _wired.Sent();
        _wired.Outbound.OnDatagram(new(_buffer.AsSpan(0, length), _wired.Now));
    }
}
