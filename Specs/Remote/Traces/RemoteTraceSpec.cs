using System.Collections.Immutable;
using System.Diagnostics;
using System.Net;
using ActorUdp.Remote;
using ActorUdp.Remote.Messages;
using Akka.Actor.Dsl;
using Akka.Cluster.Sharding;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Cluster.Tools.Singleton;
using Regions = System.Collections.Immutable.IImmutableDictionary<Akka.Actor.IActorRef,
    System.Collections.Immutable.IImmutableList<string>>;

namespace ActorUdp.Specs.Remote;

/// <summary>Traces between nodes, and through the tools of Akka.Cluster.</summary>
[Collection(nameof(TracedNodes))]
public sealed class RemoteTraceSpec(TracedNodes nodes) : NodesSpec
{
    private static readonly IMessageExtractor _extractor =
        HashCodeMessageExtractor.Create(
            1, message => (message as ToEntity)?.Id, message => (message as ToEntity)?.Content ?? message);

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(1)]
    [InlineData(10_000)]
    [InlineData(1_000_000)]
    public async Task Messages_to_another_node_keep_their_traces(int length)
    {
        var reporter = await Remote(nodes.B, Props.Create<Reporter>());
        var noise = new byte[length / 2];
        new Random(1).NextBytes(noise);

        await nodes.Spans.Chain(
            await nodes.EachKeepsItsTrace(reporter, (byte[])[.. noise, .. new byte[length]]), "process Reporter");
        await nodes.EachKeepsItsTrace(nodes.A.System.ActorSelection(reporter.Path), new ToEntity("", new string('x', length)));
    }

    [Fact]
    public async Task So_do_those_to_a_deployed_actor() => await nodes.EachKeepsItsTrace(
        nodes.A.System.ActorOf(Props.Create<Reporter>().WithDeploy(new Deploy(new RemoteScope(nodes.B.Address)))), "same");

    [Fact]
    public async Task Tracestate_and_baggage_travel_there_and_back()
    {
        var echo = await Remote(nodes.B, Props.Create<RemoteNode.EchoActor>());
        var reporter = nodes.A.System.ActorOf(Props.Create<BaggageReporter>());
        var request = Spans.Request(() =>
        {
            Activity.Current!.AddBaggage("tenant", "Zoë").AddBaggage("large", new string('x', 10_000))
                .AddBaggage("plan", "a=b,c");
            Activity.Current.TraceStateString = "vendor=1,other=2";
            echo.Tell(1, reporter);
        });

        var spans = await nodes.Spans.Chain(request, "process EchoActor", "process BaggageReporter");
        Assert.All(spans, span => Assert.Equal("vendor=1,other=2", span.TraceStateString));
        Assert.All(
            spans, span => Assert.Equal(["plan a=b,c", "tenant Zoë"], span.Baggage.Select(item => $"{item.Key} {item.Value}")));
        Assert.Equal("Zoë", spans[1].GetTagItem("tenant"));
    }

    /// <summary>The numbers are the lengths of the entries. W3C removes those above 128 first, then those at the end.</summary>
    [Theory]
    [InlineData(new[] { 255, 256 }, new[] { 255, 256 })]
    [InlineData(new[] { 256, 256 }, new[] { 256 })]
    [InlineData(new[] { 200, 10, 201, 20, 202, 30 }, new[] { 200, 10, 201, 20, 30 })]
    [InlineData(new[] { 120, 129, 128, 121, 122, 123, 10 }, new[] { 120, 128, 121, 122 })]
    public async Task A_long_tracestate_loses_whole_entries(int[] sent, int[] arriving)
    {
        var echo = await Remote(nodes.B, Props.Create<RemoteNode.EchoActor>());
        var request = Spans.Request(() =>
        {
            Activity.Current!.TraceStateString = StateOf(sent);
            echo.Tell(1, nodes.A.Probe());
        });

        var span = Assert.Single(await nodes.Spans.Chain(request, "process EchoActor"));
        Assert.Equal(StateOf(arriving), span.TraceStateString);

        static string StateOf(int[] lengths) => string.Join(',', lengths.Select(length => $"v{length}=".PadRight(length, 'x')));
    }

    [Fact]
    public async Task A_request_that_is_not_sampled_keeps_its_context_and_has_no_spans()
    {
        var (there, probe) = (await Remote(nodes.B, Props.Create<RemoteNode.EchoActor>()), nodes.A.Probe());
        var runner = nodes.A.System.ActorOf(Props.Create<Runner>());
        var inside = nodes.A.System.ActorOf(act => act.ReceiveAny((_, _) => probe.Ref.Tell(Activity.Current!.Context)));
        using var request = new Activity("not sampled").Start();

        runner.Tell(new Action(() => there.Tell("back", inside)));

        var context = await probe.ExpectMsgAsync<ActivityContext>(TracedNodes.Timeout);
        Assert.Equal((request.TraceId, ActivityTraceFlags.RandomTraceId), (context.TraceId, context.TraceFlags));
        Assert.Empty(nodes.Spans.Of(request));
    }

    [Theory]
    [InlineData("00")]
    [InlineData("01")]
    [InlineData("02")]
    [InlineData("03")]
    public async Task The_flags_of_a_request_arrive_as_they_are(string flags)
    {
        var probe = nodes.A.Probe();
        var there = await Remote(nodes.B, Props.Create<FlagsReporter>());
        var parent = $"00-{ActivityTraceId.CreateRandom()}-{ActivitySpanId.CreateRandom()}-{flags}";
        using var request = new Activity("request").SetParentId(parent).Start();

        there.Tell("flags?", probe);

        Assert.Equal(flags, await probe.ExpectMsgAsync<string>(TracedNodes.Timeout));
    }

    [Fact]
    public async Task The_limit_of_a_trace_counts_messages_at_all_nodes()
    {
        var there = await Remote(nodes.B, Props.Create<RemoteNode.EchoActor>());
        var here = nodes.A.System.ActorOf(Props.Create<Countdown>());
        var request = Spans.Request(() => there.Tell(MessageTrace.MaximumDepth / 2, here));

        await Eventually.Holds(
            () => nodes.Spans.All.Any(span => span.Links.Any(link => link.Context.TraceId == request.TraceId)),
            () => "No trace is linked.");
        await nodes.Spans.Of(request, MessageTrace.MaximumDepth);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(Remoting.Udp)]
    [InlineData(Remoting.DotNetty)]
    public async Task Nodes_without_traces_get_all_messages(Remoting remoting)
    {
        var other = Start("other", remoting);
        other.Echo("echo");
        var reporter = nodes.A.System.ActorOf(Props.Create<Forwarder>(nodes.A.System.ActorOf(Props.Create<Reporter>())));
        var probe = nodes.A.Probe();

        // The connection begins in a trace, too.
        Task reached = null!;
        Spans.Request(() => reached = nodes.A.Reaches(other));
        await reached;
        var echo = await nodes.A.Resolve(other, "echo");
        Spans.Request(() => echo.Tell(probe.Ref, reporter));

        Assert.Equal("", await probe.ExpectMsgAsync<string>(TracedNodes.Timeout));
        if (remoting == Remoting.Udp)
        {
            // A node without traces doesn't announce the feature.
            var connection = NodeWiring.Of(nodes.A.System)!.Peers.Of(other.Address).Link().Connection;
            Assert.False(connection.Parameters.Allows(Protocol.Wire.Features.ActorTraces));
        }
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("zeros", false)]
    [InlineData("short", false)]
    [InlineData("line break", false)]
    [InlineData("long state", false)]
    [InlineData("many items", false)]
    [InlineData("large item", false)]
    [InlineData("half an item", false)]
    [InlineData("no UTF-8", false)]
    public async Task A_message_with_an_invalid_trace_arrives_without_it(string fault, bool isValid)
    {
        var probe = nodes.A.Probe();
        var reporter = nodes.A.System.ActorOf(Props.Create<Reporter>());
        byte[] ids = [.. Enumerable.Repeat((byte)(fault == "zeros" ? 0 : 0xAB), 24), 0];
        var trace = fault switch
        {
            "short" => ids[..20],
            "line break" => [.. ids, 3, .. "a\nb"u8],
            "long state" => [.. ids, 0x42, 0x01, .. Enumerable.Repeat((byte)'a', 513)],
            "many items" => [.. ids, 0, .. Enumerable.Repeat<byte[]>([1, (byte)'k', 0], 65).SelectMany(item => item)],
            "large item" => [.. ids, 0, 1, (byte)'k', 0x60, 0x00, .. new byte[8_192]],
            "half an item" => [.. ids, 0, 1, (byte)'k'],
            "no UTF-8" => [.. ids, 0, 1, (byte)'k', 1, 0xFF],
            _ => [.. ids, 3, .. "a=b"u8, 1, (byte)'k', 1, (byte)'v'],
        };
        using var peer = new HostilePeer(new IPEndPoint(IPAddress.Loopback, nodes.A.Address.Port!.Value));
        Assert.True(peer.Connect());
        var record = Records.Message(PathOf(reporter), PathOf(probe), []);
        peer.SendRecord([0x86, (byte)trace.Length, (byte)(trace.Length >> 8), .. trace, .. record]);

        Assert.Equal(
            isValid ? string.Concat(Enumerable.Repeat("ab", 16)) : "", await probe.ExpectMsgAsync<string>(TracedNodes.Timeout));

        string PathOf(IActorRef actor) => actor.Path.ToStringWithAddress(nodes.A.Address);
    }

    [Theory]
    [InlineData(new byte[] { 0x86 })]
    [InlineData(new byte[] { 0x86, 0xFF, 0xFF, 0x80 })]
    [InlineData(new byte[] { 0x86, 0, 0, 0x83, 1 })]
    [InlineData(new byte[] { 0x86, 0, 0, 0x86, 0, 0 })]
    public void A_trace_without_a_message_is_invalid(byte[] record) => Assert.False(InboundWireRecord.Read(record).IsValid);

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Messages_keep_their_traces_while_a_shard_starts_and_moves()
    {
        var stopping = nodes.A.Probe();
        var first = await Region(nodes.B);
        var region = await Region(nodes.A);
        var message = new ToEntity("ann", "same");

        var request = await nodes.EachKeepsItsTrace(region, message);
        await nodes.Spans.Chain(request, "process Entity");

        // The entity stops when this spec allows it. Until then, the region keeps the messages.
        region.Tell(new ToEntity("ann", "watch"), stopping);
        var before = await stopping.ExpectMsgAsync<IActorRef>(TracedNodes.Timeout);
        first.Tell(GracefulShutdown.Instance);
        await stopping.ExpectMsgAsync("stopping", TracedNodes.Timeout);
        request = await nodes.EachKeepsItsTrace(region, message, () => Task.Run(() => before.Tell(PoisonPill.Instance)));

        await nodes.Spans.Chain(request, "process Entity");
        Assert.True((await region.Ask<IActorRef>(new ToEntity("ann", "watch"), TracedNodes.Timeout)).Path.Address.HasLocalScope);

        Task<IActorRef> Region(RemoteNode node) => ClusterSharding.Get(node.System).StartAsync(
            "entities", Props.Create<Entity>(), ClusterShardingSettings.Create(node.System), _extractor, new AtOtherNodeFirst(),
            "stop");
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Messages_keep_their_traces_while_an_entity_is_passivated()
    {
        var region = await ClusterSharding.Get(nodes.A.System).StartAsync(
            "passivated", Props.Create<Entity>(), ClusterShardingSettings.Create(nodes.A.System), _extractor);
        var stopping = nodes.A.Probe();
        region.Tell(new ToEntity("ann", "watch"), stopping);
        var entity = await stopping.ExpectMsgAsync<IActorRef>(TracedNodes.Timeout);
        Spans.Request(() => entity.Tell("passivate"));
        await stopping.ExpectMsgAsync("stopping", TracedNodes.Timeout);

        await nodes.EachKeepsItsTrace(region, new ToEntity("ann", "same"), async () =>
        {
            await region.Ask(GetShardRegionState.Instance, TracedNodes.Timeout);
            Spans.Request(() => entity.Tell(PoisonPill.Instance));
        });
    }

    [Fact]
    public async Task Subscribers_continue_the_trace_of_the_publisher()
    {
        IActorRef here = DistributedPubSub.Get(nodes.A.System).Mediator, there = DistributedPubSub.Get(nodes.B.System).Mediator;
        await there.Ask<SubscribeAck>(
            new Subscribe("news", nodes.B.System.ActorOf(Props.Create<Reporter>())), TracedNodes.Timeout);
        var probe = nodes.A.Probe();
        await Eventually.Holds(
            () =>
            {
                here.Tell(new Publish("news", "known?"), probe);
                return probe.HasMessages;
            },
            () => "The topic isn't known.");

        await nodes.Spans.Chain(await nodes.EachKeepsItsTrace(here, new Publish("news", "same")), "process Reporter");
    }

    [Fact]
    public async Task Messages_keep_their_traces_until_a_singleton_has_started()
    {
        var system = nodes.A.System;
        var proxy = system.ActorOf(ClusterSingletonProxy.Props("/user/single", ClusterSingletonProxySettings.Create(system)));
        var manager = ClusterSingletonManager.Props(Props.Create<Reporter>(), ClusterSingletonManagerSettings.Create(system));

        var request = await nodes.EachKeepsItsTrace(proxy, "same", () => Task.FromResult(system.ActorOf(manager, "single")));
        await nodes.Spans.Chain(request, "process Reporter");
    }

    private Task<IActorRef> Remote(RemoteNode node, Props props) => nodes.A.Resolve(node, node.System.ActorOf(props).Path.Name);

    internal sealed record ToEntity(string Id, string Content);

    /// <summary>Starts the shard at the node that doesn't have the coordinator, and later at the one that has it.</summary>
    private sealed class AtOtherNodeFirst : IShardAllocationStrategy
    {
        private bool _hasMoved;

        public Task<IActorRef> AllocateShard(IActorRef requester, string shardId, Regions currentShardAllocations)
        {
            var region = currentShardAllocations.Keys.FirstOrDefault(it => it.Path.Address.HasLocalScope == _hasMoved);
            _hasMoved |= region is not null;

            // Akka asks again after a failure.
            return region is null
                ? Task.FromException<IActorRef>(new InvalidOperationException("not yet"))
                : Task.FromResult(region);
        }

        public Task<IImmutableSet<string>> Rebalance(
            Regions currentShardAllocations, IImmutableSet<string> rebalanceInProgress) =>
            Task.FromResult<IImmutableSet<string>>(ImmutableHashSet<string>.Empty);
    }

    internal sealed class BaggageReporter : UntypedActor
    {
        protected override void OnReceive(object message) =>
            Activity.Current!.AddTag("tenant", Activity.Current.GetBaggageItem("tenant"));
    }

    /// <summary>Answers with the end of the header <c>traceparent</c> that an HTTP client would send.</summary>
    internal sealed class FlagsReporter : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(Activity.Current!.Id![^2..]);
    }

    internal sealed class Countdown : ReceiveActor
    {
        public Countdown() => Receive<int>(left =>
        {
            if (left > 0)
                Sender.Tell(left - 1);
        });
    }

    /// <summary>Lets an actor answer to the reference that it receives.</summary>
    internal sealed class Forwarder(IActorRef target) : UntypedActor
    {
        protected override void OnReceive(object message) => target.Tell(1, (IActorRef)message);
    }

    internal sealed class Entity : Reporter
    {
        private IActorRef _watcher = ActorRefs.Nobody;

        protected override void OnReceive(object message)
        {
            Assert.IsNotType<TracedSender>(Sender);
            if (message is "watch")
                (_watcher = Sender).Tell(Self);
            else if (message is "passivate")
                Context.Parent.Tell(new Passivate("stop"));
            else if (message is "stop")
                _watcher.Tell("stopping");
            else
                base.OnReceive(message);
        }
    }
}
