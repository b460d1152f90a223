using ActorUdp.Protocol;

namespace ActorUdp.Specs.Core.Failover;

/// <summary>Member a decides about member x.</summary>
public sealed class SuspicionSpec
{
    private static readonly char[] _members = [.. "abcdx"];

    private readonly Suspicion<char> _suspicion = new('a', 'x', At(0), roundTrip: 0);

    [Theory]
    [InlineData("FTU", nameof(Vote.Refused))]
    [InlineData("FR", nameof(Vote.Replaced))]
    [InlineData("FT", nameof(Vote.Unknown))]
    [InlineData("FU", nameof(Vote.Unknown))]
    [InlineData("TUR", nameof(Vote.Unknown))]
    [InlineData("TURF", nameof(Vote.Unknown))]
    [InlineData("FTUA", nameof(Vote.Alive))]
    [InlineData("AFTU", nameof(Vote.Alive))]
    public void A_proof_is_a_closed_connection_and_then_a_confirmation(string observations, string vote)
    {
        foreach (var observation in observations)
            Observe(_suspicion, observation, At(1));

        Assert.Equal(vote, $"{_suspicion.VoteAt(At(300))}");
    }

    [Theory]
    [InlineData(50, 299, nameof(Vote.Listening))]
    [InlineData(50, 300, nameof(Vote.Refused))]
    [InlineData(400, 1_800, nameof(Vote.Listening))]
    [InlineData(400, 1_900, nameof(Vote.Refused))]
    [InlineData(501, 10_000, nameof(Vote.Alive))]
    public void Datagrams_after_the_closed_connection_delay_the_vote_or_prevent_it(int heardAt, int now, string vote)
    {
        Prove();

        _suspicion.OnHeard(At(heardAt));

        Assert.Equal(vote, $"{_suspicion.VoteAt(At(now))}");
    }

    [Fact]
    public void It_waits_for_everybody_who_can_contradict()
    {
        Prove();
        _suspicion.OnVote('b', Vote.Refused, At(300));
        _suspicion.OnVote('c', Vote.Refused, At(300));
        _suspicion.Decide(_members, _members, At(300));
        Assert.Null(_suspicion.Result);

        _suspicion.OnVote('d', Vote.Unknown, At(400));
        _suspicion.Decide(_members, _members, At(400));

        Assert.Equal(new Decision(At(400), Vote.Refused, Votes: 3, Members: 5), _suspicion.Result);
    }

