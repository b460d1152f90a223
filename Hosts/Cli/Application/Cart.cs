using Akka.Cluster.Sharding;

namespace ActorUdp.Cli.Application;

/// <summary>An entity whose work continues outside of its mailbox: in a child, a timer, a task or another cart.</summary>
internal sealed class Cart(OrderService service, string id) : UntypedActor, IWithTimers, IWithUnboundedStash
{
    public const string Type = "cart";

    /// <summary>How long a cart waits for another one. Then it gives the request up.</summary>
    public static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(3);

    // Timers and tasks can end in any order. Each end finishes the oldest request, so the cart itself reorders nothing.
    private readonly Queue<(Request Request, IActorRef Sender)> _open = [];
    private IActorRef? _child;

    public ITimerScheduler Timers { get; set; } = null!;

    public IStash Stash { get; set; } = null!;

    protected override void PreStart() => service.Note(Step.Started, id);

    protected override void PostStop() => service.Note(Step.Stopped, id);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Request { Kind: Traffic.Waiting } when _open.Count > 0:
                Stash.Stash();
                break;
            case Request request:
                _open.Enqueue((request, Sender));
                Begin(request);
                break;
            case AskPrice asked:
                Sender.Tell(new Price(asked.For));
                break;
            case Price price when _open.TryPeek(out var waiting) && waiting.Request == price.For:
            case Worked:
                var (done, sender) = _open.Dequeue();
                service.Finish(id, done, sender);
                Timers.Cancel(nameof(GiveUp));
                Stash.UnstashAll();
                break;
            case GiveUp:
                _open.Clear();
                Stash.UnstashAll();
                break;
        }
    }

    private void Begin(Request request)
    {
        switch (request.Kind)
        {
            case Traffic.Children:
                (_child ??= Context.ActorOf(Props.Create<Payment>(service), "payment")).Tell(request);
                break;
            case Traffic.Timers:
                Timers.StartSingleTimer(request, new Worked(), OrderService.WorkTime);
                break;
            case Traffic.Tasks:
                _ = service.WorkAsync().PipeTo(Self, success: () => new Worked());
                break;
            case Traffic.Waiting:
                var other = $"{Type}-{request.Number % service.Plan.Shards}";
                service.RouteTo(other).Tell(new ShardingEnvelope(other, new AskPrice(request)));
                Timers.StartSingleTimer(nameof(GiveUp), new GiveUp(), TimeLimit);
                break;
        }
    }

    private sealed record AskPrice(Request For);

    private sealed record Price(Request For);

    private sealed record Worked;

    private sealed record GiveUp;

    private sealed class Payment(OrderService service) : UntypedActor
    {
        protected override void OnReceive(object message) => RunTask(async () =>
        {
            await service.WorkAsync();
            Sender.Tell(new Worked());
        });
    }
}
