using ActorUdp.Protocol;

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
            var phase = Durations.ForTimer(shutdown.Timeout(CoordinatedShutdown.PhaseBeforeActorSystemTerminate));
            var flush = new TimeSpan(Math.Clamp((phase - _margin).Ticks, 0, services.Settings.ShutdownFlushTimeout.Ticks));
            try
            {
                return await supervisor.Ask<Done>(new ShutDown(flush), phase).ConfigureAwait(false);
            }
            finally
            {
                services.Losses.ReportLeft(TransportLog.Of(services.System));
            }
        });
    }
}
