using ActorUdp.Protocol;

namespace ActorUdp.Specs.Core.Joining;

public sealed class SeedRuleSpec
{
    private const long SilenceLimit = 20, Timeout = 5;
    private const ulong Seed = 7, Other = 8;

    [Fact]
    public void A_seed_node_without_life_is_not_waited_for() => Assert.False(new SeedRule(true, true, SilenceLimit).Holds);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_wait_ends_when_all_paths_have_failed_after_the_last_sign(bool hasTcp)
    {
        var rule = new SeedRule(hasTcp, usesTls: false, SilenceLimit);
        rule.OnLife(Seed, 10);
        rule.OnDialFailed(began: 10);
        rule.OnPortClosed(began: 9);
        Assert.True(rule.Holds);

        rule.OnDialFailed(began: 11);
        Assert.Equal(hasTcp, rule.Holds);
        rule.OnPortClosed(began: 11);
        Assert.False(rule.Holds);

        rule.OnLife(0, 12);
        Assert.True(rule.Holds);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_open_port_earns_one_wait_with_TLS(bool usesTls)
    {
        var rule = new SeedRule(hasTcp: true, usesTls, SilenceLimit);
        rule.OnPortOpen(5);
        rule.OnPortOpen(4 + SilenceLimit);
        Assert.Equal((usesTls, false), (rule.Holds, rule.ShowsLife));

        rule.OnPortOpen(5 + SilenceLimit);
        rule.OnPortClosed(6 + SilenceLimit);
        rule.OnPortOpen(7 + SilenceLimit);
        Assert.Equal((false, true), (rule.Holds, rule.IsOnlyOpen));
    }

    [Fact]
    public void However_late_the_attempt_begins_the_seed_node_gets_all_its_rounds()
    {
        Action<SeedRule>[] attempts = [rule => rule.OnTried(), rule => rule.OnLife(Seed, 1), rule => rule.OnOther(Other)];
        foreach (var (late, attempt) in Enumerable.Range(0, (int)SilenceLimit)
            .SelectMany(_ => attempts, (late, one) => (late, one)))
        {
            var rule = new SeedRule(hasTcp: true, usesTls: false, SilenceLimit);
            Assert.Equal(late, RoundsOf(rule, most: late));

            attempt(rule);
            Assert.Equal(2, RoundsOf(rule, most: 2));
            attempt(rule);
            Assert.Equal(Timeout - 3, RoundsOf(rule));
        }
    }

    [Fact]
    public void The_rounds_end_without_an_attempt_over_TCP_and_with_an_answer()
    {
        Assert.Equal(SilenceLimit - 1, RoundsOf(new(hasTcp: true, usesTls: false, SilenceLimit)));
        Assert.Equal(Timeout - 1, RoundsOf(new(hasTcp: false, usesTls: false, SilenceLimit)));

        var rule = new SeedRule(hasTcp: true, usesTls: false, SilenceLimit);
        rule.OnAnswered();
        Assert.Equal(0, RoundsOf(rule));
    }

    [Fact]
    public void A_proxy_before_a_node_that_has_stopped_ends_the_wait_when_it_stays_silent()
    {
        var rule = new SeedRule(hasTcp: true, usesTls: false, SilenceLimit);
        rule.OnLife(Seed, 1);
        rule.OnDialFailed(2);
        rule.OnPortOpen(2);
        Assert.True(rule.Holds);

        rule.OnPortOpen(2 + SilenceLimit);
        Assert.False(rule.Holds);
    }

    [Fact]
    public void Life_of_a_process_that_turns_out_to_be_another_one_does_not_count()
    {
        var rule = new SeedRule(hasTcp: true, usesTls: true, SilenceLimit);
        rule.OnLife(Other, 1);
        rule.OnOther(Other);
        rule.OnLife(Other, 2);
        rule.OnPortOpen(3);
        Assert.False(rule.Holds);

        rule.OnLife(Seed, 4);
        Assert.True(rule.Holds);
    }

    [Fact]
    public void After_any_history_life_holds_until_an_answer_or_a_whole_attempt()
    {
        var random = new Random((int)SpecSeed.Value);
        for (var run = 0; run < 2_000; run++)
        {
            var rule = new SeedRule(random.Next(2) == 0, random.Next(2) == 0, SilenceLimit);
            var now = 0L;
            for (var step = random.Next(12); step > 0; step--)
            {
                now += random.Next(15);
                Action[] inputs =
                [
                    () => rule.OnLife((ulong)random.Next(3) * 4, now), () => rule.OnOther(Other), () => rule.OnPortOpen(now),
                    () => rule.OnDialFailed(now - random.Next(9)), () => rule.OnPortClosed(now - random.Next(9)),
                ];
                inputs[random.Next(inputs.Length)]();
            }
            rule.OnLife(Seed, now);
            rule.OnDialFailed(now - random.Next(9));
            rule.OnPortClosed(now - random.Next(9));
            Assert.True(rule.Holds, $"seed {SpecSeed.Value}, run {run}");

            if (random.Next(2) == 0)
            {
                rule.OnAnswered();
                rule.OnLife(Seed, now + 1);
            }
            else
            {
                rule.OnDialFailed(now + 1);
                rule.OnPortOpen(now + 1);
                rule.OnPortOpen(now + 1 + SilenceLimit);
            }
            Assert.False(rule.Holds, $"seed {SpecSeed.Value}, run {run}");
        }
    }

    private static int RoundsOf(SeedRule rule, int most = 100) =>
        Enumerable.Range(0, most).TakeWhile(_ => rule.OwesRound(Timeout, interval: 1)).Count();
}
