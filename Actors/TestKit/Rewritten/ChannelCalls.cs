using System.Runtime.CompilerServices;
using System.Threading.Channels;
using ActorUdp.TestKit.Processes;

namespace ActorUdp.TestKit.Rewritten;

/// <summary>
/// A channel continues its waiters on the real thread pool, unless they have a synchronization context. So a node always waits
/// with the context of its process.
/// </summary>
[Replaces(typeof(ChannelReader<>))]
[Replaces(typeof(ChannelWriter<>))]
internal static class ChannelCalls
{
    public static ValueTask<T> ReadAsync<T>(ChannelReader<T> reader, CancellationToken token) => InTurn(reader.ReadAsync(token));

    public static ValueTask<bool> WaitToReadAsync<T>(ChannelReader<T> reader, CancellationToken token) =>
        InTurn(reader.WaitToReadAsync(token));

    public static IAsyncEnumerable<T> ReadAllAsync<T>(ChannelReader<T> reader, CancellationToken token) =>
        NodeProcess.Current is null ? reader.ReadAllAsync(token) : ReadAll(reader, token);

    public static ValueTask<bool> WaitToWriteAsync<T>(ChannelWriter<T> writer, CancellationToken token) =>
        InTurn(writer.WaitToWriteAsync(token));

    public static ValueTask WriteAsync<T>(ChannelWriter<T> writer, T item, CancellationToken token)
    {
        var wait = writer.WriteAsync(item, token);
        if (wait.IsCompleted || NodeProcess.Current is not { } process)
            return wait;
        using (process.EnterContext())
            return new(Await());

        async Task Await() => await wait.ConfigureAwait(true);
    }

    private static ValueTask<T> InTurn<T>(ValueTask<T> wait)
    {
        if (wait.IsCompleted || NodeProcess.Current is not { } process)
            return wait;
        using (process.EnterContext())
            return new(Await());

        async Task<T> Await() => await wait.ConfigureAwait(true);
    }

    private static async IAsyncEnumerable<T> ReadAll<T>(ChannelReader<T> reader, [EnumeratorCancellation] CancellationToken token)
    {
        while (await WaitToReadAsync(reader, token).ConfigureAwait(false))
        {
            while (reader.TryRead(out var item))
                yield return item;
        }
    }
}
