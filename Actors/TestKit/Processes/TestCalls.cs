using System.Collections.Concurrent;
using ActorUdp.TestKit.Time;

namespace ActorUdp.TestKit.Processes;

/// <summary>
/// The code that a test has started with <c>Run</c> or <c>RunClient</c>, if it is open or has failed. Thread-safe.
/// </summary>
internal sealed class TestCalls
{
    private readonly ConcurrentDictionary<Task, object?> _open = [];
    private readonly ConcurrentQueue<Failure> _failures = [];

    /// <summary>The tasks that the test has got for code that hasn't ended.</summary>
    public IEnumerable<Task> Open => _open.Select(call => call.Key);

    public void OnBegun(Task result) => _open[result] = null;

    public void OnEnded(Task result) => _open.TryRemove(result, out _);

    /// <param name="call">Completes the words "The code of".</param>
    /// <param name="result">The task that the test has got.</param>
    /// <param name="ofCode">
    /// The task that the code has returned, which the test may know, too. Null: it has thrown at once.
    /// </param>
    public void OnFailed(string call, Task result, Task? ofCode) => _failures.Enqueue(new(call, result, ofCode));

    /// <summary>Returns the first failure that the test hasn't seen. All of them then count as seen.</summary>
    public InvalidOperationException? TakeMissedFailure()
    {
        InvalidOperationException? first = null;
        while (_failures.TryDequeue(out var failure))
        {
            if (failure.IsMissed && failure.Result.Exception?.InnerException is { } cause)
            {
                var problem = $"The code of {failure.Call} has thrown {cause.GetType().Name}";
                first ??= new($"{problem}, and the test hasn't awaited its task: {cause.Message}", cause);
            }
        }
        return first;
    }

    private sealed record Failure(string Call, Task Result, Task? OfCode)
    {
        public bool IsMissed => TaskInternals.IsUnobserved(Result) && (OfCode is null || TaskInternals.IsUnobserved(OfCode));
    }
}
