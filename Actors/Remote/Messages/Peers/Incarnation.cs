using System.Collections.Concurrent;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Remote.Messages;

/// <summary>A process at a node's address, and the formats that it accepts beside the default. Thread-safe.</summary>
/// <param name="peer">The node.</param>
/// <param name="uid">The UID of the process.</param>
/// <param name="features">What it understands.</param>
internal sealed class Incarnation(KnownPeer peer, ulong uid, Features features)
{
    // The keys are formats that this node uses, so other nodes can't fill the table.
    private readonly ConcurrentDictionary<object, FormatAnswer> _answers = new();
    private volatile bool _isGivenUp;

    public KnownPeer Peer => peer;

    public ulong Uid => uid;

    public Lifetime Lifetime { get; init; } = new(uid, PeerSnapshot.Never, PeerSnapshot.Never);

    public Features Features => features;

    public bool AcceptsFormats => features.HasFlag(Features.Formats);

    /// <summary>Whether messages to the node still go to this process.</summary>
    public bool IsCurrent => ReferenceEquals(peer.Snapshot.Reader, this);

    /// <summary>Whether a question to the process is open.</summary>
    public bool IsAsked => !_isGivenUp && _answers.Values.Any(answer => answer.IsOpen);

    public FormatAnswer AnswerOf(object format)
    {
        var answer = _answers.GetOrAdd(format, static _ => new FormatAnswer());
        if (_isGivenUp)
            answer.OnAnswered(isYes: false);
        return answer;
    }

    /// <summary>The process has said whether it accepts a format. Messages wait for that.</summary>
    public void OnAnswered(object format, bool isYes)
    {
        AnswerOf(format).OnAnswered(isYes);
        peer.Wake();
    }

    /// <summary>Nobody waits for the answer to a question any more. If messages still need it, they ask again.</summary>
    public void OnAbandoned(object format)
    {
        AnswerOf(format).OnAbandoned();
        peer.Wake();
    }

    /// <summary>Messages no longer wait for the process's answers. It only gets formats that it has already accepted.</summary>
    /// <param name="local">This node.</param>
    /// <param name="when">Until when it hasn't answered, for the log.</param>
    public void GiveUpAnswers(LocalNode local, string when)
    {
        if (Interlocked.Exchange(ref _isGivenUp, true))
            return;
        local.Log.Warning(
            "{Node} hasn't said {When} which formats it accepts. Messages to this process keep Akka's format, except for "
                + "types that it has already accepted. Check that it can connect to {Self}.",
            peer.Address, when, local.DefaultAddress);
        peer.Wake();
    }
}

/// <summary>Whether a process accepts a format. Thread-safe.</summary>
internal sealed class FormatAnswer
{
    // Positive: yes. Negative: no.
    private volatile int _answer;
    private int _isAsked;

    public bool IsYes => _answer > 0;

    public bool IsNo => _answer < 0;

    /// <summary>Whether the process was asked, and hasn't answered.</summary>
    public bool IsOpen => _answer == 0 && Volatile.Read(ref _isAsked) != 0;

    /// <summary>Returns true for the first caller, who must ask the process.</summary>
    public bool MustAsk() => Volatile.Read(ref _isAsked) == 0 && Interlocked.Exchange(ref _isAsked, 1) == 0;

    /// <summary>Only the first answer counts, so that the process gets a type in one format.</summary>
    public void OnAnswered(bool isYes)
    {
        if (_answer == 0)
            Interlocked.CompareExchange(ref _answer, isYes ? 1 : -1, 0);
    }

    public void OnAbandoned() => Volatile.Write(ref _isAsked, 0);
}
