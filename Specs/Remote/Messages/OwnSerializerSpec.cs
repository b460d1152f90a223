using System.Runtime.Serialization;
using ActorUdp.Remote;
using ActorUdp.Remote.Messages;
using Akka.Serialization;

namespace ActorUdp.Specs.Remote;

/// <summary>A serializer of the application gets no more calls at once than from Akka.Remote.</summary>
public sealed class OwnSerializerSpec : IAsyncLifetime
{
    private const string Listed = $"actor-udp.thread-safe-serializers = [{OwnSerializer.Name}]";

    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    private readonly List<RemoteNode> _nodes = [];
    private readonly TaskCompletionSource _mayEnd = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        _mayEnd.TrySetResult();
        await Task.WhenAll(_nodes.Select(node => node.DisposeAsync().AsTask()));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task While_a_call_lasts_only_the_lanes_with_such_messages_for_that_node_wait(bool isWriting)
    {
        RemoteNode a = Start("a"), b = Start("b"), c = Start("c");
        var inboxes = InboxesOnOwnLanes(a, b, count: 3);
        var calls = isWriting ? CallsOf(a).Writing : CallsOf(b).Reading;
        await BlockAsync(calls, () => inboxes[0].Remote.Tell(Parcel.Of(1)));

        inboxes[0].Remote.Tell("follows");
        inboxes[1].Remote.Tell(new Status.Success(Parcel.Of(2)));
        inboxes[2].Remote.Tell(new Numbered("JSON", 3));

        await inboxes[2].Probe.ExpectMsgAsync(new Numbered("JSON", 3), _timeout);
        await a.System.ActorSelection($"{b.Address}/system/remote-watcher").Ask(RemoteWatcher.Heartbeat.Instance, _timeout);
        Assert.False(inboxes[0].Probe.HasMessages || inboxes[1].Probe.HasMessages);
        Assert.Equal(0, calls.Overlaps);

        // Akka.Remote has actors of their own for another node, too.
        var other = isWriting ? InboxesOnOwnLanes(a, c, count: 1)[0] : InboxesOnOwnLanes(c, b, count: 1)[0];
        other.Remote.Tell(Parcel.Of(4));
        await ExpectAsync(other.Probe, 4);
        _mayEnd.SetResult();
        await ExpectAsync(inboxes[0].Probe, 1);
        await inboxes[0].Probe.ExpectMsgAsync("follows", _timeout);
        await inboxes[1].Probe.ExpectMsgAsync<Status.Success>(_timeout);
    }

