namespace ActorUdp.Endpoints;

/// <summary>
/// Finds the dispatchers that only queue work. Others run code of the application on the thread that sends a message to an actor:
/// their own, or that of any of their actors.
/// </summary>
internal static class OrdinaryDispatcher
{
    private const string ForkJoin = "fork-join-executor";

    // Two of Akka's are missing. The channel-executor runs its actors on the thread that wakes it, and the
    // current-context-executor calls the application's synchronization context.
    private static readonly string[] _executors =
        ["", "default-executor", "thread-pool-executor", ForkJoin, "task-executor", EndpointExecutorConfigurator.Name];

    /// <summary>
    /// Gives an actor of ActorUdp a dispatcher and a mailbox that only queue work, whatever the defaults of the application are.
    /// The transport's thread may send messages to it.
    /// </summary>
    public static Props For(Props actor) => actor.WithDispatcher(DeliveryExecutor.Dispatcher).WithMailbox("unbounded");

    /// <summary>Whether a dispatcher only queues work. Reads its configuration, so callers should keep the result.</summary>
    public static bool Is(MessageDispatcher dispatcher) => HasThreads(dispatcher) || _executors.Contains(ExecutorOf(dispatcher));

    /// <summary>Whether it only queues work, for threads outside .NET's pool.</summary>
    public static bool HasThreads(MessageDispatcher dispatcher) =>
        dispatcher is PinnedDispatcher || ExecutorOf(dispatcher) == ForkJoin;

    /// <summary>Whether it has the <c>channel-executor</c>.</summary>
    public static bool KeepsCallers(MessageDispatcher dispatcher) => ExecutorOf(dispatcher) == "channel-executor";

    private static string? ExecutorOf(MessageDispatcher dispatcher) =>
        dispatcher.GetType() == typeof(Dispatcher) ? dispatcher.Configurator.Config.GetString("executor") ?? "" : null;
}
