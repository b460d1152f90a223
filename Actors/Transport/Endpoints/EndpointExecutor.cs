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
    private const string DefaultExecutor = "akka.actor.default-dispatcher.executor";

    /// <summary>The name of this class in a configuration.</summary>
    public static string Name { get; } = $"{typeof(EndpointExecutorConfigurator).FullName}, {typeof(UdpTransport).Assembly.GetName().Name}";

    /// <summary>
    /// The dispatcher's configuration, to be added to the actor system's. In a simulated network there is no thread, and the
    /// actors run like those of the default dispatcher.
    /// </summary>
    public static Config Reference(ActorSystem system) => Reference(
        EndpointThread.Of(system) is null ? system.Settings.Config.GetString(DefaultExecutor, "default-executor")! : Name);

    /// <summary>The dispatcher's configuration with an executor, and that for ActorUdp's other actors.</summary>
    public static Config Reference(string executor) => ConfigurationFactory.ParseString($$"""
        {{UdpTransport.Dispatcher}} {
          type = Dispatcher
          executor = "{{executor}}"
          throughput = 30
        }
        {{DeliveryExecutor.Dispatcher}} {
          type = Dispatcher
          executor = "{{DeliveryExecutorConfigurator.Name}}"
          throughput = 5
        }
        """);

    public override ExecutorService Produce(string id) => new EndpointExecutor(id, EndpointThread.Of(Prerequisites.Settings.System)!);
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
