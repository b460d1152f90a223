namespace ActorUdp.TestKit.Outcomes;

/// <summary>
/// The HTTP requests and the calls of <c>Ask</c> on a network. What a server does to answer an HTTP request doesn't count again.
/// Thread-safe.
/// </summary>
internal sealed class RequestLog(SimulatedNetwork network)
{
    private static readonly AsyncLocal<bool> _isServing = new();
    private static readonly AsyncLocal<List<Request>?> _ofCaller = new();

    private readonly List<Request> _all = [];
    private readonly SortedSet<string> _warnings = new(StringComparer.Ordinal);

    /// <summary>In the order in which they were sent.</summary>
    public Request[] All
    {
        get
        {
            lock (_all)
                return [.. _all];
        }
    }

    /// <summary>Why requests may have failed through no fault of the transport.</summary>
    public string[] Warnings
    {
        get
        {
            lock (_warnings)
                return [.. _warnings];
        }
    }

    public void Warn(string warning)
    {
        lock (_warnings)
            _warnings.Add(warning);
    }

    /// <summary>The calling code, and all that it starts, answers an HTTP request.</summary>
    public static void BeginServing() => _isServing.Value = true;

    /// <summary>Returns a list that gets the requests of the calling code, and of all that it starts.</summary>
    public static List<Request> Collect() => _ofCaller.Value = [];

    /// <param name="name">What it asks for.</param>
    /// <param name="caller">The process that waits for the answer.</param>
    /// <returns>Null if it doesn't count.</returns>
    public Request? Begin(string name, Processes.NodeProcess? caller)
    {
        if (_isServing.Value)
            return null;
        var request = new Request(network, name, caller) { IsOfClient = _ofCaller.Value is not null };
        lock (_all)
        {
            _all.Add(request);
            _ofCaller.Value?.Add(request);
        }
        return request;
    }
}
