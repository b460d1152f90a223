namespace ActorUdp.Protocol;

/// <summary>What a <see cref="RelayRoute{TMessage, TActor}"/> does. An answer has the number of its question.</summary>
internal interface IRelayOutput<TMessage, TActor>
{
    /// <summary>Asks all possible targets whether they stay, and returns how many those are.</summary>
    int Search(long number);

    /// <summary>Sends a question that follows all earlier messages to an actor. A target that relays passes it on, too.</summary>
    void Fence(TActor actor, long number);

    void Send(TActor target, TMessage message);

    /// <param name="message">It can't be passed on.</param>
    /// <param name="isFull">Whether too many messages wait. Otherwise, there is no target.</param>
    void Drop(TMessage message, bool isFull);

    /// <summary>A target has stopped without confirming all messages, or doesn't answer.</summary>
    void OnUnconfirmed(TActor target);
}

/// <summary>Passes the messages for a stopped region or proxy on to one of another node, in their order. Pure.</summary>
/// <remarks>
/// A target only accepts before its own node begins to leave, so routes have no loops. If it leaves next, it passes messages and
/// fences on to its own target, which answers. This route then holds new messages until one more fence has taken that way.
/// </remarks>
internal sealed class RelayRoute<TMessage, TActor>(IRelayOutput<TMessage, TActor> output)
    where TActor : class
{
    // A node without relays can't say whether it stays, so the others get this time to answer.
    private const long ChoiceTime = 300 * MonotonicNanos.PerMillisecond;
    private const long SilenceLimit = 5 * MonotonicNanos.PerSecond;

    private readonly List<TMessage> _earlier = [], _later = [];
    private readonly HashSet<long> _fences = [];
    private Stage _stage;
    private TActor? _target, _fallback;
    private long _since, _asked, _firstOfStage, _lastUsed, _confirmed;
    private int _unanswered;
    private bool _isFinal;

    private enum Stage { Stopping, Searching, Open, Switching, Closed }

    /// <summary>Whether it holds no messages back.</summary>
    public bool IsSettled => _stage is Stage.Open or Stage.Closed;

    /// <param name="message">The message.</param>
    /// <param name="isEarlier">Whether it comes from the actor's buffer or mailbox, and so precedes those that don't.</param>
    public void Add(TMessage message, bool isEarlier)
    {
        if (_stage == Stage.Open)
        {
            _lastUsed = _asked + 1;
            output.Send(_target!, message);
        }
        else if (_stage == Stage.Closed || (!isEarlier && _later.Count >= HandOffLimits.Held))
        {
            output.Drop(message, isFull: _stage != Stage.Closed);
        }
        else
        {
            (isEarlier ? _earlier : _later).Add(message);
        }
    }

    /// <summary>The actor has stopped.</summary>
    /// <param name="recipients">Those that may not have got all its messages yet.</param>
    /// <param name="fallback">The target if no other is found; null: none.</param>
    /// <param name="now">The current time.</param>
    public void Start(IEnumerable<TActor> recipients, TActor? fallback, MonotonicNanos now)
    {
        if (_stage != Stage.Stopping)
            return;
        foreach (var recipient in recipients)
        {
            _fences.Add(++_asked);
            output.Fence(recipient, _asked);
        }
        Search(fallback, now);
    }

    /// <param name="number">That of the question.</param>
    /// <param name="by">Who takes messages; null: nobody.</param>
    /// <param name="canRelay">Whether that actor passes them on if it leaves next.</param>
    /// <param name="now">The current time.</param>
    public void OnAnswer(long number, TActor? by, bool canRelay, MonotonicNanos now)
    {
        if (_fences.Remove(number) || number < _firstOfStage || _isFinal)
        {
            Choose(now);
            return;
        }
        switch (_stage)
        {
            case Stage.Searching:
                _unanswered--;
                _target ??= canRelay ? by : null;
                _fallback ??= by;
                Choose(now);
                break;
            case Stage.Open or Stage.Switching when by is null:
                Replace(now);
                break;
            case Stage.Open when by.Equals(_target):
                (_since, _confirmed) = (now.Value, number);
                break;
            case Stage.Open:
                Enter(Stage.Switching, now);
                output.Fence(_target!, ++_asked);
                break;
            case Stage.Switching:
                Settle(by, now);
                break;
        }
    }

    /// <summary>Call it after each <see cref="HandOffLimits.RelayInterval"/>.</summary>
    public void OnTimer(MonotonicNanos now)
    {
        if (_isFinal)
            return;
        if (_stage is Stage.Open or Stage.Switching && now.Value - _since >= SilenceLimit)
            Replace(now);
        else if (_stage == Stage.Open)
            output.Fence(_target!, ++_asked);
        else
            Choose(now);
    }

    /// <summary>The node's actors are about to stop. From now on, no message waits.</summary>
    public void Finish(MonotonicNanos now)
    {
        _isFinal = true;
        if (!IsSettled)
            Settle(_target ?? _fallback, now);
    }

    private void Replace(MonotonicNanos now)
    {
        if (_lastUsed > _confirmed)
            output.OnUnconfirmed(_target!);
        Search(fallback: null, now);
    }

    private void Search(TActor? fallback, MonotonicNanos now)
    {
        Enter(Stage.Searching, now);
        (_target, _fallback) = (null, fallback);
        _unanswered = output.Search(++_asked);
        Choose(now);
    }

    private void Choose(MonotonicNanos now)
    {
        var waited = now.Value - _since;
        if (_stage == Stage.Searching && (_fences.Count == 0 || waited >= HandOffWait.Fence.Limit())
            && (_target is not null || _unanswered == 0 || waited >= (_fallback is null ? SilenceLimit : ChoiceTime)))
        {
            Settle(_target ?? _fallback, now);
        }
    }

    private void Settle(TActor? target, MonotonicNanos now)
    {
        Enter(target is null ? Stage.Closed : Stage.Open, now);
        (_target, _lastUsed) = (target, 0);
        TMessage[] held = [.. _earlier, .. _later];
        _earlier.Clear();
        _later.Clear();
        _fences.Clear();
        foreach (var message in held)
            Add(message, isEarlier: false);
    }

    private void Enter(Stage stage, MonotonicNanos now) => (_stage, _since, _firstOfStage) = (stage, now.Value, _asked + 1);
}
