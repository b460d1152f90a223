using System.Collections.Concurrent;
using ActorUdp.Remote.Internals;
using ActorUdp.TestKit.Rewritten;
using ActorUdp.TestKit.Time;

namespace ActorUdp.TestKit.Processes;

/// <summary>
/// Moves the timeouts of a node's calls of <c>Ask</c> to the virtual clock. Akka starts a real timer for each. If Akka is
/// rewritten, only the test's own calls need this. Thread-safe.
/// </summary>
internal sealed class AskTimeouts(NodeProcess process, TimeProvider clock, TimeSpan realTimeLimit)
{
    private readonly ConcurrentDictionary<string, IInternalActorRef> _callers = TestKitInternals.CallersOf(process.System!);
    private readonly ConcurrentDictionary<string, CancellationTokenSource?> _known = [];

    /// <summary>The tasks of all open calls.</summary>
    public IEnumerable<Task> Open => _callers.Values.Select(TestKitInternals.AnswerOf).OfType<Task>();

    /// <summary>Finds new calls. Call it before the clock moves.</summary>
    /// <returns>Whether there were any.</returns>
    public bool Adopt()
    {
        if (_callers.IsEmpty)
            return false;
        var hasFound = false;
        foreach (var (name, caller) in _callers)
        {
            if (_known.ContainsKey(name) || (Rewriting.IsOn && !HasRealTimer(caller)))
                continue;
            if (!_known.TryAdd(name, null) || TestKitInternals.AnswerOf(caller) is not { } answer)
                continue;
            Adopt(name, answer);
            hasFound = true;
        }
        return hasFound;
    }

    /// <summary>No open call times out any more.</summary>
    public void Abandon()
    {
        foreach (var source in _known.Values)
            UnlessAnswered(() => source?.CancelAfter(Timeout.InfiniteTimeSpan));
    }

    private static bool HasRealTimer(IActorRef caller)
    {
        if (TestKitInternals.AnswerOf(caller) is not { } answer)
            return false;
        var source = TestKitInternals.TimeoutOf(TaskInternals.FirstContinuationOf(answer)).Timer;
        return source is not null && TaskInternals.TimerOf(source)?.GetType().Assembly == typeof(ITimer).Assembly;
    }

    private static void UnlessAnswered(Action change)
    {
        try
        {
            change();
        }
        catch (ObjectDisposedException)
        {
            // Akka disposes the source when the answer arrives.
        }
    }

    // A test may still wait for the call of a system that has terminated.
    private void Expire(CancellationTokenSource source) =>
        process.Post(() => UnlessAnswered(source.Cancel), isOfLibrary: process.IsReleased);

    private void Adopt(string name, Task answer)
    {
        ITimer? timer = null;
        if (TestKitInternals.TimeoutOf(TaskInternals.FirstContinuationOf(answer)) is ({ } source, { } timeout))
        {
            // The real timer remains, so that a test fails if it awaits the answer without advancing the time.
            _known[name] = source;
            UnlessAnswered(() => source.CancelAfter(timeout > realTimeLimit ? timeout : realTimeLimit));
            timer = clock.CreateTimer(_ => Expire(source), null, timeout, Timeout.InfiniteTimeSpan);
        }
        process.Post(() => answer.ContinueWith(Forget, TaskScheduler.Default), isOfLibrary: true);

        void Forget(Task answered)
        {
            timer?.Dispose();
            _known.TryRemove(name, out _);
        }
    }
}
