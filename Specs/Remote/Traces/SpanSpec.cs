using System.Diagnostics;
using System.Reflection.Emit;
using ActorUdp.Json;
using ActorUdp.Remote.Messages;
using ActorUdp.TestKit;
using Akka.Dispatch.MessageQueues;
using Akka.TestKit.TestActors;

namespace ActorUdp.Specs.Remote;

/// <summary>The spans of actors, and how a trace continues from them.</summary>
[Collection(nameof(TracedNodes))]
public sealed class SpanSpec(TracedNodes nodes) : NodesSpec
{
    private readonly ActorSystem _system = nodes.A.System;
    private readonly IActorRef _runner = nodes.A.System.ActorOf(Props.Create<Runner>());
    private readonly IActorRef _reporter = nodes.A.System.ActorOf(Props.Create<Reporter>());

    [Fact]
    public async Task A_span_follows_the_conventions_for_messaging()
    {
        var span = (await nodes.Spans.Chain(Spans.Request(() => _reporter.Tell(7, nodes.A.Probe())), "process Reporter"))[0];

        Assert.Equal((ActivityKind.Consumer, ActivityStatusCode.Unset), (span.Kind, span.Status));
        Assert.Equal(
            [
                "messaging.system=akka", "messaging.operation.name=process", "messaging.operation.type=process",
                $"messaging.destination.name=/user/{_reporter.Path.Name}", "messaging.destination.template=Reporter",
                "akka.message.type=Int32",
            ],
            span.Tags.Select(tag => $"{tag.Key}={tag.Value}"));
    }

    [Theory]
    [InlineData("Tell")]
    [InlineData("Forward")]
    [InlineData("Ask")]
    [InlineData("selection")]
    [InlineData("PipeTo")]
    [InlineData("ReceiveAsync")]
    [InlineData("ScheduleTellOnce")]
    [InlineData("ScheduleOnce")]
    public async Task The_trace_continues_with(string way)
    {
        var probe = nodes.A.Probe();
        var soon = TimeSpan.FromMilliseconds(1);
        Action send = way switch
        {
            "Tell" => () => _reporter.Tell(1, probe),
            "Forward" => () => _reporter.Forward(1),
            "Ask" => () => _reporter.Ask(1).PipeTo(probe),
            "selection" => () => _system.ActorSelection(_reporter.Path).Tell(1, probe),
            "PipeTo" => () => Task.Delay(soon).PipeTo(_reporter, probe, () => 1),
            "ScheduleTellOnce" => () => _system.Scheduler.ScheduleTellOnce(soon, _reporter, 1, probe),
            _ => () => _system.Scheduler.Advanced.ScheduleOnce(soon, () => _reporter.Tell(1, probe)),
        };
        var request = Spans.Request(() => _runner.Tell(way == "ReceiveAsync" ? new Func<Task>(SendLater) : send, probe));

        Assert.Equal($"{request.TraceId}", await probe.ExpectMsgAsync<string>(TracedNodes.Timeout));
        await nodes.Spans.Chain(request, "process Runner", "process Reporter");

        async Task SendLater()
        {
            await Task.Delay(soon);
            _reporter.Tell(1, probe);
        }
    }

    [Fact]
    public async Task The_span_of_an_asynchronous_handler_lasts_until_its_task_ends()
    {
        TaskCompletionSource begun = new(TaskCreationOptions.RunContinuationsAsynchronously), done = new();
        var request = Spans.Request(() => _runner.Tell(() =>
        {
            begun.SetResult();
            return done.Task;
        }));
        await begun.Task.WaitAsync(TracedNodes.Timeout);
        await _reporter.Ask(1, TracedNodes.Timeout);
        Assert.Empty(nodes.Spans.Of(request));
        done.SetResult();

        Assert.Equal(ActivityStatusCode.Unset, (await nodes.Spans.Chain(request, "process Runner"))[0].Status);
    }

    [Fact]
    public async Task A_timer_continues_only_the_trace_in_which_it_was_started()
    {
        var probe = nodes.A.Probe();
        Action report = () => probe.Ref.Tell(Spans.CurrentTrace);
        Action<Runner> start = runner => runner.Timers.StartSingleTimer("timer", report, TimeSpan.FromMilliseconds(1));
        var request = Spans.Request(() => _runner.Tell(start));

        var spans = await nodes.Spans.Chain(request, "process Runner", "process Runner");
        Assert.Equal(nameof(Action), spans[1].GetTagItem("akka.message.type"));
        Assert.Equal($"{request.TraceId}", await probe.ExpectMsgAsync<string>(TracedNodes.Timeout));
        _runner.Tell(start);
        Assert.Equal("", await probe.ExpectMsgAsync<string>(TracedNodes.Timeout));
    }

