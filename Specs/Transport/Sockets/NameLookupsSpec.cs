using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using ActorUdp.Sockets;
using Microsoft.Extensions.Time.Testing;

namespace ActorUdp.Specs.Transport.Sockets;

/// <summary>A name server that doesn't answer occupies a limited number of threads.</summary>
public sealed class NameLookupsSpec
{
    private readonly FakeTimeProvider _time = new();

    [Fact]
    public async Task Only_the_first_caller_waits_for_a_slow_name_server_until_its_result_is_old()
    {
        using var answers = new SemaphoreSlim(1);
        var calls = 0;
        var lookups = Create(_ =>
        {
            answers.Wait();
            _time.Advance(TimeSpan.FromSeconds(5));
            return [new IPAddress(++calls)];
        });
        var first = await lookups.Resolve("node");

        var second = lookups.Resolve("node");
        Assert.True(second.IsCompleted);
        Assert.Equal(first, await second);

        _time.Advance(TimeSpan.FromSeconds(11));
        var third = lookups.Resolve("node");
        answers.Release();
        Assert.Equal([new IPAddress(2)], await third);
    }

    [Fact]
    public async Task Many_names_share_a_few_threads_and_each_is_looked_up_once()
    {
        using var answers = new ManualResetEventSlim();
        var calls = new ConcurrentBag<(string Host, Thread Thread)>();
        var lookups = Create(host =>
        {
            calls.Add((host, Thread.CurrentThread));
            answers.Wait();
            throw new SocketException((int)SocketError.TryAgain);
        });

        Task<IPAddress[]>[] results = [.. Enumerable.Range(0, 1_000).Select(i => lookups.Resolve($"node{i % 200}"))];
        answers.Set();

        foreach (var result in results)
            await Assert.ThrowsAsync<SocketException>(() => result);
        Assert.Equal(200, calls.Count);
        Assert.InRange(calls.DistinctBy(call => call.Thread).Count(), 1, ResolverThreads.Maximum);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_name_is_looked_up_again_after_each_result()
    {
        var calls = 0;
        var lookups = Create(_ => [new IPAddress(++calls)]);

        for (var i = 1; i <= 100; i++)
            Assert.Equal([new IPAddress(i)], await lookups.Resolve("node"));
    }

    private NameLookups Create(Func<string, IPAddress[]> resolve) => new(new ResolverThreads(resolve).Begin, _time);
}
