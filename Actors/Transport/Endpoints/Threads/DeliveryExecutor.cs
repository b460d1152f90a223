using System.Collections.Concurrent;

namespace ActorUdp.Endpoints;

/// <summary>
/// Runs the work between the transport's thread and the application's actors. It never runs work on the caller's thread, and
/// waits for no dispatcher that Akka's own remoting doesn't need. Thread-safe.
/// </summary>
/// <remarks>
/// By default, this is .NET's thread pool. If Akka's dispatchers for such work have threads of their own, the work runs there or
/// on the pool, whichever is free first. The application may block either of them.
/// </remarks>
internal sealed class DeliveryExecutor : ExecutorService
{
    /// <summary>How long one piece of work uses a thread before others may run, in milliseconds.</summary>
    public const int MaximumTurn = 10;

    /// <summary>The dispatcher for ActorUdp's own actors. It uses <see cref="ForControl"/>.</summary>
    public const string Dispatcher = "actor-udp-control-dispatcher";

    private const string InternalDispatcher = "akka.actor.internal-dispatcher";

    private readonly Action<IRunnable> _execute;

    private DeliveryExecutor(ActorSystem system, bool isControl)
        : base(Dispatcher)
    {
        var own = system.Dispatchers.Lookup(InternalDispatcher);
        if (TransportEnvironment.Of(system).Network.IsSimulated)
        {
            _execute = own.Schedule;
            return;
        }
        MessageDispatcher[] others = isControl ? [own] : [];
        if (((ExtendedActorSystem)system).Provider is IUdpProvider)
        {
            var name = system.Settings.Config.GetString("akka.remote.use-dispatcher");
            var remote = system.Dispatchers.Lookup(string.IsNullOrEmpty(name) ? Dispatchers.DefaultDispatcherId : name);
            if (!OrdinaryDispatcher.Is(remote))
            {
                _execute = work => Enter(remote, work);
                return;
            }
            others = [remote, .. others];
        }
        Action<IRunnable>[] threads = [.. others.Distinct().Where(OrdinaryDispatcher.HasThreads).Select(ScheduleOf)];
        _execute = threads is [] ? OnPool : new FirstFree([.. threads, OnPool]).Execute;
    }

    /// <summary>For messages of the application, whose serializers and mailboxes may block.</summary>
    public static DeliveryExecutor ForMessages(ActorSystem system) => new(system, isControl: false);

    /// <summary>For heartbeats and connections. They may also use Akka's internal dispatcher.</summary>
    public static DeliveryExecutor ForControl(ActorSystem system) => new(system, isControl: true);

    public override void Execute(IRunnable run) => _execute(run);

    public override void Shutdown()
    {
        // The threads belong to others.
    }

    private static Action<IRunnable> ScheduleOf(MessageDispatcher dispatcher) => dispatcher.Schedule;

    // The queue of each thread is a stack. There, a lane would run again before the recipients of its last messages.
    private static void OnPool(IRunnable work) => ThreadPool.UnsafeQueueUserWorkItem(work, preferLocal: false);

    /// <summary>
    /// An idle <c>channel-executor</c> keeps the thread that gives it work, until none of its actors has any left. So a thread of
    /// the pool does that. Work inside that executor can send messages to actors without this risk.
    /// </summary>
    public static void Enter(MessageDispatcher dispatcher, IRunnable work)
    {
        if (TaskScheduler.Current.GetType().DeclaringType == typeof(ChannelTaskScheduler))
            Schedule(work);
        else
            ThreadPool.UnsafeQueueUserWorkItem(Schedule, work, preferLocal: false);

        void Schedule(IRunnable run)
        {
            try
            {
                dispatcher.Schedule(run);
            }
            catch (Exception e) when (e is TaskSchedulerException or RejectedExecutionException)
            {
                // The actor system has terminated.
                OnPool(run);
            }
        }
    }

    /// <summary>
    /// One queue that several executors take work from. Each has at most one request, also while it is blocked.
    /// </summary>
    private sealed class FirstFree
    {
        private readonly ConcurrentQueue<IRunnable> _waiting = new();
        private readonly Taker[] _takers;

        public FirstFree(Action<IRunnable>[] executors) => _takers = Array.ConvertAll(executors, one => new Taker(_waiting, one));

        public void Execute(IRunnable work)
        {
            _waiting.Enqueue(work);
            foreach (var taker in _takers)
                taker.Request();
        }
    }

    private sealed class Taker(ConcurrentQueue<IRunnable> waiting, Action<IRunnable> executor) : IRunnable
    {
        private int _isRequested;

        public void Request()
        {
            if (Interlocked.Exchange(ref _isRequested, 1) == 0)
                executor(this);
        }

        public void Run()
        {
            Interlocked.Exchange(ref _isRequested, 0);
            if (!waiting.TryDequeue(out var work))
                return;
            if (!waiting.IsEmpty)
                Request();
            work.Run();
        }

        public void Execute() => Run();
    }
}

/// <summary>Configures <see cref="DeliveryExecutor.Dispatcher"/>. The actor system creates it by its name.</summary>
/// <param name="config">The dispatcher's configuration.</param>
/// <param name="prerequisites">Gives access to the actor system.</param>
internal sealed class DeliveryExecutorConfigurator(Config config, IDispatcherPrerequisites prerequisites)
    : ExecutorServiceConfigurator(config, prerequisites)
{
    public static string Name { get; } =
        $"{typeof(DeliveryExecutorConfigurator).FullName}, {typeof(DeliveryExecutor).Assembly.GetName().Name}";

    public override ExecutorService Produce(string id) => DeliveryExecutor.ForControl(Prerequisites.Settings.System);
}
