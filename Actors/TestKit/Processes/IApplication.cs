namespace ActorUdp.TestKit.Processes;

/// <summary>The program that a <see cref="NodeProcess"/> runs. ActorUdp.TestKit.Hosting implements it with .NET's host.</summary>
internal interface IApplication : IAsyncDisposable
{
    IServiceProvider Services { get; }

    /// <summary>Completes when the program has its <see cref="Services"/>, and wants to start them.</summary>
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
