namespace ActorUdp.Remote.Serializers;

/// <summary>
/// Decides whether to try a fast way that has failed. One bad message changes nothing, and a type that always fails seldom costs
/// an exception. Threads may race for it: that only changes when the next attempt is made.
/// </summary>
internal struct Backoff
{
    private const int MaximumPause = 4_095;

    // In messages.
    private int _nextPause;
    private int _pause;

    public bool MayTry() => _pause <= 0 || _pause-- <= 0;

    /// <returns>The argument.</returns>
    public bool OnResult(bool isSuccess)
    {
        if (!isSuccess)
            (_pause, _nextPause) = (_nextPause, Math.Min((2 * _nextPause) + 1, MaximumPause));
        else if (_nextPause != 0)
            _nextPause = 0;
        return isSuccess;
    }
}
