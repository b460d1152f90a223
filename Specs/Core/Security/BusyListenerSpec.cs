using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Specs.Core.Support;

namespace ActorUdp.Specs.Core.Security;

/// <summary>What a dialer does while the listener has no room for its TLS handshake.</summary>
public class BusyListenerSpec
{
    private readonly Wired _wired = new(usesTls: true);
    private readonly AddressSearch _search = new(isName: false);
    private readonly PeerRoute _route;
    private bool _hasTriedTcp;
    private int _sockets;

    public BusyListenerSpec()
    {
        _route = new(timeouts: null, _wired.Now) { Facts = new() { AllowsSecondPath = true } };
        _wired.Outbound.Open(_wired.Now);
    }

    [Fact]
    public void It_keeps_its_dial_its_socket_and_UDP()
    {
        var id = _wired.Outbound.LocalConnectionId;
        Run(seconds: 25, isBusy: true);
        Run(seconds: 2, isBusy: false);
        Assert.Equal((OutboundState.Established, id), (_wired.Outbound.State, _wired.Outbound.LocalConnectionId));
        Assert.Equal((1, false), (_sockets, _hasTriedTcp));
    }

    [Fact]
    public void It_does_not_wait_for_ever()
    {
        Run(seconds: 31, isBusy: true);
        Assert.Contains(_wired.Events(), e => e.Kind == ConnectionEventKind.Unreachable);
    }

    [Fact]
    public void It_tries_TCP_if_only_short_datagrams_of_the_listener_arrive()
    {
        Run(seconds: 6, isBusy: false, longestAnswer: 500);
        Assert.True(_hasTriedTcp);
        Assert.Contains(_wired.Events(), e => e.Kind == ConnectionEventKind.Unreachable);
    }

    private void Run(int seconds, bool isBusy, int longestAnswer = int.MaxValue)
    {
        var dialer = _wired.Outbound;
        for (var i = 0; i < 20 * seconds && dialer.State != OutboundState.Established; i++)
        {
            _route.Observe(dialer, _wired.Now);
            _hasTriedTcp |= _route.Poll(_wired.Now).HasFlag(RouteWork.TrySecondPath);
            if (_search.Poll(dialer, hasSocket: true, isBroken: false, _wired.Now) is not null && _search.IsSocketOld)
            {
                _search.OnSocketReplaced();
                _sockets++;
            }
            var arrived = _wired.Sent().Where(sent => !isBusy || PacketHeader.TypeOf(sent) == PacketType.Hello);
            List<byte[]> answers = [.. arrived.Select(_wired.Arrive).OfType<byte[]>(), .. _wired.HandshakeAnswers()];
            foreach (var answer in answers.Where(answer => answer.Length <= longestAnswer))
                dialer.OnDatagram(new(answer, _wired.Now));
            _wired.Pass(TimeSpan.FromMilliseconds(50));
            dialer.OnTimeout(_wired.Now);
        }
    }
}
