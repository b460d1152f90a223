using System.Collections.Concurrent;
using ActorUdp.Diagnostics;
using ActorUdp.Remote.Statistics;
using Microsoft.Extensions.Time.Testing;

namespace ActorUdp.Specs.Remote.Statistics;

/// <summary>The tables of the statistics under load, on a clock of their own.</summary>
public sealed class CountsSpec
{
    private readonly FakeTimeProvider _time = new();
    private readonly Labels _labels = new(new(ConfigurationFactory.Default()));
    private readonly ConcurrentDictionary<string, IInternalActorRef> _callers = [];
    private readonly RequestCounts _counts;
    private int _asked;

    public CountsSpec() => _counts = new(new(_time), _labels, _callers);

    [Fact]
    [Trait("Category", "Slow")]
    public void Requests_without_an_answer_are_exact_while_answers_are_sampled()
    {
        var open = Enumerable.Range(0, 5_000).Select(_ => Ask()).ToArray();
        Parallel.For(0, 100_000, _ => Ask().Caller.Tell("answer", ActorRefs.NoSender));
        Assert.Equal((0, true), (Read().Overdue, _counts.AddTo(new()).SampledOneIn > 1));

        _time.Advance(TimeSpan.FromSeconds(6));
        Assert.Equal(5_000, Read().Overdue);
        Parallel.ForEach(open[..3_000], request => request.Answer.SetException(new AskTimeoutException("late")));
        Parallel.ForEach(open[3_000..3_500], request => request.Caller.Tell(new Status.Failure(new IOException())));

        Assert.Equal((1_500, 3_000, 500), (Read().Overdue, Read().Total.TimedOut, Read().Total.Failed));
        Assert.InRange(Read().Total.Answered, 80_000, 120_000);
    }

    [Fact]
    public void The_metrics_keep_their_series_and_name_each_timeout_after_any_number_of_peers_and_recipients()
    {
        for (var peer = 0; peer < 1_000; peer++)
        {
            AskAt(peer, $"session-{peer}").Caller.Tell("answer");
            _time.Advance(TimeSpan.FromSeconds(1));
        }
        var before = _counts.AddTo(new(), Audience.Metrics).Requests;

        for (var peer = 0; peer < 500; peer++)
            AskAt(peer, "orders").Answer.SetException(new AskTimeoutException("late"));
        AskAt(0, "stock");
        _time.Advance(TimeSpan.FromSeconds(6));

        var rows = _counts.AddTo(new(), Audience.Metrics).Requests;
        Assert.InRange(rows.Length, 1, RequestSeries.MaximumRows);
        Assert.Equal(before.Select(row => (row.Recipient, row.Total)), rows[..^2].Select(row => (row.Recipient, row.Total)));
        Assert.Equal(500, rows.Single(row => row.Recipient == "/user/orders").Total.TimedOut);
        Assert.Equal(1, rows.Single(row => row.Recipient == "/user/stock").Overdue);

        (IActorRef Caller, TaskCompletionSource<string> Answer) AskAt(int peer, string name)
        {
            var request = Ask(begins: false);
            var node = new Address("akka.tcp", "shop", $"node{peer}", 1);
            ((IRequest)request.Caller).State.Node = node;
            _counts.OnLeaving(
                (IRequest)request.Caller,
                "question",
                new EmptyLocalActorRef(null, new RootActorPath(node) / "user" / name, null));
            return request;
        }
    }

    [Fact]
    public void A_table_for_metrics_only_ever_has_so_many_names()
    {
        var table = new TopTable<string>(maximum: 5, columns: 1, MessageReport.Others, new LabelValues(20).Admits);
        HashSet<string> names = [];

        for (var second = 0L; second < 10_000; second++)
        {
            table.Add($"{second / 100}", 1, second * MonotonicNanos.PerSecond);
            names.UnionWith(table.Read(second * MonotonicNanos.PerSecond).Select(row => row.Key));
        }

        Assert.Equal(20 + 1, names.Count);
    }

