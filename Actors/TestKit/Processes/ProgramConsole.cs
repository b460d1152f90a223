using System.Collections.Concurrent;
using ActorUdp.TestKit.Time;

namespace ActorUdp.TestKit.Processes;

/// <summary>The standard input of a program. Nobody types there, and it ends with the program's host. Thread-safe.</summary>
internal sealed class ProgramConsole(IProgramEnvironment program, NodeProcess process) : TextReader
{
    private const int EndOfInput = -1;

    // The threads that wait for input.
    private readonly ConcurrentDictionary<Thread, bool> _readers = [];
    private readonly TaskCompletionSource<string?> _stopped = new();
    private CancellationToken _stopping;
    private bool _hasToldEnd;

    /// <param name="stopping">Ends the wait of the entry point, which may have to stop the host.</param>
    /// <param name="stopped">Ends the wait of a task. That of a hosted service is cancelled before.</param>
    public void EndWithHost(CancellationToken stopping, CancellationToken stopped)
    {
        _stopping = stopping;
        stopped.Register(() => _stopped.TrySetResult(null));
    }

    public bool HasReader(Thread thread) => _readers.ContainsKey(thread);

    /// <summary>Whether a thread would have ended by now, because it only waits for input.</summary>
    public bool HasEndedFor(Thread thread) => HasReader(thread) && _stopping.IsCancellationRequested;

    public ConsoleKeyInfo ReadKey()
    {
        _ = Read();
        return default;
    }

    public override int Read()
    {
        if (!program.TryWait(() => _stopping.IsCancellationRequested))
            throw WaitOutsideEntryPoint();
        if (TryTellEnd())
            return EndOfInput;
        program.TryWait(HasSystemEnded);
        throw program.Exit(0);
    }

    public override Task<string?> ReadLineAsync()
    {
        if (!_stopped.Task.IsCompleted || TryTellEnd())
            return _stopped.Task;
        return Task.FromException<string?>(program.Exit(0));
    }

    public override ValueTask<string?> ReadLineAsync(CancellationToken cancellationToken) =>
        cancellationToken.IsCancellationRequested
            ? ValueTask.FromCanceled<string?>(cancellationToken)
            : new(ReadLineAsync().WaitAsync(cancellationToken));

    private bool HasSystemEnded() => process.System?.WhenTerminated.IsCompleted != false;

    // A program that reads on after the end, such as a loop that waits for a command, would never return. It exits instead.
    private bool TryTellEnd() => !Interlocked.Exchange(ref _hasToldEnd, true);

    private NotSupportedException WaitOutsideEntryPoint()
    {
        // An exception on a thread of the program would end the test's process.
        if (!Turns.HasThread && !Thread.CurrentThread.IsThreadPoolThread)
        {
            _readers[Thread.CurrentThread] = true;
            Thread.CurrentThread.IsBackground = true;
            Thread.Sleep(Timeout.Infinite);
        }
        return new("A simulated program can only wait for the console in its entry point, before any await with "
            + "ConfigureAwait(false), so let it use Console.In.ReadLineAsync() here.");
    }
}
