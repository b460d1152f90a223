namespace ActorUdp.Timing;

/// <summary>
/// Wake-ups of other threads that wait while the transport's thread has further work. After each wake-up, .NET's thread pool
/// spins for about as long as a large message takes to arrive. So one wake-up should serve all that is already in the socket.
/// Nothing waits for data that hasn't arrived. Not thread-safe.
/// </summary>
internal sealed class GatheredWakeUps
{
    /// <summary>How long a thread that always has work gathers, in nanoseconds.</summary>
    public const long MaximumWait = 500_000;

    /// <summary>The most wake-ups that wait. The list never grows, so adding one can't fail for lack of memory.</summary>
    public const int Capacity = 256;

    private readonly List<Action> _waiting = new(Capacity);
    private long _since;

    /// <param name="wake">Wakes the other thread, and must not block.</param>
    /// <param name="now">Nanoseconds on the transport's clock.</param>
    /// <returns>False if the caller must wake the other thread at once.</returns>
    public bool TryAdd(Action wake, long now)
    {
        if (_waiting.Count == Capacity)
            return false;
        if (_waiting.Count == 0)
            _since = now;
        _waiting.Add(wake);
        return true;
    }

    /// <summary>The thread has looked for work.</summary>
    /// <param name="hasWorked">Whether it has found any. If not, it may sleep next.</param>
    /// <param name="now">Nanoseconds on the transport's clock.</param>
    public void OnRound(bool hasWorked, long now)
    {
        if (hasWorked && now - _since < MaximumWait)
            return;
        foreach (var wake in _waiting)
            wake();
        _waiting.Clear();
    }
}
