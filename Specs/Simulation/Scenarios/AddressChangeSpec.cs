using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Simulation.Worlds;
using static System.TimeSpan;

namespace ActorUdp.Specs.Simulation.Scenarios;

/// <summary>A NAT assigns another address to a sender and drops datagrams to the old one.</summary>
public class AddressChangeSpec
{
    private const int Lane = LaneIds.FirstOrdinary;

    private readonly TwoNodes _nodes = new();

    [Fact]
    public void A_sender_whose_address_changes_keeps_its_connection_and_loses_no_message()
    {
        _nodes.Connected();
        var connection = _nodes.Link.Connection.RemoteConnectionId;
        for (var i = 0; i < 50; i++)
        {
            for (var j = 0; j < 20; j++)
                Assert.Equal(SendResult.Accepted, _nodes.Send(Lane, 1_000));
            if (i % 5 == 0)
                _nodes.Link.Rebind();
            _nodes.Run(FromMilliseconds(1));
        }
        _nodes.Settle(FromSeconds(1));
        Assert.Equal(1_000, _nodes.Delivered);
        Assert.Equal(connection, _nodes.Link.Connection.RemoteConnectionId);
        Assert.Equal(0, _nodes.Link.Account.Reported);
    }

    [Fact]
    public void A_dialer_whose_address_changes_during_the_handshake_connects_from_the_new_address()
    {
        // B has validated the address.
        _nodes.Await(() => _nodes.B.Receivers.Count == 1, FromSeconds(1));
        var before = _nodes.NowNanos;
        _nodes.Link.Rebind();
        // The Welcome is lost. The next Hello, after 200 ms, has the cookie of the old address, so B answers it with another
        // Retry. The Hello with the new cookie follows after 400 ms.
        _nodes.Connected();
        Assert.InRange(_nodes.NowNanos - before, 590 * MonotonicNanos.PerMillisecond, 610 * MonotonicNanos.PerMillisecond);
        Assert.Single(_nodes.B.Receivers);
    }

    [Fact]
    public void A_replayed_datagram_does_not_redirect_acknowledgements()
    {
        _nodes.Connected();
        _nodes.Send(Lane, 1_000);
        _nodes.Settle(FromSeconds(1));
        var path = _nodes.B.Receivers.Single().Path;
        for (var i = 0; i < 2_000; i++)
        {
            var recording = _nodes.Network.Recorder.Pick();
            _nodes.Network.Replay(new Address(0, 99), recording.Target, recording.Datagram);
            _nodes.Run(FromMilliseconds(1));
        }
        Assert.Equal(path, _nodes.B.Receivers.Single().Path);
        _nodes.Send(Lane, 1_000);
        _nodes.Settle(FromSeconds(1));
    }
}
