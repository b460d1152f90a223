using System.Diagnostics;
using ActorUdp.TestKit.Limits;

namespace ActorUdp.TestKit.Search;

/// <summary>
/// A real thread is in the context of a node. That is an escape, unless the thread changes on to the context of the test: if a
/// node completes a task of the test, the test framework takes the node's context along to the thread that continues the test.
/// </summary>
internal sealed class ThreadVisit
{
    // A thread that only passes through needs microseconds, unless the machine is busy.
    private static readonly TimeSpan _longestPassage = TimeSpan.FromSeconds(1);

    [ThreadStatic]
    private static ThreadVisit? _open;

    // The thread will come back through the context of a node of this network.
    [ThreadStatic]
    private static Warnings? _passed;

    private readonly long _began = Stopwatch.GetTimestamp();
    private readonly Warnings _warnings;

    private ThreadVisit(Warnings warnings) => _warnings = warnings;

    /// <summary>Completes the words "A node's code".</summary>
    public string What { get; } = $"runs on the real thread '{Thread.CurrentThread.Name}'";

    public bool MayBePassage => Stopwatch.GetElapsedTime(_began) < _longestPassage;

    /// <summary>Call when this thread enters the context of a node.</summary>
    public static void Begin(Warnings warnings)
    {
        var isComingBack = _passed == warnings;
        _passed = null;
        if (isComingBack)
            return;
        _open = new(warnings);
        warnings.Add(_open);
    }

    /// <summary>Call when this thread has left the context of a node.</summary>
    public static void End()
    {
        if (_open is not { } visit)
            return;
        _open = null;
        var isPassage = SpecClock.IsOfTest && SpecClock.Current is not null;
        if (isPassage)
            _passed = visit._warnings;
        else
            visit._warnings.AddEscape(visit.What, place: null);
        visit._warnings.Remove(visit);
    }
}
