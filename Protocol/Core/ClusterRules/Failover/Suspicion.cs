namespace ActorUdp.Protocol;

/// <summary>What a member says about the process of another one. The numbers are on the wire.</summary>
internal enum Vote : byte
{
    /// <summary>It hasn't listened long enough for signs of life.</summary>
    Listening = 0,

    /// <summary>It hears nothing from the process, and has no proof.</summary>
    Unknown = 1,

    /// <summary>The process runs.</summary>
    Alive = 2,

    /// <summary>It has ended: its idle connection was closed, and then TCP and UDP were refused.</summary>
    Refused = 3,

    /// <summary>It has ended: its idle connection was closed, and then another process answered at its address.</summary>
    Replaced = 4,
}

/// <summary>
/// Decides whether the process of a member has ended: first the vote of this node, then the result of all votes. A pure state
/// machine. Observations may come in any order, and more than once.
/// </summary>
/// <typeparam name="TMember">Identifies an incarnation of a member.</typeparam>
/// <param name="self">This node.</param>
/// <param name="suspect">The member.</param>
/// <param name="began">When the idle connection was closed, or another member reported its proof.</param>
/// <param name="roundTrip">The round-trip time to the suspect, in nanoseconds.</param>
internal sealed class Suspicion<TMember>(TMember self, TMember suspect, MonotonicNanos began, long roundTrip)
    where TMember : notnull
{
    /// <summary>
    /// How long a member must hear nothing from the suspect before it votes, in addition to two round trips. Longer than the
    /// interval of <see cref="FailoverMessage.Beat"/>, so that a suspect is heard even if no question reaches it.
    /// </summary>
    public const long Quiet = 250 * MonotonicNanos.PerMillisecond;

    /// <summary>
    /// The same after a datagram that came too late to be usual for a process that has ended. Longer than between heartbeats.
    /// </summary>
    public const long LongQuiet = 1_500 * MonotonicNanos.PerMillisecond;

    /// <summary>The last datagrams of a process may be read this long after its end. Later ones show that it runs.</summary>
    public const long InFlight = 500 * MonotonicNanos.PerMillisecond;

    /// <summary>How long a proof counts. Afterwards, Akka's own detection is just as fast.</summary>
    public const long Lifetime = 30 * MonotonicNanos.PerSecond;

    /// <summary>How long a member that knows better tells the others. They ask several times a second.</summary>
    public const long Contradiction = MonotonicNanos.PerSecond;

    private const long UsualInFlight = 100 * MonotonicNanos.PerMillisecond;

    // The system closes the sockets of a process one after the other, and limits the rate of its refusals.
    private const long EarlyRefusal = 250 * MonotonicNanos.PerMillisecond;

    private readonly Dictionary<TMember, Vote> _votes = [];
    private long _heardAt = began.Value;
    private long _closedAt = Deadline.Never;
    private long _aliveAt = Deadline.Never;
    private bool _isTcpRefused;
    private bool _isUdpRefused;
    private bool _isReplaced;
    private Decision? _decision;

    public MonotonicNanos Began => began;

    /// <summary>Whether the process is known to run. No later observation changes that.</summary>
    public bool IsContradicted => _aliveAt != Deadline.Never;

    /// <summary>Whether the idle connection was closed, and that isn't confirmed yet.</summary>
    public bool NeedsConfirmation => _closedAt != Deadline.Never && !IsContradicted && !HasProof;

    /// <summary>Whether this node has a confirmed proof of its own.</summary>
    public bool HasProof => !IsContradicted && (_isReplaced || (_isTcpRefused && _isUdpRefused));

    /// <summary>Not null if the process has ended.</summary>
    public Decision? Result => IsContradicted ? null : _decision;

    /// <summary>How many members had a proof when the votes were last counted.</summary>
    public int Proofs { get; private set; }

    private long QuietAt => _heardAt + (_heardAt - began.Value > UsualInFlight ? LongQuiet : Quiet) + (2 * roundTrip);

    /// <summary>The idle connection, which led directly to the process, has ended with FIN.</summary>
    public void OnClosed(MonotonicNanos now) => _closedAt = Math.Min(_closedAt, now.Value);

    /// <summary>Another attempt to open the idle connection was refused.</summary>
    public void OnTcpRefused() => _isTcpRefused |= _closedAt != Deadline.Never;

    /// <summary>The suspect's host has reported that its UDP port is closed.</summary>
    public void OnUdpRefused(MonotonicNanos at) => _isUdpRefused |= at.Value >= _closedAt - EarlyRefusal;

    /// <summary>Another UID has answered at the suspect's UDP port.</summary>
    public void OnReplaced() => _isReplaced |= _closedAt != Deadline.Never;

    /// <summary>A valid datagram has arrived on a connection with the suspect.</summary>
    public void OnHeard(MonotonicNanos at)
    {
        _heardAt = Math.Max(_heardAt, at.Value);
        if (at.Value - began.Value > InFlight)
            OnAlive(at);
    }

    /// <summary>The suspect has answered something that was sent after the suspicion began.</summary>
    public void OnAlive(MonotonicNanos now) => _aliveAt = Math.Min(_aliveAt, now.Value);

    /// <summary>A member has answered. That replaces its earlier vote.</summary>
    public void OnVote(TMember member, Vote vote, MonotonicNanos now)
    {
        if (vote == Vote.Alive || member.Equals(suspect))
            OnAlive(now);
        else
            _votes[member] = vote;
    }

    /// <summary>The vote of this node.</summary>
    public Vote VoteAt(MonotonicNanos now) => true switch
    {
        _ when IsContradicted => Vote.Alive,
        _ when now.Value < QuietAt => Vote.Listening,
        _ when !HasProof => Vote.Unknown,
        _ => _isReplaced ? Vote.Replaced : Vote.Refused,
    };

    /// <summary>Whether the suspicion has led to nothing, and must be forgotten.</summary>
    public bool IsOver(MonotonicNanos now) =>
        IsContradicted ? now.Value - _aliveAt >= Contradiction : _decision is null && now.Value - began.Value >= Lifetime;

    /// <summary>Counts the votes, and sets <see cref="Result"/> if the process has ended.</summary>
    /// <param name="members">All members that count, whether they can vote or not.</param>
    /// <param name="awaited">The members that can contradict, and haven't been found unreachable.</param>
    /// <param name="now">The current time.</param>
    public void Decide(IReadOnlyCollection<TMember> members, IEnumerable<TMember> awaited, MonotonicNanos now)
    {
        if (IsContradicted || _decision is not null || IsOver(now))
            return;
        _votes[self] = VoteAt(now);
        Vote[] proofs = [.. members.Select(_votes.GetValueOrDefault).Where(vote => vote is Vote.Refused or Vote.Replaced)];
        Proofs = proofs.Length;
        if (awaited.Append(self).Any(member => !member.Equals(suspect) && _votes.GetValueOrDefault(member) == Vote.Listening))
            return;
        var count = members.Count + (members.Contains(suspect) ? 0 : 1);
        if (2 * proofs.Length > count)
            _decision = new Decision(now, proofs.Contains(Vote.Replaced) ? Vote.Replaced : Vote.Refused, proofs.Length, count);
    }
}

/// <summary>A process has ended.</summary>
/// <param name="At">When that was decided.</param>
/// <param name="Proof">What has confirmed it.</param>
/// <param name="Votes">How many members have a proof.</param>
/// <param name="Members">The number of members, with the process itself.</param>
internal sealed record Decision(MonotonicNanos At, Vote Proof, int Votes, int Members);
