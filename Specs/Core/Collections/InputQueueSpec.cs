using ActorUdp.Protocol;

namespace ActorUdp.Specs.Core.Collections;

public sealed class InputQueueSpec
{
    [Fact]
    public void Inputs_that_are_left_come_before_later_ones()
    {
        var queue = new InputQueue<int>();
        Assert.True(queue.TryAdd(1, out var isFirst) && isFirst);
        Assert.True(queue.TryAdd(2, out isFirst) && !isFirst);
        queue.Collect();
        Assert.True(queue.TryTake(out _));
        Assert.False(queue.TryClose());
        Assert.True(queue.TryAdd(3, out isFirst) && isFirst);

        queue.Collect();

        Assert.Equal([2, 3], Take(queue));
        Assert.True(queue.TryClose());
        Assert.False(queue.TryAdd(4, out _));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Each_input_of_several_threads_is_either_taken_in_order_or_refused()
    {
        const int Threads = 3;
        var queue = new InputQueue<(int Thread, int Number)>();
        var accepted = Enumerable.Range(0, Threads).Select(thread => Task.Factory.StartNew(
            () => Enumerable.Range(0, 1_000_000).TakeWhile(number => queue.TryAdd((thread, number), out _)).Count(),
            TaskCreationOptions.LongRunning)).ToArray();

        var taken = new int[Threads];
        while (!queue.IsClosed)
        {
            queue.Collect(closes: taken.Sum() > 100_000);
            foreach (var (thread, number) in Take(queue))
                Assert.Equal(taken[thread]++, number);
        }

        Assert.Equal(await Task.WhenAll(accepted), taken);
    }

    private static IEnumerable<T> Take<T>(InputQueue<T> queue)
    {
        while (queue.TryTake(out var input))
            yield return input;
    }
}