    [Fact]
    public void Times_follow_a_change_within_six_seconds_and_old_requests_leave_the_recent_figures()
    {
        foreach (var milliseconds in (int[])[10, 100])
        {
            for (var i = 0; i < 6_000 / milliseconds; i++)
            {
                var request = Ask();
                _time.Advance(TimeSpan.FromMilliseconds(milliseconds));
                request.Caller.Tell("answer");
            }
            Assert.InRange(Read().TimesNow.P50 * 1_000 / milliseconds, 0.9, 1.1);
            Assert.InRange(Read().Rate * milliseconds, 900, 1_100);
        }
        Assert.InRange(Read().RecentTimes.P99 / Read().RecentTimes.P50, 8, 12);

        _time.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal((660, 0), (Read().Total.All, Read().Recent.All));
    }

    [Fact]
    public void A_request_counts_once_whoever_notices_its_end_first()
    {
        var requests = Enumerable.Range(0, 20_000).Select(_ => Ask(begins: false)).ToArray();
        Parallel.Invoke(
            () => Array.ForEach(requests, request => _counts.OnLeaving((IRequest)request.Caller, "question", ActorRefs.Nobody)),
            () => Array.ForEach(requests, request =>
            {
                request.Answer.SetCanceled();
                Assert.True(_counts.TryRemove(request.Caller.Path));
            }),
            () => Array.ForEach(requests[..20], _ => Read()));

        Assert.Equal(new(0, 0, 0, 20_000), Read().Total);
    }

    [Fact]
    public void At_a_low_rate_the_times_are_those_of_the_last_five_answers()
    {
        for (var i = 1; i <= 40; i++)
        {
            var request = Ask();
            _time.Advance(TimeSpan.FromMilliseconds(i <= 20 ? 10 : 100));
            request.Caller.Tell("answer");
            _time.Advance(TimeSpan.FromSeconds(2));
            Assert.Equal((Math.Min(i, 5), i >= 25), (Read().TimesNow.Count, Read().TimesNow.P10 > 0.05));
        }
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void A_sample_counts_for_many_answers_but_for_one_time()
    {
        for (var i = 0; i < 100_000; i++)
            Ask().Caller.Tell("answer");

        Assert.InRange(Read().TimesNow.Count, 400, Read().Total.Answered / 10);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(50)]
    public void Frequent_groups_share_the_samples_that_a_rare_one_leaves(int frequent)
    {
        var (sampler, samples) = (new Sampler(perSecond: 400, groups: 256), new int[256]);
        for (var i = 0L; i < 1_000_000; i++)
        {
            // 50,000 events in a second, 5 of them rare. The first ten seconds don't count.
            var group = i % 10_000 == 0 ? 255 : (int)(i % frequent);
            if (sampler.Draw(group) is not (> 0 and var weight))
                continue;
            sampler.OnSample(weight, i * 20 * MonotonicNanos.PerMicrosecond, group);
            samples[group] += i < 500_000 ? 0 : 1;
        }

        Assert.Equal(50, samples[255]);
        Assert.InRange(samples.Sum(), 500, 4_000);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(150, 1)]
    [InlineData(3_000, 32)]
    [InlineData(150_000, 4_096)]
    public void Samples_get_rarer_as_the_rate_rises_and_still_add_up(int rate, int oneIn)
    {
        var (sampler, events, samples, sum) = (new Sampler(perSecond: 200), 100L * rate, 0, 0L);
        for (var i = 0L; i < events; i++)
        {
            if (sampler.Draw(doublings: i % 100 == 0 ? 4 : 0) is not (> 0 and var weight))
                continue;
            sampler.OnSample(weight, i * MonotonicNanos.PerSecond / rate);
            (samples, sum) = (samples + 1, sum + weight);
        }

        Assert.InRange((double)sum / events, 0.85, 1.15);
        Assert.InRange((double)samples * oneIn / events, 0.5, 2);
    }

    [Theory]
    [InlineData(1_000)]
    [InlineData(1_000_000)]
    public void A_full_table_keeps_its_rows_among_equal_keys_but_admits_an_important_one(int keys)
    {
        var (table, random, now) = (new TopTable<int>(maximum: 50, columns: 1, others: -1), new Random(1), 0L);
        for (var i = 0; i < 50; i++)
            table.Add(i, 1, now)[0]++;
        var before = GC.GetAllocatedBytesForCurrentThread();
        for (var i = 0; i < 200_000; i++)
            table.Add(random.Next(keys), 1, now += MonotonicNanos.PerMillisecond)[0]++;
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 100_000);
        Assert.InRange(table.Read(now).Count(row => row.Key >= 50), 0, 5);

        for (var i = 0; i < 1_000; i++)
            table.Add(i % 10 == 0 ? keys : random.Next(keys), 1, now += MonotonicNanos.PerMillisecond)[0]++;

        Assert.Equal(51, table.Read(now).Count());
        Assert.InRange(table.Read(now).Single(row => row.Key == keys).Value.Totals[0], 25, 100);
    }

