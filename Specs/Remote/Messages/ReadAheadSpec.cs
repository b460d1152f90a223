using System.Collections.Concurrent;
using System.Net;
using ActorUdp.Remote.Messages;

namespace ActorUdp.Specs.Remote;

/// <summary>A node reads slow messages ahead, and deserializes them before it can deliver them.</summary>
public sealed class ReadAheadSpec : IAsyncLifetime
{
    private const int OtherChannel = LaneIds.FirstOrdinary + 1;

    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    private readonly RemoteNode _node = RemoteNode.Start("node", settings: ObservedSerializer.ParallelSettings);
    private readonly HostilePeer _peer;
    private readonly TestProbe _probe;
    private readonly ManualResetEventSlim _haveArrived = new();
    private readonly ConcurrentQueue<int> _deserialized = new();

    public ReadAheadSpec()
    {
        _peer = new HostilePeer(new IPEndPoint(IPAddress.Loopback, _node.Address.Port!.Value));
        _probe = _node.Probe("probe");
        Assert.True(_peer.Connect());
        ObservedSerializer.Observer.Of(_node.System).Deserializing = message =>
        {
            _haveArrived.Wait(_timeout);
            _deserialized.Enqueue(message.Number);
        };
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        _haveArrived.Set();
        _peer.Dispose();
        await _node.DisposeAsync();
        _haveArrived.Dispose();
    }

    [Fact]
    public async Task Messages_behind_a_closed_gate_are_not_deserialized()
    {
        Send(1, 5);
        _peer.SendRecord([(byte)WireRecordKind.Latch, 1]);
        Send(6, 10);
        _haveArrived.Set();

        await Expect(1, 5);
        Assert.Equal([1, 2, 3, 4, 5], _deserialized.Order());
        Assert.False(_probe.HasMessages);

        _peer.SendRecord(
            Records.Message(WireRecordKind.MessageForLatch, PathOf(_probe), null, Records.Bytes, "open"u8, checkpoint: 1),
            OtherChannel);

        Assert.Equal("open"u8.ToArray(), await _probe.ExpectMsgAsync<byte[]>(_timeout));
        await Expect(6, 10);
    }

    [Fact]
    public async Task Messages_behind_one_that_opens_a_gate_are_deserialized_after_its_delivery()
    {
        var recipient = new DirectRecipient(_node.Provider);
        _node.Provider.RegisterTempActor(recipient, recipient.Path);
        var isDelivered = new ConcurrentDictionary<int, bool>();
        ObservedSerializer.Observer.Of(_node.System).Deserializing = message =>
        {
            _haveArrived.Wait(_timeout);
            isDelivered[message.Number] = recipient.HasMessage;
        };

        Send(1, 5);
        _peer.SendRecord(
            Records.Message(WireRecordKind.MessageForLatch, PathOf(recipient), null, Records.Bytes, "open"u8, checkpoint: 1));
        Send(6, 10);
        _haveArrived.Set();

        await Expect(1, 10);
        Assert.Equal([6, 7, 8, 9, 10], isDelivered.Where(message => message.Value).Select(message => message.Key).Order());
    }

    [Fact]
    public async Task A_message_that_cannot_be_deserialized_affects_only_itself()
    {
        var dropped = _node.Subscribe(typeof(MessageDropped));
        ObservedSerializer.Observer.Of(_node.System).Deserializing = message =>
        {
            _haveArrived.Wait(_timeout);
            if (message.Number == 6)
                throw new InvalidOperationException("This message is broken.");
        };

        Send(1, 10);
        _haveArrived.Set();

        await Expect(1, 5);
        await Expect(7, 10);
        var drop = await dropped.ExpectMsgAsync<MessageDropped>(_timeout);
        Assert.Equal(MessageDropReason.DeserializationFailed, drop.Reason);
        Assert.Contains("This message is broken.", drop.Detail, StringComparison.Ordinal);
        Assert.False(dropped.HasMessages);
    }

    [Fact]
    public async Task Fast_and_slow_messages_stay_in_order()
    {
        for (var i = 1; i <= 50; i++)
        {
            Queue(Slow(i));
            Queue(Records.Message(PathOf(_probe), null, [(byte)i]));
        }
        _peer.Run(() => _peer.Connection.IsDrained);

        _haveArrived.Set();

        for (var i = 1; i <= 50; i++)
        {
            await Expect(i, i);
            Assert.Equal([(byte)i], await _probe.ExpectMsgAsync<byte[]>(_timeout));
        }
    }

    private string PathOf(IActorRef actor) => actor.Path.ToStringWithAddress(_node.Address);

    private void Send(int first, int last)
    {
        for (var i = first; i <= last; i++)
            Queue(Slow(i));
        _peer.Run(() => _peer.Connection.IsDrained);
    }

    private byte[] Slow(int number) =>
        Records.Message(
            WireRecordKind.Message, PathOf(_probe), null, ObservedSerializer.Id,
            ObservedSerializer.Serialize(new Numbered("probe", number)));

    private void Queue(byte[] record) =>
        Assert.Equal(
            SendResult.Accepted,
            _peer.Connection.Send(new OutboundMessage { Lane = LaneIds.FirstOrdinary, Body = record }, out _));

    private async Task Expect(int first, int last)
    {
        for (var i = first; i <= last; i++)
            Assert.Equal(i, (await _probe.ExpectMsgAsync<Numbered>(_timeout)).Number);
    }

    /// <summary>Gets its message on the thread that delivers it.</summary>
    private sealed class DirectRecipient(IActorRefProvider provider) : MinimalActorRef
    {
        private volatile bool _hasMessage;

        public override ActorPath Path { get; } = provider.TempPath();

        public override IActorRefProvider Provider => provider;

        public bool HasMessage => _hasMessage;

        protected override void TellInternal(object message, IActorRef sender) => _hasMessage = true;
    }
}
