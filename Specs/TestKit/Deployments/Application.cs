using Akka.Pattern;
using Akka.Persistence;

namespace ActorUdp.Specs.TestKit.Deployments;

/// <summary>An order, which passes all stages of an <see cref="Application"/> in the entities with one ID.</summary>
internal sealed record Order(string Entity, int Number);

/// <summary>A stop message. An actor without persistence stops its worker, and ends when that has ended.</summary>
internal sealed record StopChildFirst;

/// <summary>A type of entities, or a singleton, that works on each order and passes it on. Times are milliseconds.</summary>
/// <param name="Role">The role of its nodes.</param>
internal sealed record Stage(string Role)
{
    public bool IsSingleton { get; init; }

    /// <summary>Whether it stores each order. Otherwise, it awaits <see cref="Await"/>.</summary>
    public bool IsPersistent { get; init; }

    public int Await { get; init; }

    /// <summary>The time that a child needs for each order; 0: it has no such child.</summary>
    public int Child { get; init; }

    public bool IsSupervised { get; init; }

    /// <summary>The time for each turn of a further child that keeps itself busy; 0: it has none.</summary>
    public int Loop { get; init; }

    /// <summary>Whether it passivates with <c>PoisonPill</c> after its third order.</summary>
    public bool Passivates { get; init; }

    /// <summary>What it gets at a hand-off.</summary>
    public object StopMessage { get; init; } = PoisonPill.Instance;

    public Props PropsOf(StageContext context)
    {
        var props = IsPersistent
            ? Props.Create(() => new Storing(this, context))
            : Props.Create(() => new Awaiting(this, context));
        var pause = TimeSpan.FromSeconds(1);
        return IsSupervised ? BackoffSupervisor.Props(Backoff.OnFailure(props, "inner", pause, pause, 0, -1)) : props;
    }

    /// <summary>Starts the children of an entity, and returns what it does with an order that it has accepted.</summary>
    private Action<Order> Start(IUntypedActorContext entity, StageContext context)
    {
        if (Loop > 0)
            entity.ActorOf(Props.Create(() => new Looping(Loop, context.Time)), "loop");
        var child = Child > 0 ? entity.ActorOf(Props.Create(() => new Worker(Child, context)), "worker") : null;
        var accepted = 0;
        return order =>
        {
            context.OnStep(order, OrderStep.Accepted);
            if (child is null)
                context.OnStep(order, OrderStep.Passed);
            child?.Tell(order);
            if (Passivates && ++accepted == 3)
                entity.Parent.Tell(new Akka.Cluster.Sharding.Passivate(PoisonPill.Instance), entity.Self);
        };
    }

    private sealed class Storing(Stage stage, StageContext context) : UntypedPersistentActor
    {
        private readonly Action<Order> _accept = stage.Start(Context, context);

        public override string PersistenceId => Self.Path.ToStringWithoutAddress();

        public override Recovery Recovery => Recovery.None;

        protected override bool AroundReceive(Receive receive, object message)
        {
            if (message is Order order)
                context.OnStep(order, OrderStep.Received);
            return base.AroundReceive(receive, message);
        }

        protected override void OnRecover(object message)
        {
        }

        protected override void OnCommand(object message)
        {
            if (message is Order order)
                Persist("event", _ => _accept(order));
        }
    }

    private sealed class Awaiting(Stage stage, StageContext context) : UntypedActor
    {
        private readonly Action<Order> _accept = stage.Start(Context, context);

        protected override void OnReceive(object message)
        {
            if (message is StopChildFirst)
                Context.Stop(Context.Watch(Context.Child("worker")));
            else if (message is Terminated)
                Context.Stop(Self);
            else
                RunTask(() => Handle(message));
        }

        private async Task Handle(object message)
        {
            context.OnStep((Order)message, OrderStep.InHandler);
            await Task.Delay(TimeSpan.FromMilliseconds(stage.Await), context.Time);
            _accept((Order)message);
        }
    }

    private sealed class Worker(int time, StageContext context) : UntypedActor
    {
        protected override void OnReceive(object message) => RunTask(async () =>
        {
            context.OnStep((Order)message, OrderStep.InHandler);
            await Task.Delay(TimeSpan.FromMilliseconds(time), context.Time);
            context.OnStep((Order)message, OrderStep.Passed);
        });
    }

    private sealed class Looping(int turn, TimeProvider time) : UntypedActor
    {
        protected override void PreStart() => Self.Tell("again", Self);

        protected override void OnReceive(object message) => RunTask(() =>
        {
            Self.Tell(message, Self);
            return Task.Delay(TimeSpan.FromMilliseconds(turn), time);
        });
    }
}

/// <summary>What happens to an order in a stage.</summary>
internal enum OrderStep { Received, InHandler, Accepted, Passed }

/// <summary>What the actors of a stage tell the spec.</summary>
internal sealed record StageContext(Action<Order, OrderStep> OnStep, TimeProvider Time);

/// <summary>An application, and a deployment in which some of its nodes leave after a burst of orders.</summary>
/// <param name="Nodes">The roles of each node, one letter each. A node without any is a seed node without sharding.</param>
/// <param name="Leaving">The indexes of the nodes that leave together.</param>
/// <param name="Stages">The way of an order.</param>
internal sealed record Application(string[] Nodes, int[] Leaving, params Stage[] Stages)
{
    public int Orders { get; init; } = 20;

    public int Entities { get; init; } = 1;

    /// <summary>Whether the youngest node sends a new order for each finished one, until the leaving nodes have ended.</summary>
    public bool IsSteady { get; init; }

    /// <summary>Whether all shards begin on the oldest node with their role. Otherwise, Akka places them.</summary>
    public bool IsOnOldest { get; init; } = true;

    /// <summary>The milliseconds of a write.</summary>
    public int Write { get; init; } = 100;

    /// <summary>The milliseconds from the burst to the leave. If they are negative, the leave comes first.</summary>
    public int Lead { get; init; } = 150;

    /// <summary>
    /// An entity outside the way of the orders. It gets orders of its own just before the leave, which aren't counted.
    /// </summary>
    public (Stage Stage, int Orders)? Bystander { get; init; }

    /// <summary>In seconds.</summary>
    public int GracePeriod { get; init; } = 90;

    /// <summary>How many stages have a node that stays.</summary>
    public int Successors =>
        Stages.Count(stage => Nodes.Where((_, node) => !Leaving.Contains(node)).Any(roles => roles.Contains(stage.Role)));

    /// <summary>Whether the guide promises that all orders are finished. Akka's moves get 5 s of the time for work.</summary>
    public bool IsGuaranteed => Successors == Stages.Length && Stages.Sum(WorkOf) + 5 <= GracePeriod / 4.0;

    // In seconds. A singleton gets the orders of all entities.
    private double WorkOf(Stage stage) => (stage.IsSingleton ? Entities : 1) * (Orders + 1)
        * ((stage.IsPersistent ? Write : stage.Await) + stage.Child) / 1000.0;
}
