namespace ActorUdp.Protocol;

/// <summary>
/// Finds out when a shard coordinator has processed a region's messages so far. It answers a question only then, and the answer
/// follows all that it has sent to the region before. Answers don't name their question, so they are counted. Pure.
/// </summary>
/// <param name="current">Returns the coordinator that the region is registered with; null: none.</param>
/// <param name="ask">Sends a question.</param>
internal sealed class CoordinatorQuestions<TActor>(Func<TActor?> current, Action<TActor> ask)
    where TActor : class
{
    private TActor? _coordinator;
    private long _asked;
    private long _answered;

    /// <summary>The number that the next question will have.</summary>
    public long Next => _asked + 1;

    /// <summary>
    /// Asks, and returns a number for <see cref="IsAnswered"/>. If a question is lost, a later one takes its place.
    /// </summary>
    public long Ask()
    {
        Follow();
        if (_coordinator is null)
            return _answered;
        ask(_coordinator);
        return ++_asked;
    }

    public void OnAnswer(TActor? from)
    {
        Follow();
        if (_coordinator?.Equals(from) == true && _answered < _asked)
            _answered++;
    }

    /// <summary>
    /// Whether the answer has come, or the coordinator has ended. Its successor doesn't get the earlier messages.
    /// </summary>
    public bool IsAnswered(long question)
    {
        Follow();
        return _answered >= question;
    }

    private void Follow()
    {
        if (!Equals(current(), _coordinator))
            (_coordinator, _answered) = (current(), _asked);
    }
}
