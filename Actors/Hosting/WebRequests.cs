using ActorUdp.Protocol;
using ActorUdp.Remote;
using Akka;
using Akka.Actor;
using Akka.DependencyInjection;
using Akka.Hosting;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace ActorUdp.Hosting;

/// <summary>
/// Lets the web server finish its open requests before the node leaves. At SIGTERM, Akka would otherwise shut down first, and
/// only then let .NET's host see the signal.
/// </summary>
internal static class WebRequests
{
    private const string Hook = "akka.coordinated-shutdown.run-by-clr-shutdown-hook";

    // By name, because programs without ASP.NET Core lack it.
    private const string Server = "Microsoft.AspNetCore.Hosting.Server.IServer, Microsoft.AspNetCore.Hosting.Server.Abstractions";

    private static readonly TimeSpan _limit = TimeSpan.FromSeconds(3);

    public static void FinishFirst(AkkaConfigurationBuilder builder, ActorSystem system)
    {
        if ((builder.Configuration.HasValue && builder.Configuration.Value.HasPath(Hook))
            || NodeWiring.Of(system) is not { Local.Settings: { LosslessHandOff: true, ClusterFeatures: true } } wiring
            || Type.GetType(Server) is not { } type)
        {
            return;
        }
        var services = DependencyResolver.For(system).Resolver;
        if (services.GetService(type) is not { } server || services.GetService<IHostApplicationLifetime>() is not { } host)
            return;
        var stop = type.GetMethod("StopAsync")!.CreateDelegate<Func<CancellationToken, Task>>(server);
        var timeout = services.GetService<IOptions<HostOptions>>().Value.ShutdownTimeout;
        var shutdown = CoordinatedShutdown.Get(system);
        shutdown.AddTask(CoordinatedShutdown.PhaseBeforeServiceUnbind, "actor-udp-web-requests", async () =>
        {
            // A node that was downed must not wait. The host stops after the actor system in any case.
            if (shutdown.ShutdownReason is CoordinatedShutdown.ClrExitReason && host.ApplicationStarted.IsCancellationRequested)
            {
                // They get a third of the time for all waits, because a WebSocket always uses that up.
                var phase = Durations.ForTimer(shutdown.Timeout(CoordinatedShutdown.PhaseBeforeServiceUnbind)) * 0.8;
                var limit = new[] { _limit, phase, wiring.Local.Settings.GracePeriod / 9 }.Min();
                var stopped = Task.WhenAny(Task.Run(StopAsync), Task.Delay(limit));
                await (wiring.Cluster?.WithinBudget(stopped) ?? stopped).ConfigureAwait(false);
            }
            return Done.Instance;
        });

        async Task StopAsync()
        {
            host.StopApplication();
            using var abort = new CancellationTokenSource(Durations.ForTimer(timeout));
            await stop(abort.Token).ConfigureAwait(false);
        }
    }
}