    [Theory]
    [InlineData("ax", false)]
    [InlineData("abx", true)]
    [InlineData("ab", true)]
    [InlineData("abcx", false)]
    [InlineData("abc", false)]
    [InlineData("acx", false)]
    public void More_than_half_must_have_a_proof_and_the_suspect_always_counts(string members, bool hasEnded)
    {
        Prove();
        _suspicion.OnVote('b', Vote.Refused, At(300));

        _suspicion.Decide([.. members], awaited: [], At(300));

        Assert.Equal(hasEnded, _suspicion.Result is not null);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void In_any_order_of_events_an_end_needs_a_majority_and_no_sign_of_life()
    {
        var ends = 0;
        for (var seed = 0; seed < 20_000; seed++)
        {
            var random = new Random(seed);
            var suspicion = new Suspicion<char>('a', 'x', At(0), roundTrip: 0);
            var (seen, now, hasEnded) = ("", 0, false);
            Dictionary<char, Vote> votes = [];
            for (var step = 0; step < 20; step++)
            {
                now += random.Next(100);
                var happened = "FFTTUURbbccdd"[random.Next(13)];
                happened = random.Next(40) == 0 ? "Ax"[random.Next(2)] : happened;
                if (char.IsLower(happened))
                {
                    suspicion.OnVote(happened, votes[happened] = random.Next(30) == 0
                        ? Vote.Alive : (Vote)"\0\u0001\u0003\u0004"[random.Next(4)], At(now));
                }
                else
                {
                    Observe(suspicion, happened, At(now));
                }

                seen += happened == 'x' || votes.ContainsValue(Vote.Alive) ? 'A' : happened;
                suspicion.Decide(_members, _members, At(now));

                Assert.False(seen.Contains('A', StringComparison.Ordinal) && suspicion.Result is not null, $"seed {seed}");
                if (suspicion.Result is null || hasEnded)
                    continue;
                (hasEnded, ends) = (true, ends + 1);
                var later = seen.Split('F', 2) is [_, var rest] ? rest : "";
                var own = later.Any(c => c == 'R') || "TU".All(later.Contains) ? 1 : 0;
                Assert.True(own + votes.Values.Count(vote => vote >= Vote.Refused) >= 3, $"seed {seed}");
                Assert.Equal(3, votes.Values.Count(vote => vote != Vote.Listening));
            }
        }
        Assert.InRange(ends, 1_000, 19_000);
    }

    [Fact]
    public void Messages_have_a_fixed_format()
    {
        var message = new FailoverMessage.Answer(
            From: 2, Secret: 3, Suspect: -4, Round: 5, (Vote)3, HasSeenRemoval: true, DoubtMilliseconds: 6);
        var bytes = Convert.FromHexString(
            "0483" + "02000000" + "0300000000000000" + "FCFFFFFF" + "05000000" + "06".PadRight(32, '0'));

        Assert.Equal(bytes, message.ToBytes());
        Assert.Equal(message, FailoverMessage.Read([.. bytes, 7]));
        Assert.Null(FailoverMessage.Read(bytes.AsSpan(1)));
    }

    [Fact]
    public void A_list_has_whole_messages_after_its_header()
    {
        var question = new FailoverMessage.Question(From: 2, Secret: 3, Suspect: 4, Round: 5, HasProof: true);
        var answer = new FailoverMessage.Answer(2, 6, 7, 8, Vote.Refused, HasSeenRemoval: false, DoubtMilliseconds: 9);
        var header = Convert.FromHexString("0600" + "02000000" + new string('0', 24) + "02000000" + new string('0', 32));
        byte[] bytes = [.. header, .. question.ToBytes(), .. answer.ToBytes()];

        Assert.Equal(bytes, new FailoverMessage.SuspectList(From: 2, [question, answer]).ToBytes());
        Assert.Equal([question, answer], Assert.IsType<FailoverMessage.SuspectList>(FailoverMessage.Read([.. bytes, 7])).Entries);
        Assert.Null(FailoverMessage.Read(bytes.AsSpan(..^1)));
    }

    [Fact]
    public void A_list_only_has_a_limited_number_of_its_senders_questions_and_answers()
    {
        var question = new FailoverMessage.Question(From: 2, Secret: 3, Suspect: 4, Round: 5, HasProof: true);

        Assert.NotNull(Read([.. Enumerable.Repeat(question, FailoverMessage.MaximumEntries)]));
        Assert.Null(Read([.. Enumerable.Repeat(question, FailoverMessage.MaximumEntries + 1)]));
        Assert.Null(Read([]));
        Assert.Null(Read([question, question with { From = 3 }]));
        Assert.Null(Read([question, new FailoverMessage.Request(From: 2, Secret: 3, Address: 0)]));

        static FailoverMessage? Read(FailoverMessage[] entries) =>
            FailoverMessage.Read(new FailoverMessage.SuspectList(From: 2, entries).ToBytes());
    }

    private static MonotonicNanos At(int milliseconds) => new(milliseconds * MonotonicNanos.PerMillisecond);

    // FIN, TCP refused, UDP refused, replaced, alive.
    private static void Observe(Suspicion<char> suspicion, char observation, MonotonicNanos now) => (observation switch
    {
        'F' => () => suspicion.OnClosed(now),
        'T' => suspicion.OnTcpRefused,
        'U' => () => suspicion.OnUdpRefused(now),
        'R' => suspicion.OnReplaced,
        _ => (Action)(() => suspicion.OnAlive(now)),
    })();

    private void Prove()
    {
        foreach (var observation in "FTU")
            Observe(_suspicion, observation, At(0));
    }
}