    [Theory]
    [InlineData("/system/sharding/orders/7/ada", "orders")]
    [InlineData("/system/sharding/a%0Ab%E2%80%AE", "a?b?")]
    [InlineData("/user/Zo%C3%AB%2520/child", "/user/Zoë%20/*")]
    [InlineData("/remote/akka.tcp/shop@a:1/user/50%2525/c1", "/user/50%25/*")]
    [InlineData("/temp/abc", "(callers of Ask)")]
    [InlineData("/user/carts/ada/payment", "/user/carts/*")]
    [InlineData("/remote/akka.tcp/shop@a:1/user/pool/c1", "/user/pool/*")]
    [InlineData("/", "/")]
    public void A_recipient_is_one_line_without_an_entity(string path, string label) =>
        Assert.Equal(label, _labels.OfRecipient(
            new EmptyLocalActorRef(null, new RootActorPath(Address.AllSystems) / path.Split('/')[1..], null)));

    [Fact]
    public void An_array_of_a_generic_type_has_its_name_in_code() =>
        Assert.Equal("List<String[,]>[]", Labels.Of(typeof(List<string[,]>[])));

    [Fact]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    public void Sampled_answers_beside_exact_refusals_only_look_like_failing_requests_if_they_are()
    {
        // After each burst, the samples of answers stay rare for some seconds.
        for (var burst = 0; burst < 8; burst++)
        {
            Run(seconds: 2, perSecond: 30_000, failingInHundred: 3);
            Assert.Equal(0, Run(seconds: 8, perSecond: 100, failingInHundred: 3));
        }

        Assert.NotEqual(0, Run(seconds: 8, perSecond: 30_000, failingInHundred: 90));
        Assert.InRange(Assert.Single(_counts.AddTo(new()).Failing).Share, 0.7, 1);

        int Run(int seconds, int perSecond, int failingInHundred)
        {
            var (problems, refusal) = (0, new Status.Failure(new IOException()));
            for (var second = 0; second < seconds; second++)
            {
                for (var number = 0; number < perSecond; number++)
                    Ask().Caller.Tell(number % 100 < failingInHundred ? refusal : "answer");
                _callers.Clear();
                _time.Advance(TimeSpan.FromSeconds(1));
                problems += _counts.AddTo(new()).Failing.Length;
            }
            return problems;
        }
    }

    private RequestFigures Read() => _counts.AddTo(new()).Requests[0];

    private (IActorRef Caller, TaskCompletionSource<string> Answer) Ask(bool begins = true)
    {
        TaskCompletionSource<string> answer = new();
        var path = ActorRefs.Nobody.Path / $"{Interlocked.Increment(ref _asked)}";
        var caller = new ObservedCaller<string>(_counts, answer, path, provider: null!);
        _callers[path.Name] = caller;
        if (begins)
            _counts.OnLeaving(caller, "question", ActorRefs.Nobody);
        return (caller, answer);
    }
}
