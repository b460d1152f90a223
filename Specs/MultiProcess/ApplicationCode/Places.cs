using System.Collections.Concurrent;
using ActorUdp.Endpoints;

namespace ActorUdp.Specs.MultiProcess.ApplicationCode;

/// <summary>Where code of an application has run. Thread-safe.</summary>
internal static class Places
{
    private static readonly ConcurrentDictionary<string, string> _stacks = new();

    /// <summary>Code of the application runs at a place.</summary>
    public static void Enter(string place)
    {
        if (EndpointThread.IsCurrent)
            _stacks[place] = Environment.StackTrace;
        else
            _stacks.TryAdd(place, "");
    }

    /// <summary>
    /// The stack of a call on a transport's thread; empty if all calls were on other threads, and null if there was none.
    /// </summary>
    public static string? StackOf(string place) => _stacks.GetValueOrDefault(place);

    public static Task Entered(params string[] places) => Eventually.Holds(
        () => places.All(_stacks.ContainsKey),
        () => $"never called: {string.Join(", ", places.Where(place => !_stacks.ContainsKey(place)))}");
}
