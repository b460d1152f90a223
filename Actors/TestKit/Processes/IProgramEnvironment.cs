using System.Collections.Concurrent;
using System.Runtime.InteropServices;

namespace ActorUdp.TestKit.Processes;

/// <summary>What a program sees in place of the test's process. ActorUdp.TestKit.Hosting implements it.</summary>
internal interface IProgramEnvironment
{
    /// <summary>The working directory.</summary>
    string Folder { get; }

    /// <summary>The program's <c>App.config</c>. Null: it has none.</summary>
    System.Configuration.Configuration? AppConfig { get; }

    /// <summary>The program's own handlers of SIGTERM.</summary>
    ConcurrentQueue<Action<PosixSignalContext>> SigtermHandlers { get; }

    /// <summary>The program's standard input.</summary>
    ProgramConsole Console { get; }

    /// <summary>Returns an environment variable. Null: the test's process decides.</summary>
    string? VariableOf(string name);

    /// <summary>Adds the program's name, folder and environment to the arguments or options of a new builder of hosts.</summary>
    object CompleteArguments(object? arguments);

    /// <summary>Makes the test's settings the last source of a builder of configurations.</summary>
    void OverrideSettings(object? configuration);

    /// <summary>Creates the actor system of the program. Null: Akka.Hosting calls, and its set-up is simulated already.</summary>
    ActorSystem? CreateSystem(string name, Akka.Actor.Setup.ActorSystemSetup setup);

    /// <summary>
    /// Blocks the entry point until a condition holds, while virtual time passes. False: other code has called.
    /// </summary>
    bool TryWait(Func<bool> until);

    /// <summary>Ends the program. Returns the exception that ends the calling code.</summary>
    Exception Exit(int code);
}
