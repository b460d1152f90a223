using System.Net;
using ActorUdp.Remote.Messages;
using Envelope = ActorUdp.Messaging.Envelope;

namespace ActorUdp.Specs.Remote;

/// <summary>A peer that sends records which no node would send. They affect neither other messages nor the node.</summary>
public sealed class HostileRecordSpec : IAsyncLifetime
{
    private const int Json = 1;

    // Akka's serializer for messages to an ActorSelection.
    private const int Selection = 6;

    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    private readonly RemoteNode _node = RemoteNode.Start("node");
    private readonly HostilePeer _peer;
    private readonly TestProbe _dropped;

    public HostileRecordSpec()
    {
        _peer = new HostilePeer(new IPEndPoint(IPAddress.Loopback, _node.Address.Port!.Value));
        _dropped = _node.Subscribe(typeof(MessageDropped));
        Assert.True(_peer.Connect());
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        _peer.Dispose();
        await _node.DisposeAsync();
    }

    [Fact]
    public async Task A_message_that_waits_for_a_marker_and_cannot_be_delivered_is_dropped()
    {
        var probe = _node.Probe("probe");
        _peer.SendRecord(Records.Message(WireRecordKind.MessageAfterMarker, PathOf(probe), null, Json, "null"u8, checkpoint: 1));
        PassMarker(1);
        _peer.SendRecord(Records.Message(WireRecordKind.Message, PathOf(probe), null, Records.Bytes, "after"u8));

        Assert.Equal("after"u8.ToArray(), await probe.ExpectMsgAsync<byte[]>(_timeout));
        Assert.Equal(MessageDropReason.DeserializationFailed, (await _dropped.ExpectMsgAsync<MessageDropped>(_timeout)).Reason);
    }

    [Theory]
    [InlineData(100_000, 100)]
    [InlineData(400, 4_000_000)]
    public async Task A_message_with_too_many_messages_inside_each_other_is_dropped(int levels, int length)
    {
        var probe = _node.Probe("probe");
        _peer.SendRecord(Records.Message(
            WireRecordKind.Message, PathOf(probe), null, Selection, Records.NestedSelections(levels, new byte[length])));

        Assert.Equal(MessageDropReason.UnknownType, (await _dropped.ExpectMsgAsync<MessageDropped>(_timeout)).Reason);
    }

    [Fact]
    public async Task A_large_message_inside_others_is_delivered()
    {
        var probe = _node.Probe("probe");
        var large = new byte[100_000];
        _peer.SendRecord(
            Records.Message(WireRecordKind.Message, PathOf(probe), null, Selection, Records.NestedSelections(1, large)));

        Assert.Equal(large, await probe.ExpectMsgAsync<byte[]>(_timeout));
    }

    [Theory]
    [InlineData("akka.tcp://x@127.0.0.1:99999/system/actor-udp")]
    [InlineData("akka.tcp://x@127.0.0.1:0/system/actor-udp")]
    [InlineData("akka.tcp://x@ :1/system/actor-udp")]
    [InlineData("akka.tcp://x@[::1:1/system/actor-udp")]
    [InlineData("akka.udp://x@127.0.0.1:1/system/actor-udp")]
    public async Task The_transport_survives_datagrams_from_impossible_addresses(string sender)
    {
        var errors = _node.Subscribe(typeof(Error));
        var supervisor = $"{_node.Address}/system/actor-udp";
        _peer.SendRecord(Records.Message(WireRecordKind.Message, supervisor, sender, Records.Bytes, []));
        _peer.SendRecord(Records.Message(WireRecordKind.Message, supervisor, sender, Records.Bytes, new byte[1_200]));
        _peer.SendRecord(Records.Message(WireRecordKind.Message, supervisor, sender, Records.Bytes, new byte[200_000]));
        var echo = _node.Echo("echo");
        _peer.SendRecord(Records.Message(WireRecordKind.Message, PathOf(echo), sender, Records.Bytes, [1]));
        var probe = _node.Probe("probe");
        _peer.SendRecord(Records.Message(WireRecordKind.Message, PathOf(probe), null, Records.Bytes, "after"u8));
        await probe.ExpectMsgAsync<byte[]>(_timeout);
        await _node.System.ActorSelection("/system/actor-udp").Ask<ActorIdentity>(new Identify(1), _timeout);
        await echo.Ask<string>("hi", _timeout);

        Assert.False(errors.HasMessages, errors.HasMessages ? $"{errors.ReceiveOne(_timeout)}" : "");
    }

    [Fact]
    public async Task Long_paths_get_no_number()
    {
        var path = $"{_node.Address}/user/{new string('x', Envelope.MaximumNumberedLength)}";
        _peer.SendRecord(Records.Message(WireRecordKind.Message, path, null, Records.Bytes, [], number: 1));

        Assert.Equal(MessageDropReason.BadEnvelope, (await _dropped.ExpectMsgAsync<MessageDropped>(_timeout)).Reason);
    }

    [Fact]
    public async Task Only_small_messages_wait_for_markers()
    {
        var probe = _node.Probe("probe");
        var large = new byte[100_000];
        var path = PathOf(probe);
        _peer.SendRecord(Records.Message(WireRecordKind.MessageAfterMarker, path, null, Records.Bytes, large, checkpoint: 1));

        await probe.ExpectMsgAsync<byte[]>(_timeout);
    }

    [Fact]
    public async Task Lanes_cannot_wait_for_each_other_or_for_a_channel_that_is_not_ordinary()
    {
        var probe = _node.Probe("probe");
        foreach (var channel in (byte[])[LaneIds.Control, LaneIds.Bulk, byte.MaxValue])
            _peer.SendRecord([(byte)WireRecordKind.Barrier, 1, channel]);
        _peer.SendRecord([(byte)WireRecordKind.Barrier, 5, 3], channel: 2);
        _peer.SendRecord(Records.Message(PathOf(probe), null, [2]), channel: 2);
        _peer.SendRecord(Records.Message(PathOf(probe), null, [1]), channel: 3);
        _peer.SendRecord([(byte)WireRecordKind.Barrier, 6, 2], channel: 3);

        Assert.Equal([[1], [2]], probe.ReceiveN(2, _timeout).Cast<byte[]>());
        Assert.Equal(MessageDropReason.BadEnvelope, (await _dropped.ExpectMsgAsync<MessageDropped>(_timeout)).Reason);
    }

    [Fact]
    public async Task Messages_behind_barriers_are_delivered_in_order_when_the_connection_ends()
    {
        var probe = _node.Probe("probe");
        for (byte channel = 2; channel <= 3; channel++)
        {
            _peer.SendRecord([(byte)WireRecordKind.Barrier, (byte)(10 - channel), (byte)(channel + 1)], channel);
            _peer.SendRecord(Records.Message(PathOf(probe), null, [channel]), channel);
        }

        _peer.Connection.Close(CloseReason.Shutdown, HostilePeer.Now);
        _peer.Run(() => _peer.Connection.State == OutboundState.Closed);

        Assert.Equal([3], await probe.ExpectMsgAsync<byte[]>(_timeout));
        Assert.Equal([2], await probe.ExpectMsgAsync<byte[]>(_timeout));
    }

    private string PathOf(IActorRef actor) => actor.Path.ToStringWithAddress(_node.Address);

    private void PassMarker(byte marker)
    {
        for (var channel = 0; channel < new ProtocolSettings().LaneCount; channel++)
        {
            if (channel != LaneIds.Bulk)
                _peer.SendRecord([(byte)WireRecordKind.Marker, marker], channel);
        }
    }
}
