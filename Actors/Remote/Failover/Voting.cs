using ActorUdp.Protocol;

namespace ActorUdp.Remote.Failover;

/// <summary>
/// Exchanges questions and votes with the other members. A member gets all that is due for it in one message. It says by itself
/// when its vote changes, so this node needn't ask again and again. Owned by <see cref="FastFailover"/>.
/// </summary>
internal sealed class Voting(AkkaUid self, IReadOnlyCollection<KnownMember> known, LocalHomes homes, Succession succession)
{
    // An answer of this age is renewed with the next tick. That also shows that its sender can still be reached.
    private const long OldAnswer = FastFailover.Later - FastFailover.Soon;

    // For so long after a question, its sender is told about changes. It asks several times a second while it needs the vote.
    private const long QuestionLifetime = MonotonicNanos.PerSecond;

    // Only known members are in the keys, so other nodes can't fill the tables.
    private readonly Dictionary<(KnownMember Asker, KnownMember Suspect), Told> _told = [];
    private readonly Dictionary<KnownMember, List<FailoverMessage>> _unsent = [];

    private long _firstQuestionsAt = long.MinValue;

    /// <summary>The members that can vote. A suspect is among them: it contradicts if it runs.</summary>
    public IEnumerable<KnownMember> Voters =>
        known.Where(other => other is { RemovedAt: null, Watch.HasFeature: true, MayRun: true });

    /// <summary>Whether a member relies on this node to tell it soon when a vote changes.</summary>
    public bool IsAsked => _told.Count > 0;

    /// <summary>Queues the questions about a suspect that are due.</summary>
    /// <returns>Whether its first questions wait for the next tick.</returns>
    public bool Ask(KnownMember suspect, bool isTick, MonotonicNanos now)
    {
        var suspicion = suspect.Watch.Suspicion!;
        var round = suspect.Round!;
        var hasReason = suspicion.HasProof || round.IsReported;
        if (suspicion.IsContradicted || !hasReason)
            return false;
        if (!isTick)
        {
            if (round.HasAsked)
                return false;

            // The first proof is reported at once. Those that follow it closely share the message of the next tick.
            if (now.Value < _firstQuestionsAt)
                return true;
            _firstQuestionsAt = now.Value + FastFailover.Soon;
        }
        round.HasAsked = true;
        var question = new FailoverMessage.Question(self, Secret: 0, suspect.Id.Uid, round.Number, suspicion.HasProof);
        foreach (var voter in Voters)
        {
            if (round.Open.Contains(voter.Id) || !NeedsAnswer(voter, suspect, now))
                continue;
            round.Open.Add(voter.Id);
            Queue(voter, question with { Secret = voter.Watch.Secret });
        }
        return false;
    }

    /// <summary>Queues the answer.</summary>
    public void OnQuestion(FailoverMessage.Question question, KnownMember asker, MonotonicNanos now)
    {
        var suspect = Find(question.Suspect);
        if (question.HasProof && suspect is { RemovedAt: null } or { MayRun: true })
        {
            suspect.Watch.Suspect(now);
            suspect.Round!.IsReported = true;
        }
        suspect?.Watch.Observe(now);
        var opinion = OpinionOf(suspect, now);
        if (question.Suspect == self)
            opinion = opinion with { Vote = Vote.Alive };
        Answer(asker, question, opinion);
        if (suspect is not null)
            _told[(asker, suspect)] = new(question, now, opinion);
    }

    public void OnAnswer(FailoverMessage.Answer answer, KnownMember voter, MonotonicNanos now)
    {
        if (answer.Secret != voter.Watch.Secret)
            return;
        if (Find(answer.Suspect) is not { Round: { } round } suspect || round.Number != answer.Round)
            return;
        round.Open.Remove(voter.Id);
        suspect.Watch.Suspicion!.OnVote(voter.Id, answer.Vote, now);
        var milliseconds = Math.Min(answer.DoubtMilliseconds, homes.Margin / MonotonicNanos.PerMillisecond);
        round.Answers[voter] = new(now, answer.HasSeenRemoval, now.Value + (milliseconds * MonotonicNanos.PerMillisecond));
    }

