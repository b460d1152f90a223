using System.Diagnostics;
using ActorUdp.Remote.Internals;
using Akka.Dispatch;
using Akka.Persistence;
using Akka.Routing;

namespace ActorUdp.Specs.Remote;

/// <summary>Each message keeps its own trace wherever it waits, and one without a trace inherits none.</summary>
[Collection(nameof(TracedNodes))]
public sealed class MailboxTraceSpec(TracedNodes nodes)
{
    private readonly ActorSystem _system = nodes.A.System;

    [Theory]
    [InlineData("akka.actor.default-mailbox")]
    [InlineData("unbounded")]
    [InlineData("akka.actor.mailbox.unbounded-deque-based")]
    [InlineData("bounded-mailbox")]
    [InlineData("bounded-deque")]
    [InlineData("stable-priority")]
    public async Task Mailboxes_keep_traces_from_the_first_message_on(string mailbox)
    {
        var request = await nodes.EachKeepsItsTrace(_system.ActorOf(Props.Create<Reporter>().WithMailbox(mailbox)), "same");

        await nodes.Spans.Chain(request, "process Reporter");
    }

    [Fact]
    public async Task So_do_mailboxes_that_a_deployment_or_the_actor_chooses()
    {
        await nodes.EachKeepsItsTrace(_system.ActorOf(Props.Create<Reporter>(), "deployed"), "same");
        await nodes.EachKeepsItsTrace(_system.ActorOf(Props.Create<BoundedReporter>()), "same");
    }

    [Theory]
    [InlineData("priority")]
    [InlineData("stable-priority")]
    public async Task Priorities_apply_to_messages_with_traces(string mailbox)
    {
        var probe = nodes.A.Probe();
        var actor = await Suspended(mailbox);
        var late = Spans.Request(() => actor.Tell(3, probe));
        actor.Tell(2, probe);
        var early = Spans.Request(() => actor.Tell(1, probe));
        actor.Resume();

        foreach (var trace in (string[])[$"{early.TraceId}", "", $"{late.TraceId}"])
            Assert.Equal(trace, await probe.ExpectMsgAsync<string>(TracedNodes.Timeout));
    }

    [Fact]
    public async Task A_full_mailbox_refuses_a_message_with_a_trace_like_any_other()
    {
        TestProbe probe = nodes.A.Probe(), letters = nodes.A.Subscribe(typeof(DeadLetter));
        var actor = await Suspended("bounded-mailbox");
        for (var i = 0; i < 10; i++)
            actor.Tell(i, probe);
        var request = Spans.Request(() => actor.Tell("too many", probe));

        var letter = await letters.FishForMessageAsync<DeadLetter>(it => it.Message is "too many", TracedNodes.Timeout);
        Assert.Equal(probe.Ref, letter.Sender);
        await nodes.Spans.Chain(request, "dead letter");
    }

    [Theory]
    [InlineData("pinned")]
    [InlineData("fork-join")]
    [InlineData("tasks")]
    [InlineData("channels")]
    [InlineData("with-mailbox")]
    [InlineData("calling")]
    public async Task Dispatchers_that_start_in_a_trace_pass_it_to_no_message(string dispatcher)
    {
        IActorRef actor = null!;
        Spans.Request(() => actor = _system.ActorOf(Props.Create<Reporter>().WithDispatcher(dispatcher)));
        await nodes.EachKeepsItsTrace(actor, "same");

        var probe = nodes.A.Probe();
        _system.ActorOf(Props.Create<Starter>(actor, probe.Ref).WithDispatcher(dispatcher));
        Assert.Equal("", await probe.ExpectMsgAsync<string>(TracedNodes.Timeout));
    }

    [Fact]
    public void An_actor_on_the_calling_thread_leaves_the_activity_of_that_thread()
    {
        var actor = _system.ActorOf(Props.Create<Runner>().WithDispatcher("calling"));
        using var request = Spans.Source.StartActivity("request");
        actor.Tell(() => Task.Delay(1));

        Assert.Same(request, Activity.Current);
    }

    [Theory]
    [InlineData("round-robin")]
    [InlineData("smallest-mailbox")]
    [InlineData("consistent-hashing")]
    [InlineData("broadcast")]
    [InlineData("group")]
    public async Task Routers_pass_traces_on(string kind)
    {
        RouterConfig router = kind switch
        {
            "round-robin" => new RoundRobinPool(1, new DefaultResizer(1, 1)),
            "smallest-mailbox" => new SmallestMailboxPool(1),
            "consistent-hashing" => new ConsistentHashingPool(3, message => message),
            "broadcast" => new BroadcastPool(1),
            _ => new RandomGroup(_system.ActorOf(Props.Create<Reporter>()).Path.ToString()),
        };
        var request = await nodes.EachKeepsItsTrace(_system.ActorOf(Props.Create<Reporter>().WithRouter(router)), "same");

        await nodes.Spans.Chain(request, "process Reporter");
    }

