using ActorUdp.Samples.Raft.Histories;

namespace ActorUdp.Specs.Samples;

/// <summary>Histories whose verdicts are known. Times are in any unit.</summary>
public class LinearizabilitySpec
{
    [Fact]
    public void A_read_after_a_write_returns_it() => AssertLinearizable(Write(1, 0, 10), Read(1, 20, 30));

    [Fact]
    public void A_read_during_a_write_returns_the_old_or_the_new_value()
    {
        AssertLinearizable(Write(1, 0, 10), Write(2, 20, 50), Read(1, 30, 40));
        AssertLinearizable(Write(1, 0, 10), Write(2, 20, 50), Read(2, 30, 40));
    }

    [Fact]
    public void A_stale_read_is_a_violation() => AssertViolation(Write(1, 0, 10), Write(2, 20, 30), Read(1, 40, 50));

    [Fact]
    public void A_read_of_a_missing_key_after_a_write_is_a_violation() => AssertViolation(Write(1, 0, 10), Read(null, 20, 30));

    [Fact]
    public void A_value_that_nobody_wrote_is_a_violation() => AssertViolation(Write(1, 0, 10), Read(2, 20, 30));

    [Fact]
    public void A_read_before_the_write_started_is_a_violation() => AssertViolation(Read(1, 0, 10), Write(1, 20, 30));

    [Fact]
    public void Once_a_read_returned_the_new_value_no_later_one_returns_the_old() =>
        AssertViolation(Write(1, 0, 10), Write(2, 20, 90), Read(2, 30, 40), Read(1, 50, 60));

    [Fact]
    public void Two_readers_may_not_see_two_writes_in_different_orders() =>
        AssertViolation(Write(1, 0, 100), Write(2, 0, 100), Read(1, 10, 20), Read(2, 30, 40), Read(1, 50, 60));

    [Fact]
    public void Operations_that_touch_in_time_overlap() => AssertLinearizable(Write(1, 0, 10), Write(2, 20, 30), Read(1, 30, 40));

    [Fact]
    public void A_write_without_an_answer_may_happen_at_any_later_time()
    {
        AssertLinearizable(Write(1, 0, 10), Write(2, 20, null), Read(1, 30, 40), Read(2, 50, 60));
        AssertLinearizable(Write(1, 0, 10), Write(2, 20, null), Read(1, 30, 40));
    }

    [Fact]
    public void A_write_without_an_answer_happens_only_once() =>
        AssertViolation(Write(1, 0, null), Read(1, 10, 20), Write(2, 30, 40), Read(2, 50, 60), Read(1, 70, 80));

    [Fact]
    public void A_read_without_an_answer_says_nothing() => AssertLinearizable(Write(1, 0, 10), Read(null, 20, null));

    [Fact]
    public void Each_key_has_its_own_verdict()
    {
        Operation[] good = [Write(1, 0, 10), Read(1, 20, 30)];
        Operation[] bad =
            [.. new[] { Write(3, 0, 10), Write(4, 20, 30), Read(3, 40, 50) }.Select(operation => operation with { Key = "b" })];

        var violation = Assert.Single(Linearizability.FindViolations([.. good, .. bad]));
        Assert.Equal("b", violation.Key);
    }

    [Fact]
    public void Two_writes_of_the_same_value_are_refused() =>
        Assert.Throws<ArgumentException>(() => Linearizability.FindViolations([Write(1, 0, 10), Write(1, 20, 30)]));

    /// <summary>
    /// Compares the search with the definition: it tries all orders of all subsets of writes without an answer.
    /// </summary>
    [Fact]
    public void Small_histories_get_the_verdict_of_the_definition()
    {
        int[] verdicts = [0, 0];
        for (var seed = 0; seed < 5_000; seed++)
        {
            var history = SmallHistory(new Random(seed));
            var expected = HasOrder([.. history.Where(o => o.IsWrite || o.EndedAt is not null)], null);

            Assert.True(
                expected == (Linearizability.FindViolations(history).Count == 0),
                $"seed {seed}: {string.Join(", ", history.AsEnumerable())}");
            verdicts[expected ? 1 : 0]++;
        }
        Assert.All(verdicts, count => Assert.InRange(count, 1_000, 4_000));
    }

    /// <summary>Sixteen clients of a correct register, one of whose answers is then made stale.</summary>
    [Fact]
    public void A_single_stale_read_is_found_in_a_long_history()
    {
        var history = LongHistory(new Random(1), clients: 16, operations: 3_000);
        Assert.Empty(Linearizability.FindViolations(history));

        var read = history.FindIndex(1_500, operation => operation is { IsWrite: false, EndedAt: not null });
        var overwritten = history.Last(o => o.IsWrite && o.EndedAt < history[read].StartedAt - 1_000);
        history[read] = history[read] with { Value = overwritten.Value };
        Assert.Single(Linearizability.FindViolations(history));
    }

    private static void AssertLinearizable(params Operation[] history) => Assert.Empty(Linearizability.FindViolations(history));

    private static void AssertViolation(params Operation[] history) => Assert.Single(Linearizability.FindViolations(history));

    private static Operation Write(long value, long start, long? end) => History.Write(value, start, end);

    private static Operation Read(long? value, long start, long? end) => History.Read(value, start, end);

    private static Operation[] SmallHistory(Random random)
    {
        var writes = random.Next(1, 4);
        return
        [
            .. Enumerable.Range(1, random.Next(writes, 7)).Select(i =>
            {
                var start = random.Next(20);
                int? end = random.Next(5) == 0 ? null : start + random.Next(12);
                if (i <= writes)
                    return Write(i, start, end);
                var read = random.Next(writes + 1);
                return Read(read == 0 ? null : read, start, end);
            }),
        ];
    }

    private static bool HasOrder(Operation[] left, long? value)
    {
        if (left.All(operation => operation.EndedAt is null))
            return true;
        return left.Any(next =>
            (next.IsWrite || next.Value == value)
            && left.All(other => other.EndedAt is null || other.EndedAt >= next.StartedAt)
            && HasOrder([.. left.Where(other => other != next)], next.Value));
    }

    /// <summary>Each operation happens at a random moment between its start and its end.</summary>
    private static List<Operation> LongHistory(Random random, int clients, int operations)
    {
        var freeAt = new long[clients];
        List<(long At, bool IsWrite, Operation Operation)> moments = [];
        for (var i = 0; i < operations; i++)
        {
            var client = random.Next(clients);
            var start = freeAt[client] + random.Next(10);
            var at = start + random.Next(1, 50);
            var end = at + random.Next(1, 50);
            var isWrite = random.Next(2) == 0;
            var isAnswered = random.Next(50) != 0;
            freeAt[client] = end;
            moments.Add(
                (at, isWrite,
                    (isWrite ? Write(i, start, isAnswered ? end : null) : Read(null, start, isAnswered ? end : null)) with
                    {
                        Client = client,
                    }));
        }
        long? value = null;
        var history = new List<Operation>();
        foreach ((_, var isWrite, var operation) in moments.OrderBy(m => m.At))
        {
            value = isWrite ? operation.Value : value;
            history.Add(operation with { Value = value });
        }
        return history;
    }
}
