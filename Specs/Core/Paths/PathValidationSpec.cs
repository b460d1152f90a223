using ActorUdp.Protocol;

namespace ActorUdp.Specs.Core.Paths;

public sealed class PathValidationSpec
{
    private readonly PathValidation _path = new("udp", () => 7);

    [Fact]
    public void A_path_that_never_answers_gets_few_challenges_and_a_late_answer_still_counts()
    {
        var challenges = 0;
        for (var now = 0L; now < 10 * MonotonicNanos.PerSecond; now += MonotonicNanos.PerMillisecond / 10)
        {
            _path.OnNewestPacket("tcp", now);
            if (_path.IsChallengeDue && _path.TakeChallenge(now).Token == 7)
                challenges++;
        }

        _path.OnResponse(7);

        Assert.InRange(challenges, 40, 50);
        Assert.Equal("tcp", _path.Validated);
    }
}