    /// <summary>Answers recent questions again if the vote has changed, or a doubt has begun, ended, or lasts longer.</summary>
    public void TellChanges(MonotonicNanos now)
    {
        if (_told.Count == 0)
            return;
        Dictionary<KnownMember, Opinion> opinions = [];
        foreach (var (key, told) in _told)
        {
            if (now.Value - told.AskedAt.Value > QuestionLifetime || key.Asker.RemovedAt is not null)
            {
                _told.Remove(key);
                continue;
            }
            if (!opinions.TryGetValue(key.Suspect, out var opinion))
                opinion = opinions[key.Suspect] = OpinionOf(key.Suspect, now);
            if (!IsNews(opinion, told.Opinion, now))
                continue;
            Answer(key.Asker, told.Question, opinion);
            told.Opinion = opinion;
        }
    }

    /// <summary>Sends all that is queued.</summary>
    public void Flush()
    {
        foreach (var (member, messages) in _unsent)
        {
            if (messages.Count == 1)
            {
                member.Watch.Send(messages[0]);
                continue;
            }
            foreach (var entries in messages.Chunk(FailoverMessage.MaximumEntries))
                member.Watch.Send(new FailoverMessage.SuspectList(self, entries));
        }
        _unsent.Clear();
    }

    private static bool IsNews(Opinion opinion, Opinion told, MonotonicNanos now)
    {
        if (opinion.Vote != told.Vote || opinion.HasDoubt != told.HasDoubt)
            return true;

        // The asker acts when the doubt that it knows has ended. If that is still far, it asks again before.
        var lastsLonger = opinion.HasDoubt && opinion.DoubtEnds > told.DoubtEnds + MonotonicNanos.PerMillisecond;
        return lastsLonger && told.DoubtEnds - now.Value <= 2 * FastFailover.Later;
    }

    private static bool NeedsAnswer(KnownMember voter, KnownMember suspect, MonotonicNanos now)
    {
        var hasAnswered = suspect.Round!.Answers.TryGetValue(voter, out var answer);
        var isOld = !hasAnswered || now.Value - answer.At.Value >= OldAnswer;
        if (suspect.End is null)
        {
            // A member that doesn't know the suspect doesn't tell changes.
            return isOld || answer.HasSeenRemoval;
        }

        // After the decision, the answers say whether the suspect may be removed, and then whether singletons may start.
        if (suspect.RemovedAt is null)
            return isOld && answer.DoubtEnds > now.Value;
        return isOld || !answer.HasSeenRemoval;
    }

    private KnownMember? Find(AkkaUid uid)
    {
        foreach (var other in known)
        {
            if (other.Id.Uid == uid)
                return other;
        }
        return null;
    }

    private Opinion OpinionOf(KnownMember? suspect, MonotonicNanos now)
    {
        var isMember = suspect is { RemovedAt: null };
        var vote = suspect?.Watch.Suspicion?.VoteAt(now) ?? (isMember ? Vote.Listening : Vote.Unknown);
        var doubt = succession.DoubtLeft(except: suspect, now) / MonotonicNanos.PerMillisecond;
        return new(vote, HasSeenRemoval: !isMember, doubt, now);
    }

    private void Answer(KnownMember asker, FailoverMessage.Question question, Opinion opinion) => Queue(
        asker,
        new FailoverMessage.Answer(
            self, question.Secret, question.Suspect, question.Round, opinion.Vote, opinion.HasSeenRemoval,
            opinion.DoubtMilliseconds));

    private void Queue(KnownMember member, FailoverMessage message)
    {
        if (!_unsent.TryGetValue(member, out var messages))
            messages = _unsent[member] = [];
        messages.Add(message);
    }

    /// <summary>What this node answers about a suspect, whoever asks. See <see cref="FailoverMessage.Answer"/>.</summary>
    private readonly record struct Opinion(Vote Vote, bool HasSeenRemoval, long DoubtMilliseconds, MonotonicNanos At)
    {
        public long DoubtEnds => At.Value + (DoubtMilliseconds * MonotonicNanos.PerMillisecond);

        public bool HasDoubt => DoubtMilliseconds > 0;
    }

    /// <summary>A member's last question about a suspect, and the last answer to it.</summary>
    private sealed class Told(FailoverMessage.Question question, MonotonicNanos askedAt, Opinion opinion)
    {
        public FailoverMessage.Question Question => question;

        public MonotonicNanos AskedAt => askedAt;

        public Opinion Opinion { get; set; } = opinion;
    }
}