    [Theory]
    [InlineData("akka.actor.mailbox.unbounded-deque-based", "all")]
    [InlineData("akka.actor.mailbox.unbounded-deque-based", "each")]
    [InlineData("akka.actor.mailbox.unbounded-deque-based", "restart")]
    [InlineData("bounded-deque", "all")]
    [InlineData("stable-priority", "all")]
    public async Task Stashed_messages_keep_their_traces(string mailbox, string how)
    {
        var actor = _system.ActorOf(Props.Create<Stasher>().WithMailbox(mailbox));

        await nodes.EachKeepsItsTrace(actor, "same", () => Task.Run(() => Spans.Request(() => actor.Tell(how))));
    }

    [Fact]
    public async Task A_discarded_stash_leaves_no_trace()
    {
        var probe = nodes.A.Probe();
        var actor = _system.ActorOf(Props.Create<Stasher>());
        Spans.Request(() => actor.Tell("same", probe));
        foreach (var message in (string[])["discard", "same", "all"])
            actor.Tell(message, probe);

        Assert.Equal("", await probe.ExpectMsgAsync<string>(TracedNodes.Timeout));
    }

    [Theory]
    [InlineData("persist")]
    [InlineData("persist-async")]
    [InlineData("defer")]
    [InlineData("await")]
    public async Task The_handler_of_a_stored_event_continues_the_trace_of_its_command(string how)
    {
        var request = await nodes.EachKeepsItsTrace(_system.ActorOf(Props.Create<Storer>()), how);

        Activity? Handler() =>
            nodes.Spans.Of(request).FirstOrDefault(span => span.GetTagItem("akka.message.type") is "WriteMessageSuccess");
        await Eventually.Holds(() => Handler() is not null, () => "The handler has no span.");
        Assert.Contains(nodes.Spans.Of(request), span => span.SpanId == Handler()!.ParentSpanId);
        var wait = Assert.Single(nodes.Spans.Of(request), span => span.OperationName == "wait for journal");
        Assert.Equal(Handler()!.ParentSpanId, wait.ParentSpanId);
    }

    [Fact]
    public async Task A_span_shows_the_wait_in_a_stash()
    {
        var (actor, probe) = (_system.ActorOf(Props.Create<Stasher>()), nodes.A.Probe());
        var request = Spans.Request(() => actor.Tell("order", probe));
        var stashed = Assert.Single(await nodes.Spans.Of(request, 1));

        actor.Tell("all");

        var wait = Assert.Single(await nodes.Spans.Of(request, 3), span => span.OperationName == "wait in stash");
        Assert.Equal((request.SpanId, stashed.StartTimeUtc + stashed.Duration), (wait.ParentSpanId, wait.StartTimeUtc));
    }

    private async Task<LocalActorRef> Suspended(string mailbox)
    {
        var actor = (LocalActorRef)_system.ActorOf(Props.Create<Reporter>().WithMailbox(mailbox));
        actor.Suspend();
        await Eventually.Holds(() => !TraceInternals.IsOpen(actor.Cell.Mailbox!), () => "The actor isn't suspended.");
        return actor;
    }

    internal sealed class BoundedReporter : Reporter, IRequiresMessageQueue<IBoundedMessageQueueSemantics>;

    internal sealed class Starter(IActorRef reporter, IActorRef probe) : Reporter
    {
        protected override void PreStart() => reporter.Tell("started", probe);
    }

    internal sealed class Stasher : Reporter, IWithStash
    {
        private bool _isOpen;

        public IStash Stash { get; set; } = null!;

        protected override void PostRestart(Exception reason) => _isOpen = true;

        protected override void OnReceive(object message)
        {
            switch (message)
            {
                case "all":
                    _isOpen = true;
                    Stash.UnstashAll();
                    break;
                case "each":
                    _isOpen = true;
                    Stash.Unstash();
                    break;
                case "restart":
                    throw new InvalidOperationException("restart");
                case "discard":
                    Stash.ClearStash();
                    break;
                case not null when _isOpen:
                    base.OnReceive(message);
                    Stash.Unstash();
                    break;
                default:
                    Stash.Stash();
                    break;
            }
        }
    }

    internal sealed class Storer : ReceivePersistentActor
    {
        public Storer()
        {
            Command<string>(how => how == "persist", how => Persist(how, Report));
            Command<string>(how => how == "persist-async", how => PersistAsync(how, Report));
            Command<string>(how => how == "defer", how =>
            {
                PersistAllAsync([how, how], _ => { });
                DeferAsync(how, Report);
            });
            CommandAsync<string>(async how =>
            {
                await Task.Yield();
                Persist(how, Report);
            });
        }

        public override string PersistenceId { get; } = $"{Guid.NewGuid()}";

        private void Report(string stored) => Sender.Tell(Spans.CurrentTrace);
    }
}
