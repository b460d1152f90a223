using Akka.Actor.Setup;

namespace ActorUdp.TestKit.Processes;

/// <summary>An actor system and a function that starts its actors. The process ends with the system.</summary>
internal sealed class PlainApplication(NodeSystem akka, ActorSystemSetup setup, Func<ActorSystem, Task> start) : IApplication
{
    private ActorSystem _system = null!;

    public IServiceProvider? Services => null;

    public Task Built => Task.CompletedTask;

    public ActorSystem CreateSystem() => _system = akka.Create(name: null, setup);

    // The system may end while the function still waits.
    public async Task StartAsync()
    {
        var started = start(_system);
        if (await Task.WhenAny(started, _system.WhenTerminated).ConfigureAwait(true) == started)
            await started.ConfigureAwait(true);
    }

    public Task RunToEndAsync() => _system.WhenTerminated;

    // An application that turns Akka's handler off has its own, which isn't a part of the function.
    public async Task OnSigtermAsync()
    {
        await akka.OnSigtermAsync().ConfigureAwait(true);
        await _system.Terminate().ConfigureAwait(true);
    }

    public void ReleaseThreads()
    {
        // It has none.
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
