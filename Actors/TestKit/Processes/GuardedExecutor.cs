namespace ActorUdp.TestKit.Processes;

/// <summary>The executor of actor systems in real time. Akka creates it, because the configuration names it.</summary>
/// <param name="config">The configuration of the dispatcher.</param>
/// <param name="prerequisites">Contains the settings of the actor system.</param>
internal sealed class GuardedExecutorConfigurator(Config config, IDispatcherPrerequisites prerequisites)
    : ExecutorServiceConfigurator(config, prerequisites)
{
    /// <inheritdoc/>
    public override ExecutorService Produce(string id) => new GuardedExecutor(id, Prerequisites.Settings.System);
}

/// <summary>Uses the thread pool as Akka does, but puts actors and their tasks behind the <see cref="Firewall"/>.</summary>
internal sealed class GuardedExecutor(string id, ActorSystem system) : ExecutorService(id)
{
    public override void Execute(IRunnable run) =>
        ThreadPool.UnsafeQueueUserWorkItem(static work => Firewall.Run(work.system, work.run), (system, run), preferLocal: false);

    public override void Shutdown()
    {
        // The pool belongs to the process.
    }
}
