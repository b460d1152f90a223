using System.Runtime.InteropServices;
using System.Runtime.Loader;
using ActorUdp.TestKit.Processes;

namespace ActorUdp.TestKit.Rewritten;

/// <summary>The entry point of a program may wait for its end in these ways, while virtual time passes.</summary>
[Replaces(typeof(Console))]
[Replaces(typeof(WaitHandle))]
[Replaces(typeof(SemaphoreSlim))]
[Replaces(typeof(Thread))]
internal static class WaitCalls
{
    private static ProgramConsole? OfProgram => NodeProcess.Current?.Environment?.Console;

    public static string? ReadLine() => GetIn().ReadLine();

    public static int Read() => GetIn().Read();

    public static ConsoleKeyInfo ReadKey() => ReadKey(intercept: false);

    public static ConsoleKeyInfo ReadKey(bool intercept) => OfProgram?.ReadKey() ?? Console.ReadKey(intercept);

    public static bool GetKeyAvailable() => OfProgram is null && Console.KeyAvailable;

    public static TextReader GetIn() => OfProgram ?? Console.In;

    // A mutex belongs to the thread that takes it.
    public static bool WaitOne(WaitHandle handle) => (handle is not Mutex && TryWait(() => IsSet(handle))) || handle.WaitOne();

    public static void Wait(SemaphoreSlim semaphore)
    {
        if (!TryWait(() => semaphore.Wait(0)))
            semaphore.Wait();
    }

    public static void Join(Thread thread)
    {
        // Virtual time doesn't wait for a thread, so it must not pass while one works.
        var console = OfProgram;
        if (console is not null)
            SpinWait.SpinUntil(() => thread.Join(1) || console.HasReader(thread));
        if (!TryWait(() => thread.Join(0) || console!.HasEndedFor(thread)))
            thread.Join();
    }

    /// <summary>Only returns if the caller isn't the entry point of a program.</summary>
    internal static void TryWaitForEver() => TryWait(() => false);

    /// <summary>Returns false if the condition doesn't hold, and the caller isn't the entry point of a program.</summary>
    private static bool TryWait(Func<bool> until) =>
        NodeProcess.Current?.Environment is { } program && (until() || program.TryWait(until));

    private static bool IsSet(WaitHandle handle) => !handle.SafeWaitHandle.IsClosed && handle.WaitOne(0);
}

/// <summary>
/// A program's handlers must not get the signals and the end of the test's process. Its handlers of SIGTERM get the network's.
/// </summary>
[Replaces(typeof(Console))]
[Replaces(typeof(AppDomain))]
[Replaces(typeof(AssemblyLoadContext))]
[Replaces(typeof(PosixSignalRegistration))]
internal static class SignalCalls
{
    private static IProgramEnvironment? Program => NodeProcess.Current?.Environment;

    public static void AddCancelKeyPress(ConsoleCancelEventHandler handler)
    {
        if (Program is null)
            Console.CancelKeyPress += handler;
    }

    public static void AddProcessExit(AppDomain domain, EventHandler handler)
    {
        if (Program is null)
            domain.ProcessExit += handler;
    }

    public static void AddUnloading(AssemblyLoadContext context, Action<AssemblyLoadContext> handler)
    {
        if (Program is null || context != AssemblyLoadContext.Default)
            context.Unloading += handler;
    }

    public static PosixSignalRegistration Create(PosixSignal signal, Action<PosixSignalContext> handler)
    {
        if (Program is not { } program)
            return PosixSignalRegistration.Create(signal, handler);
        if (signal == PosixSignal.SIGTERM)
            program.SigtermHandlers.Enqueue(handler);

        // The type has no public constructor.
        using var unused = PosixSignalRegistration.Create(signal, _ => { });
        return unused;
    }
}
