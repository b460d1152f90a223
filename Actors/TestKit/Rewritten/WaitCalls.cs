using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Loader;
using ActorUdp.TestKit.Processes;
using ActorUdp.TestKit.Time;

namespace ActorUdp.TestKit.Rewritten;

/// <summary>The entry point of a program may wait for its end in these ways, while virtual time passes. Nobody types at its console.</summary>
[Replaces(typeof(Console))]
[Replaces(typeof(WaitHandle))]
[Replaces(typeof(SemaphoreSlim))]
[Replaces(typeof(Thread))]
internal static class WaitCalls
{
    // The threads of programs that wait for the console.
    private static readonly ConditionalWeakTable<Thread, object?> _readers = [];

    private static bool IsOfProgram => NodeProcess.Current?.Environment is not null;

    public static string? ReadLine() => GetIn().ReadLine();

    public static int Read() => GetIn().Read();

    public static ConsoleKeyInfo ReadKey() => ReadKey(intercept: false);

    public static ConsoleKeyInfo ReadKey(bool intercept) => IsOfProgram ? throw WaitForInput() : Console.ReadKey(intercept);

    public static bool GetKeyAvailable() => !IsOfProgram && Console.KeyAvailable;

    public static TextReader GetIn() => IsOfProgram ? new NoInput() : Console.In;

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
        if (IsOfProgram)
            SpinWait.SpinUntil(() => thread.Join(1) || _readers.TryGetValue(thread, out _));
        if (!TryWait(() => thread.Join(0)))
            thread.Join();
    }

    /// <summary>Only returns if the caller isn't the entry point of a program.</summary>
    internal static void TryWaitForEver() => TryWait(() => false);

    /// <summary>Returns false if the condition doesn't hold, and the caller isn't the entry point of a program.</summary>
    private static bool TryWait(Func<bool> until) => NodeProcess.Current?.Environment is { } program && (until() || program.TryWait(until));

    private static bool IsSet(WaitHandle handle) => !handle.SafeWaitHandle.IsClosed && handle.WaitOne(0);

    private static NotSupportedException WaitForInput()
    {
        TryWaitForEver();

        // An exception on a thread of the program would end the test's process.
        if (!Turns.HasThread && !Thread.CurrentThread.IsThreadPoolThread)
        {
            _readers.Add(Thread.CurrentThread, null);
            Thread.CurrentThread.IsBackground = true;
            Thread.Sleep(Timeout.Infinite);
        }
        return new("A simulated program can only wait for the console in its entry point, before any await with ConfigureAwait(false), "
            + "so let it use Console.In.ReadLineAsync() here.");
    }

    private sealed class NoInput : TextReader
    {
        public override int Read() => throw WaitForInput();

        public override Task<string?> ReadLineAsync() => new TaskCompletionSource<string?>().Task;

        public override ValueTask<string?> ReadLineAsync(CancellationToken cancellationToken) => new(ReadLineAsync().WaitAsync(cancellationToken));
    }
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
