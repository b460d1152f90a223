namespace ActorUdp.TestKit.Processes;

/// <summary>The program that a <see cref="NodeProcess"/> runs: a start function, a host of .NET, or an entry point.</summary>
internal interface IApplication : IAsyncDisposable
{
    /// <summary>Null without a host of .NET.</summary>
    IServiceProvider? Services { get; }

    /// <summary>Completes when the program has created its actor system, or is ready for <see cref="CreateSystem"/>.</summary>
    Task Built { get; }

    /// <summary>Creates the actor system.</summary>
    ActorSystem CreateSystem();

    Task StartAsync();

    /// <summary>Waits until the program wants to end, and shuts it down.</summary>
    Task RunToEndAsync();

    /// <summary>Does what the program does at SIGTERM.</summary>
    Task OnSigtermAsync();

    /// <summary>
    /// Ends the framework's threads. The services of a killed program aren't disposed, because they may wait for its tasks.
    /// </summary>
    void ReleaseThreads();
}
