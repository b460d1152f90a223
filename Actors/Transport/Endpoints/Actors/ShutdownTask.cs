namespace ActorUdp.Endpoints;

/// <summary>Adds the transport to the actor system's coordinated shutdown: it flushes and closes all connections.</summary>
internal static class ShutdownTask
{
    // Time in the phase for closing connections and the listener after the flush.
    private static readonly TimeSpan _margin = TimeSpan.FromMilliseconds(500);

    public static void Register(NodeServices services, IActorRef supervisor)
    {
        var shutdown = CoordinatedShutdown.Get(services.System);
        shutdown.AddTask(CoordinatedShutdown.PhaseBeforeActorSystemTerminate, "actor-udp-flush", async () =>
        {
            services.BeginShutdown();
            var phase = shutdown.Timeout(CoordinatedShutdown.PhaseBeforeActorSystemTerminate) - _margin;
            var flush = services.Settings.ShutdownFlushTimeout < phase ? services.Settings.ShutdownFlushTimeout : phase;
            await supervisor.Ask<Done>(new ShutDown(flush), phase + _margin).ConfigureAwait(false);
            return Done.Instance;
        });
    }
}
