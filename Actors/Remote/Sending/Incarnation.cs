using System.Collections.Concurrent;

namespace ActorUdp.Remote;

/// <summary>A process at a node's address, and the formats that it accepts beside the default. Thread-safe.</summary>
/// <param name="peer">The node.</param>
/// <param name="uid">The UID of the process.</param>
/// <param name="acceptsFormats">Whether it accepts others than the default.</param>
internal sealed class Incarnation(RemotePeer peer, ulong uid, bool acceptsFormats)
{
    // The keys are formats that this node uses, so other nodes can't fill the table.
    private readonly ConcurrentDictionary<object, FormatAnswer> _answers = new();

    public RemotePeer Peer => peer;

    public ulong Uid => uid;

    public bool AcceptsFormats => acceptsFormats;

    /// <summary>Whether messages to the node still go to this process.</summary>
    public bool IsCurrent => ReferenceEquals(peer.Reader, this);

    public FormatAnswer AnswerOf(object format) => _answers.GetOrAdd(format, static _ => new FormatAnswer());

    /// <summary>The process has said whether it accepts a format. Messages wait for that.</summary>
    public void OnAnswered(object format, bool isYes)
    {
        AnswerOf(format).OnAnswered(isYes);
        peer.Node.Link?.Wake();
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

    /// <summary>Returns true for the first caller, who must ask the process.</summary>
    public bool MustAsk() => Volatile.Read(ref _isAsked) == 0 && Interlocked.Exchange(ref _isAsked, 1) == 0;

    public void OnAnswered(bool isYes) => _answer = isYes ? 1 : -1;
}
