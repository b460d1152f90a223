namespace ActorUdp.Protocol;

/// <summary>
/// Decides whether the first seed node waits for one other seed node. It does while that node shows life, and hasn't said that it
/// can't be joined. Life is anything that only an Akka or ActorUdp process sends. The wait ends when a whole attempt, on all
/// paths, has begun after the last sign of life, and has got nothing. Time alone ends no wait. Pure. Nanoseconds.
/// </summary>
/// <param name="hasTcp">Whether an attempt also checks the TCP port.</param>
/// <param name="usesTls">Whether an open port earns one wait. With TLS, a node may close connections without a word.</param>
/// <param name="silenceLimit">How long an open port may stay silent.</param>
internal sealed class SeedRule(bool hasTcp, bool usesTls, long silenceLimit)
{
    private const long Never = long.MinValue;

    private (ulong Uid, long At) _life = (0, Never);
    private ulong? _other;
    private long? _openSince;
    private bool _hasDialFailed;
    private bool _hasPortFailed;
    private bool _hasAnswered;
    private bool _isTried = !hasTcp;
    private long _rounds;

    /// <summary>Whether the seed node has shown life, which no later attempt has disproved, and hasn't answered.</summary>
    public bool ShowsLife => !_hasAnswered && _life.At != Never && !(_hasDialFailed && (_hasPortFailed || !hasTcp));

    /// <summary>Whether the first seed node must not start a cluster.</summary>
    public bool Holds => ShowsLife || (usesTls && IsOnlyOpen && !_hasPortFailed);

    /// <summary>Whether its port has accepted connections, but nothing has shown who is there. It may be a proxy.</summary>
    public bool IsOnlyOpen => !_hasAnswered && _life.At == Never && _other is null && _openSince is not null;

    /// <summary>
    /// Counts a round of Akka's questions, and returns whether the seed node is still owed one. Its time to show life is counted
    /// in rounds, from when all paths are tried. So it loses none while this node is stalled, or late with its attempt.
    /// </summary>
    /// <param name="timeout">Akka's <c>seed-node-timeout</c>.</param>
    /// <param name="interval">The time between two rounds on a node that isn't busy.</param>
    public bool OwesRound(long timeout, long interval) =>
        !_hasAnswered && ++_rounds * interval < (_isTried ? timeout : silenceLimit);

    /// <summary>The check of the TCP port begins, or an answer has made it unnecessary.</summary>
    public void OnTried() => (_rounds, _isTried) = (_isTried ? _rounds : 0, true);

    /// <summary>A process at the seed node's address has sent something, whether it was accepted or not.</summary>
    /// <param name="uid">The process; 0 if it isn't known.</param>
    /// <param name="now">The current time.</param>
    public void OnLife(ulong uid, long now)
    {
        OnTried();
        if (uid != 0 && uid == _other)
            OnOther(uid);
        else
            (_life, _openSince, _hasDialFailed, _hasPortFailed) = ((uid, now), null, false, false);
    }

    /// <summary>The address leads to this node, or to another node or system. That is the result of a whole attempt.</summary>
    /// <param name="uid">The process; 0 if it isn't known.</param>
    public void OnOther(ulong uid)
    {
        OnTried();
        (_other, _hasDialFailed, _hasPortFailed) = (uid == 0 ? _other ?? 0 : uid, true, true);
        if (_life.Uid == uid)
            _life = (0, Never);
    }

    /// <summary>The seed node has answered that it is no member of a cluster. As in Akka, that counts for good.</summary>
    public void OnAnswered() => _hasAnswered = true;

    /// <summary>A dial that began at some time has ended without a connection.</summary>
    public void OnDialFailed(long began) => _hasDialFailed |= began > _life.At;

    /// <summary>The TCP port hasn't accepted a connection that began at some time.</summary>
    public void OnPortClosed(long began) => _hasPortFailed |= began > _life.At;

    /// <summary>The TCP port has accepted a connection. That is no life, because proxies do it for a node that is down.</summary>
    public void OnPortOpen(long now) => _hasPortFailed = now - (_openSince ??= now) >= silenceLimit;
}