    [Fact]
    public async Task So_does_the_timer_of_a_state_machine()
    {
        var probe = nodes.A.Probe();
        var request = Spans.Request(() => _system.ActorOf(Props.Create<Machine>()).Tell(probe.Ref));

        Assert.Equal($"{request.TraceId}", await probe.ExpectMsgAsync<string>(TracedNodes.Timeout));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Timers_and_other_nodes_continue_traces_in_virtual_time()
    {
        const string Settings = "akka.actor { provider = remote, serialize-messages = on }\nactor-udp.traces = on";
        await using var network = new SimulatedNetwork(time: SimulatedTime.Virtual);
        ActorSystem here = network.CreateNode("here", Settings).System, there = network.CreateNode("there", Settings).System;
        there.ActorOf(Props.Create<Reporter>(), "reporter");
        var reporter = here.ActorSelection($"{((ExtendedActorSystem)there).Provider.DefaultAddress}/user/reporter");
        IActorRef runner = here.ActorOf(Props.Create<Runner>()), answers = here.ActorOf(BlackHoleActor.Props);
        var send = new Action(() => reporter.Tell(1, answers));
        var request = Spans.Request(
            () => here.Scheduler.ScheduleTellOnce(TimeSpan.FromSeconds(5), runner, send, ActorRefs.NoSender));

        await network.Until(() => nodes.Spans.Of(request).Length >= 2, TimeSpan.FromSeconds(20));
        await nodes.Spans.Chain(request, "process Runner", "process Reporter");
    }

    [Fact]
    public async Task Akkas_confirmations_are_no_errors_if_nobody_handles_them()
    {
        var unhandled = nodes.A.Subscribe(typeof(UnhandledMessage));
        var confirmation = new Akka.Persistence.DeleteSnapshotsSuccess(Akka.Persistence.SnapshotSelectionCriteria.Latest);

        var request = Spans.Request(() => _runner.Tell(confirmation));

        await unhandled.FishForMessageAsync<UnhandledMessage>(letter => confirmation.Equals(letter.Message), TracedNodes.Timeout);
        await nodes.Spans.Chain(request, "process Runner");
    }

    [Fact]
    public async Task A_setting_adds_the_type_of_the_message_to_the_name()
    {
        const string Settings = "akka.actor.provider = remote\nactor-udp { traces = on, trace-message-types = on }";
        await using var network = new SimulatedNetwork();
        var system = network.CreateNode("here", Settings).System;
        IActorRef reporter = system.ActorOf(Props.Create<Reporter>()), answers = system.ActorOf(BlackHoleActor.Props);

        var span = (await nodes.Spans.Of(Spans.Request(() => reporter.Tell(7, answers)), 1))[0];

        Assert.Equal(("process Reporter", "process Reporter Int32"), (span.OperationName, span.DisplayName));
    }

    [Fact]
    public async Task A_handler_with_a_thread_of_its_own_keeps_what_it_sets_in_its_context()
    {
        var (probe, kept) = (nodes.A.Probe(), new AsyncLocal<string>());
        var actor = _system.ActorOf(Props.Create<Runner>().WithDispatcher("pinned"));

        await nodes.Spans.Chain(Spans.Request(() => actor.Tell(new Action(() => kept.Value = "kept"))), "process Runner");
        actor.Tell(new Action(() => probe.Ref.Tell($"{kept.Value}{Spans.CurrentTrace}")));

        await probe.ExpectMsgAsync("kept", TracedNodes.Timeout);
    }

    [Fact]
    public void Only_Akkas_own_assemblies_count_as_Akka()
    {
        var assembly = AssemblyBuilder.DefineDynamicAssembly(new("Akka.Shop"), AssemblyBuilderAccess.Run);

        Assert.False(Makers.IsOfAkka(assembly.DefineDynamicModule("Shop").DefineType("Customer").CreateType()));
        Assert.True(Makers.IsOfAkka(typeof(Akka.Persistence.Eventsourced)));
    }

    [Fact]
    public async Task ReceiveTimeout_has_no_trace()
    {
        var probe = nodes.A.Probe();
        Spans.Request(() => _system.ActorOf(Props.Create(() => new Impatient(probe))).Tell(1));
        Assert.Equal("", await probe.ExpectMsgAsync<string>(TracedNodes.Timeout));
    }

    [Theory]
    [InlineData("at once", Directive.Restart)]
    [InlineData("at once", Directive.Resume)]
    [InlineData("at once", Directive.Stop)]
    [InlineData("after await", Directive.Restart)]
    [InlineData("after await", Directive.Resume)]
    [InlineData("after await", Directive.Stop)]
    [InlineData("as a task", Directive.Restart)]
    public async Task A_span_has_the_exception_of_its_actor(string when, Directive directive)
    {
        var failure = new InvalidOperationException("out of stock");
        var actor = _system.ActorOf(new Akka.Routing.RoundRobinPool(1)
            .WithSupervisorStrategy(new OneForOneStrategy(_ => directive)).Props(Props.Create<Runner>()));
        var caught = Spans.Request(() => actor.Tell(new Action(() => Record.Exception(Throw))));
        var failed = Spans.Request(() => actor.Tell(when switch
        {
            "at once" => new Action(Throw),
            "after await" => new Func<Task>(ThrowLater),
            _ => () => Task.FromException(failure),
        }));

        var span = (await nodes.Spans.Chain(failed, "process Runner"))[0];
        Assert.Equal((ActivityStatusCode.Error, "out of stock"), (span.Status, span.StatusDescription));
        Assert.Equal("System.InvalidOperationException", span.GetTagItem("error.type"));
        Assert.Equal("exception", Assert.Single(span.Events).Name);
        Assert.Equal(ActivityStatusCode.Unset, Assert.Single(nodes.Spans.Of(caught)).Status);

        void Throw() => throw failure;

        async Task ThrowLater()
        {
            await Task.Delay(1);
            Throw();
        }
    }

    [Fact]
    public async Task A_dead_letter_is_a_span_and_has_its_real_sender()
    {
        var letters = nodes.A.Subscribe(typeof(DeadLetter));
        var request = Spans.Request(() => _runner.Tell(new Action(() =>
        {
            _runner.Tell("too late", _reporter);
            Runner.Inside.Stop(_runner);
        })));

        var letter = await letters.FishForMessageAsync<DeadLetter>(it => it.Message is "too late", TracedNodes.Timeout);
        Assert.Same(_reporter, letter.Sender);
        var span = (await nodes.Spans.Chain(request, "process Runner", "dead letter"))[1];
        Assert.Equal(ActivityStatusCode.Error, span.Status);
        Assert.Equal($"/user/{_runner.Path.Name}", span.GetTagItem("messaging.destination.name"));
    }

    [Fact]
    public async Task An_actor_that_keeps_sending_itself_messages_begins_a_linked_trace()
    {
        var left = MessageTrace.MaximumDepth + 10;
        var last = new TaskCompletionSource<Activity>(TaskCreationOptions.RunContinuationsAsynchronously);
        var request = Spans.Request(() => _runner.Tell(new Action(Again)));

        // Without the last span itself.
        var next = await nodes.Spans.Of(await last.Task.WaitAsync(TracedNodes.Timeout), 9);
        var first = await nodes.Spans.Of(request, MessageTrace.MaximumDepth);
        Assert.Equal(default, next[0].ParentSpanId);
        Assert.Equal(first[^1].SpanId, Assert.Single(next[0].Links).Context.SpanId);

        void Again()
        {
            if (--left > 0)
                Task.Run(() => _runner.Tell(new Action(Again)));
            else
                last.SetResult(Activity.Current!);
        }
    }

    [Fact]
    public async Task So_does_a_task_that_outlives_its_message()
    {
        var (probe, ended) = (nodes.A.Probe(), new TaskCompletionSource());
        var request = Spans.Request(() => _runner.Tell(new Action(() => _ = SendAsync())));
        await nodes.Spans.Chain(request, "process Runner");

        ended.SetResult();

        Assert.Equal($"{request.TraceId}", await probe.ExpectMsgAsync<string>(TracedNodes.Timeout));
        Assert.NotEqual($"{request.TraceId}", probe.ReceiveN(MessageTrace.MaximumDepth, TracedNodes.Timeout).Last());

        Task SendAsync() => Task.Run(async () =>
        {
            await ended.Task;
            for (var i = 0; i <= MessageTrace.MaximumDepth; i++)
                _reporter.Tell(i, probe);
        });
    }

    [Fact]
    public async Task So_does_a_periodic_timer()
    {
        var probe = nodes.A.Probe();
        using var timer = new Cancelable(_system.Scheduler);
        var left = MessageTrace.MaximumDepth - 3;
        var request = Spans.Request(() => _runner.Tell(new Action(Again)));

        foreach (var isSame in (bool[])[true, true, true, false])
            Assert.Equal(isSame, await probe.ExpectMsgAsync<string>(TracedNodes.Timeout) == $"{request.TraceId}");
        timer.Cancel();

        void Again()
        {
            if (--left > 0)
                _runner.Tell(new Action(Again));
            else
                _system.Scheduler.ScheduleTellRepeatedly(TimeSpan.Zero, TimeSpan.FromMilliseconds(1), _reporter, 1, probe, timer);
        }
    }

    [Fact]
    public async Task A_span_names_the_exception_that_the_actor_has_failed_with()
    {
        var request = Spans.Request(() => _runner.Tell(new Action(() =>
        {
            try
            {
                throw new InvalidOperationException("the cause");
            }
            finally
            {
                Assert.Throws<FormatException>(() => Guid.Parse("caught"));
            }
        })));

        Assert.Equal("the cause", Assert.Single(await nodes.Spans.Of(request, 1)).StatusDescription);
    }

    [Fact]
    public async Task The_message_of_a_timer_is_wrapped_as_without_a_trace()
    {
        var (letters, actor) = (nodes.A.Subscribe(typeof(DeadLetter)), _system.ActorOf(Props.Create<Reporter>()));
        await actor.GracefulStop(TracedNodes.Timeout);

        var without = await Letter(send => send());

        Assert.Equal(without, await Letter(send => Spans.Request(send)));

        async Task<Type> Letter(Action<Action> run)
        {
            run(() => _system.Scheduler.ScheduleTellOnce(TimeSpan.Zero, actor, "late", ActorRefs.NoSender));
            var letter = await letters.FishForMessageAsync<DeadLetter>(
                it => WrappedMessage.Unwrap(it.Message) is "late", TracedNodes.Timeout);
            return letter.Message.GetType();
        }
    }

    [Fact]
    public async Task A_span_that_begins_in_an_actor_of_Akka_has_the_sender_as_its_parent()
    {
        var probe = nodes.A.Probe();
        probe.SetAutoPilot(new DelegateAutoPilot((_, _) =>
        {
            Spans.Source.StartActivity("database")!.Stop();
            return AutoPilot.KeepRunning;
        }));

        await nodes.Spans.Chain(Spans.Request(() => probe.Ref.Tell(1)), "database");
    }

    [Fact]
    public async Task A_listener_that_throws_loses_no_message()
    {
        using var request = Spans.Source.StartActivity("request")!;
        using var listener =
            new ActivityListener { ShouldListenTo = source => source.Name == "ActorUdp", ActivityStarted = Throw };
        ActivitySource.AddActivityListener(listener);

        Assert.Equal($"{request.TraceId}", await _reporter.Ask<string>(1, TracedNodes.Timeout));

        void Throw(Activity span) => Assert.NotEqual(request.TraceId, span.TraceId);
    }

    [Fact]
    public async Task Without_the_setting_nothing_changes()
    {
        var node = Start("plain", Remoting.Udp);
        var actor = node.System.ActorOf(Props.Create<Reporter>());
        using var request = Spans.Source.StartActivity("request")!;

        Assert.Equal("", await actor.Ask<string>(1, TracedNodes.Timeout));
        var cell = Assert.IsType<ActorCell>(Assert.IsType<RepointableActorRef>(actor).Underlying);
        Assert.IsType<UnboundedMessageQueue>(cell.Mailbox!.MessageQueue);
        Assert.IsType<Akka.Dispatch.Dispatcher>(cell.Dispatcher);
        Assert.IsType<HashedWheelTimerScheduler>(node.System.Scheduler);
        Assert.Empty(nodes.Spans.Of(request));
    }

    [Fact]
    public void An_invalid_value_is_rejected() => Assert.Contains(
        "actor-udp.traces",
        Assert.ThrowsAny<Exception>(() => Start("invalid", Remoting.Udp, "actor-udp.traces = maybe")).ToString(),
        StringComparison.Ordinal);

    internal sealed class Machine : FSM<int, IActorRef?>
    {
        public Machine()
        {
            StartWith(0, null);
            When(0, received =>
            {
                if (received.StateData is { } probe)
                    probe.Tell(Spans.CurrentTrace);
                else
                    SetTimer("timer", "tick", TimeSpan.FromMilliseconds(1));
                return Stay().Using(received.FsmEvent as IActorRef);
            });
            Initialize();
        }
    }

    internal sealed class Impatient(IActorRef probe) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            SetReceiveTimeout(message is ReceiveTimeout ? null : TimeSpan.FromMilliseconds(1));
            if (message is ReceiveTimeout)
                probe.Tell(Spans.CurrentTrace);
        }
    }
}