    [Fact]
    public async Task Terminated_follows_the_waiting_messages_of_its_actor()
    {
        RemoteNode a = Start("a"), b = Start("b");
        var inbox = InboxesOnOwnLanes(a, b, count: 1)[0];
        var watched = a.Echo("watched");
        var remote = await b.Resolve(a, "watched");
        await inbox.Probe.WatchAsync(remote);

        // The watch passes the remote watcher, and then takes the lane of its actor.
        await b.Provider.RemoteWatcher.Ask(new Identify(0), _timeout);
        await remote.Ask("after the watch", _timeout);
        await BlockAsync(CallsOf(a).Writing, () => inbox.Remote.Tell(Parcel.Of(1), watched));

        await watched.GracefulStop(_timeout);
        await a.System.ActorSelection($"{b.Address}/system/remote-watcher").Ask(RemoteWatcher.Heartbeat.Instance, _timeout);
        _mayEnd.SetResult();

        await ExpectAsync(inbox.Probe, 1);
        await inbox.Probe.ExpectTerminatedAsync(remote, _timeout);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_deployment_waits_for_the_serializer_and_later_messages_for_the_deployment(bool isWriting)
    {
        RemoteNode a = Start("a"), b = Start("b");
        var inbox = InboxesOnOwnLanes(a, b, count: 1)[0];
        var calls = isWriting ? CallsOf(a).Writing : CallsOf(b).Reading;
        await BlockAsync(calls, () => inbox.Remote.Tell(Parcel.Of(1)));
        var props = Props.Create(typeof(Holder), Parcel.Of(2)).WithDeploy(new Deploy(new RemoteScope(b.Address)));

        var answer = a.System.ActorOf(props).Ask<int>("number", _timeout);
        await Eventually.Holds(() => isWriting || calls.Overlaps > 0 || LaneWaits(), () => "The deployment hasn't arrived.");
        _mayEnd.SetResult();

        Assert.Equal(2, await answer);
        Assert.Equal(0, calls.Overlaps);

        bool LaneWaits() => NodeWiring.Of(b.System)!.Peers.Turns.All().Exists(turn => turn.Lanes.IsWanted);
    }

    [Fact]
    public async Task A_message_whose_serializer_throws_is_reported_and_the_next_one_arrives()
    {
        RemoteNode a = Start("a"), b = Start("b");
        var inbox = InboxesOnOwnLanes(a, b, count: 1)[0];
        var (lost, dropped) = (a.Subscribe(typeof(DeadLetter)), b.Subscribe(typeof(MessageDropped)));
        CallsOf(a).Writing.During = parcel => ThrowIf(parcel.Number == 1);
        CallsOf(b).Reading.During = parcel => ThrowIf(parcel.Number == 2);

        for (var number = 1; number <= 3; number++)
            inbox.Remote.Tell(Parcel.Of(number));

        await ExpectAsync(inbox.Probe, 3);
        await lost.FishForMessageAsync<DeadLetter>(letter => letter.Message is Parcel { Number: 1 }, _timeout);
        await dropped.ExpectMsgAsync<MessageDropped>(_timeout);

        static void ThrowIf(bool fails)
        {
            if (fails)
                throw new SerializationException("the spec refuses it");
        }
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public async Task The_shutdown_waits_for_queued_messages_or_reports_them(bool hasUdp, bool endsInTime)
    {
        var a = Start("a", $"akka.remote.flush-wait-on-shutdown = {(endsInTime ? 60 : 1)} s");
        var b = Start("b", remoting: hasUdp ? Remoting.Udp : Remoting.DotNetty);
        var (inbox, lost) = (InboxesOnOwnLanes(a, b, count: 1)[0], b.Probe());
        await a.Reaches(b);
        a.System.EventStream.Subscribe(lost, typeof(DeadLetter));
        await BlockAsync(CallsOf(a).Writing, () => inbox.Remote.Tell(Parcel.Of(1)));
        inbox.Remote.Tell(Parcel.Of(2));
        await lost.WatchAsync(a.Provider.Guardian);

        _ = a.System.Terminate();

        await lost.FishForMessageAsync(
            seen => endsInTime ? seen is Terminated : seen is DeadLetter { Message: Parcel }, _timeout);
        _mayEnd.SetResult();
        for (var number = 1; number <= 2 && endsInTime; number++)
            await ExpectAsync(inbox.Probe, number);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Akka_gets_the_messages_for_a_node_with_DotNetty_only_after_a_call_has_ended()
    {
        // With this limit, messages are serialized before it is known who gets them.
        RemoteNode a = Start("a", "actor-udp.send-queue.overflow = 64 MiB"), b = Start("b", remoting: Remoting.DotNetty);
        var inbox = InboxesOnOwnLanes(a, b, count: 1)[0];
        var calls = CallsOf(a).Writing;

        await BlockAsync(calls, () => Array.ForEach([0, 1, 2], number => inbox.Remote.Tell(Parcel.Of(number))));
        await a.HasPath(b.Address, RemotePath.AkkaRemote);

        // This question takes Akka's own remoting, behind all that it has got so far.
        await NodeWiring.Of(a.System)!.Links.Socket.SupervisorAt(b.Address).Ask(new Identify(0), _timeout);
        _mayEnd.SetResult();

        for (var number = 0; number <= 2; number++)
            await ExpectAsync(inbox.Probe, number);
        Assert.Equal(0, calls.Overlaps);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Messages_that_were_left_to_Akka_are_serialized_when_a_process_with_ActorUdp_answers()
    {
        var firewall = new Firewall { IsClosed = true };
        RemoteNode a = Start("a", "actor-udp.path = udp", firewall: firewall), b = Start("b");
        var inbox = InboxesOnOwnLanes(a, b, count: 1)[0];
        var calls = 0;
        CallsOf(a).Writing.During = _ => calls++;
        inbox.Remote.Tell("first");

        // As if the last process at that address had had DotNetty.
        var peer = NodeWiring.Of(a.System)!.Peers.Find(b.Address)!;
        AkkaLink.Post(peer, (_, _) => peer.Snapshot = peer.Snapshot with { IsLeftToAkka = true });
        await Eventually.Holds(() => peer.Snapshot.IsLeftToAkka, () => "The sender has had no turn.");
        for (var number = 0; number < 100; number++)
            inbox.Remote.Tell(Parcel.Of(number));
        await Eventually.Holds(() => !peer.HasUnserialized, () => "Messages wait for the serializer.");
        Assert.Equal(0, calls);
        firewall.IsClosed = false;

        await inbox.Probe.ExpectMsgAsync("first", _timeout);
        for (var number = 0; number < 100; number++)
            await ExpectAsync(inbox.Probe, number);
    }

    [Theory]
    [InlineData(Remoting.Udp)]
    [InlineData(Remoting.DotNetty)]
    public async Task A_message_that_waits_for_the_first_answer_is_serialized_once(Remoting remoting)
    {
        var firewall = new Firewall { IsClosed = true };
        RemoteNode a = Start("a", firewall: firewall), b = Start("b", remoting: remoting);
        var inbox = InboxesOnOwnLanes(a, b, count: 1)[0];
        var calls = 0;
        CallsOf(a).Writing.During = _ => Interlocked.Increment(ref calls);

        for (var number = 0; number < 1_000; number++)
            inbox.Remote.Tell(Parcel.Of(number));
        firewall.IsClosed = false;

        for (var number = 0; number < 1_000; number++)
            await ExpectAsync(inbox.Probe, number);
        Assert.Equal(1_000, calls);
    }

    [Fact]
    public async Task A_message_is_only_measured_or_encoded_again_in_the_turn_of_its_node()
    {
        RemoteNode a = Start("a"), b = Start("b");
        var recipient = (UdpActorRef)InboxesOnOwnLanes(a, b, count: 1)[0].Remote;
        await BlockAsync(CallsOf(a).Writing, () => recipient.Tell(Parcel.Of(1)));
        var (encoder, peer) = (NodeWiring.Of(a.System)!.TurnEncoder, NodeWiring.Of(a.System)!.Peers.Find(b.Address)!);
        var waiting = OutboundWireRecord.OfObject(Parcel.Of(2), sender: null, recipient, new());
        var again = new Thread(() => encoder.EncodeWaiting(waiting, peer));

        again.Start();

        Assert.Null(encoder.TryMeasure(Parcel.Of(3), peer.Name));
        Assert.Equal(3, encoder.TryMeasure(new byte[3], peer.Name));
        await Eventually.Holds(() => again.ThreadState != ThreadState.Running, () => "The thread neither waits nor ends.");
        _mayEnd.SetResult();
        Assert.True(again.Join(_timeout));
        Assert.Equal(0, CallsOf(a).Writing.Overlaps);
    }

    [Fact]
    public async Task A_listed_serializer_is_called_by_Tell_and_by_several_lanes_at_once()
    {
        RemoteNode a = Start("a", Listed), b = Start("b", Listed);
        var inboxes = InboxesOnOwnLanes(a, b, count: 2);
        await BlockAsync(CallsOf(b).Reading, () => inboxes[0].Remote.Tell(Parcel.Of(1)));
        var thread = 0;
        CallsOf(a).Writing.During = _ => thread = Environment.CurrentManagedThreadId;

        inboxes[1].Remote.Tell(new Status.Success(Parcel.Of(2)));

        Assert.Equal(Environment.CurrentManagedThreadId, thread);
        await inboxes[1].Probe.ExpectMsgAsync<Status.Success>(_timeout);
    }

    [Fact]
    public void A_listed_name_that_is_no_serializer_prevents_the_start()
    {
        var refusal = Assert.Throws<ConfigurationException>(() => Start("a", "actor-udp.thread-safe-serializers = [json, onw]"));

        Assert.StartsWith("actor-udp.thread-safe-serializers = onw: ", refusal.Message, StringComparison.Ordinal);
        Assert.EndsWith("The application has \"own\".", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(typeof(Inverting))]
    [InlineData(typeof(InvertingWithAkkasId))]
    public async Task A_subclass_of_the_serializer_for_bytes_is_called_on_both_nodes(Type serializer)
    {
        var settings = $"akka.actor.serializers.bytes = \"{serializer.AssemblyQualifiedName}\"";
        RemoteNode a = Start("a", settings), b = Start("b", settings), reference = Start("c", settings, Remoting.DotNetty);
        var inbox = InboxesOnOwnLanes(a, b, count: 1)[0];

        inbox.Remote.Tell(new byte[] { 1 });
        reference.Provider.ResolveActorRef(inbox.Remote.Path.ToString()).Tell(new byte[] { 1 });

        // The last byte is added by the reader.
        Assert.All(inbox.Probe.ReceiveN(2, _timeout), bytes => Assert.Equal(new byte[] { 1, 0 }, bytes));
    }

    private static OwnSerializer.Calls CallsOf(RemoteNode node) => OwnSerializer.Calls.Of(node.System);

    private static async Task ExpectAsync(TestProbe probe, int number)
    {
        var parcel = await probe.ExpectMsgAsync<Parcel>(_timeout);
        Assert.Equal((number, true), (parcel.Number, parcel.IsIntact));
    }

    private static Inbox[] InboxesOnOwnLanes(RemoteNode from, RemoteNode to, int count) =>
    [
        .. Enumerable.Range(0, 1_000).Select(_ => to.Probe())
            .Select(probe => new Inbox(probe, from.Provider.ResolveActorRef(probe.Ref.Path.ToStringWithAddress(to.Address))))
            .DistinctBy(inbox => ((UdpActorRef)inbox.Remote).Lane)
            .Take(count),
    ];

    private RemoteNode Start(string name, string settings = "", Remoting remoting = Remoting.Udp, Firewall? firewall = null)
    {
        _nodes.Add(RemoteNode.Start(name, remoting, OwnSerializer.Settings + settings, firewall: firewall));
        return _nodes[^1];
    }

    /// <summary>Returns when the call for the parcel with the number 1 has begun. That lasts until the spec ends it.</summary>
    private async Task BlockAsync(OwnSerializer.Direction calls, Action tell)
    {
        var hasBegun = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        calls.During = parcel => _mayEnd.Task.Wait(parcel.Number == 1 && hasBegun.TrySetResult() ? -1 : 0);
        _ = Task.Run(tell);
        await hasBegun.Task.WaitAsync(_timeout);
    }

    private sealed record Inbox(TestProbe Probe, IActorRef Remote);

    private sealed class Holder(Parcel parcel) : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(parcel.Number);
    }

    private class Inverting(ExtendedActorSystem system) : ByteArraySerializer(system)
    {
        public override int Identifier => 90_003;

        public override byte[] ToBinary(object obj) => Array.ConvertAll((byte[])obj, one => (byte)~one);

        public override object FromBinary(byte[] bytes, Type type) => (byte[])[.. ToBinary(bytes), 0];
    }

    private sealed class InvertingWithAkkasId(ExtendedActorSystem system) : Inverting(system)
    {
        public override int Identifier => 4;
    }
}
