namespace ActorUdp.Endpoints;

/// <summary>
/// Configures the dispatcher <see cref="UdpTransport.Dispatcher"/>, whose actors run on the transport's thread. The actor system
/// creates it by the type name in <see cref="Reference(string)"/>.
/// </summary>
/// <param name="config">The dispatcher's configuration.</param>
/// <param name="prerequisites">Gives access to the actor system.</param>
internal sealed class EndpointExecutorConfigurator(Config config, IDispatcherPrerequisites prerequisites)
    : ExecutorServiceConfigurator(config, prerequisites)
{
    private const string ThreadKey = "thread";
    private const string DefaultExecutor = "akka.actor.default-dispatcher.executor";

    /// <summary>The name of this class in a configuration.</summary>
    public static string Name { get; } =
        $"{typeof(EndpointExecutorConfigurator).FullName}, {typeof(EndpointThreads).Assembly.GetName().Name}";

    /// <summary>
    /// The dispatcher's configuration, to be added to the actor system's. In a simulated network there is no thread, and the
    /// actors run like those of the default dispatcher.
    /// </summary>
    public static Config Reference(ActorSystem system)
    {
        if (EndpointThreads.Of(system) is not { } threads)
            return Reference(system.Settings.Config.GetString(DefaultExecutor, "default-executor")!);
        var others = threads.All.Index().Skip(1)
            .Select(other => DispatcherOf(threads.DispatcherOf(other.Item), Name, other.Index));
        return Reference(Name).WithFallback(ConfigurationFactory.ParseString(string.Join('\n', others)));
    }

    /// <summary>The dispatcher's configuration with an executor, and that for ActorUdp's other actors.</summary>
    public static Config Reference(string executor) => ConfigurationFactory.ParseString($$"""
        {{DispatcherOf(EndpointThreads.Dispatcher, executor, thread: 0)}}
        {{DeliveryExecutor.Dispatcher}} {
          type = Dispatcher
          executor = "{{DeliveryExecutorConfigurator.Name}}"
          throughput = 5
        }
        """);

    public override ExecutorService Produce(string id) =>
        new EndpointExecutor(id, EndpointThreads.Of(Prerequisites.Settings.System)!.All[Config.GetInt(ThreadKey)]);

    private static string DispatcherOf(string name, string executor, int thread) =>
        $$"""{{name}} { type = Dispatcher, executor = "{{executor}}", throughput = 30, {{ThreadKey}} = {{thread}} }""";
}

/// <summary>
/// Connects Akka's dispatcher with <see cref="EndpointThread"/>. When an actor gets a message and its mailbox isn't scheduled
/// yet, the dispatcher calls <see cref="Execute"/> on the thread that sent the message.
/// </summary>
internal sealed class EndpointExecutor(string id, EndpointThread thread) : ExecutorService(id)
{
    public override void Execute(IRunnable run) => thread.Execute(run);

    public override void Shutdown()
    {
        // The transport owns the thread and stops it.
    }
}
